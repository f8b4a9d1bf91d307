// Takes a payment through the Stripe SDK, and captures it when a webhook with a valid signature arrives.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import Stripe from 'stripe';

const stripe = new Stripe('sk_test_umpire');

async function route(request) {
  const body = await text(request);
  if (request.url === '/pay') return await stripe.paymentIntents.create({ amount: Number(body), currency: 'usd' });
  const event = stripe.webhooks.constructEvent(body, request.headers['stripe-signature'], 'whsec_umpire');
  return await stripe.paymentIntents.capture(event.data.object.id);
}

async function respond(request, response) {
  try {
    const intent = await route(request);
    response.end(intent.id);
  } catch (error) {
    response.writeHead(502).end(error.message);
  }
}

const server = createServer((request, response) => void respond(request, response));
server.listen(Number(process.env.PORT), process.env.HOST);
