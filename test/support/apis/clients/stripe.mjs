// The test of both shops. SHOP is the command, and MISTAKE makes the stand-in differ from what the SDK relies on.
import { createHmac } from 'node:crypto';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { api } from 'umpire/services';

const { SHOP, MISTAKE } = process.env;

function headers(body) {
  const secret = MISTAKE === 'wrong secret' ? 'whsec_other' : 'whsec_umpire';
  const time = Math.floor(Date.now() / 1000);
  const signature = createHmac('sha256', secret).update(`${time}.${body}`).digest('hex');
  return { 'stripe-signature': `t=${time},v1=${signature}` };
}

const CREATE = 'POST /v1/payment_intents';
const CAPTURE = 'POST /v1/payment_intents/:id/capture';

const routes = {
  [CREATE]: ({ id, body, state, sendWebhook }) => {
    const intent = { id: `pi_${id}`, object: 'payment_intent', amount: Number(body.amount) };
    state[intent.id] = intent;
    sendWebhook({ object: 'event', type: 'payment_intent.amount_capturable_updated', data: { object: intent } });
    return intent;
  },
  [CAPTURE]: ({ params, state }) => state[params.id],
};

const stripe = api('api.stripe.com', routes, {
  webhook: { path: '/webhook', headers },
  ...(MISTAKE === 'ignores keys' && { idempotencyKey: false }),
});

const amounts = (route) => ({ calls: 'stripe', route, value: ({ response }) => response.amount });

export const workload = defineWorkload(defineSystem({ command: SHOP, uses: { stripe } }), {
  name: 'payments',
  pauseMs: 200,
  requests: { pay: { path: '/pay', body: (amount) => `${amount}` } },
  invariants: {
    'each payment is created once': { exactlyOnce: amounts(CREATE) },
    'each payment is captured': { atLeastOnce: amounts(CAPTURE) },
  },
});
