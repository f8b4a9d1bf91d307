/** A fault of an API while it is active. The provider asks it what to do with each call. */

const OF_CALLS = { isOfWebhooks: false } as const;
const OF_WEBHOOKS = { isOfWebhooks: true } as const;

export const API_FAULTS = {
  'rate-limit': { ...OF_CALLS, text: 'responds with 429 and Retry-After, and does nothing' },
  error: { ...OF_CALLS, text: 'responds with 500, and does nothing' },
  unavailable: { ...OF_CALLS, text: 'responds with 503, and does nothing' },
  'timeout-before': { ...OF_CALLS, text: 'times out, and does nothing' },
  'timeout-after': { ...OF_CALLS, text: 'carries the call out, but times out' },
  'late-response': { ...OF_CALLS, text: 'carries the call out, and responds late' },
  'early-webhook': { ...OF_WEBHOOKS, text: 'delivers the webhook before it responds' },
  'late-webhook': { ...OF_WEBHOOKS, text: 'delivers the webhook late' },
  'repeated-webhook': {
    ...OF_WEBHOOKS,
    text: 'delivers the webhook twice at once, and then again',
  },
  'reordered-webhooks': { ...OF_WEBHOOKS, text: 'delivers a later webhook before an earlier one' },
} as const;

/** A fault of an `api`, without the name of the service in front. */
export type ApiFault = keyof typeof API_FAULTS;

export class Disturbance {
  readonly fault: ApiFault;
  /** Present if it affects only the next call of this route. */
  readonly route: string | undefined;
  /** How many calls or webhooks it has affected. */
  count = 0;
  isOver = false;
  #busy = 0;
  readonly #ended = Promise.withResolvers<void>();

  constructor(fault: ApiFault, route?: string) {
    this.fault = fault;
    this.route = route;
  }

  /** What it holds back waits for this promise. */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  /** True while a call or a webhook that it has affected is under way. */
  get isBusy(): boolean {
    return this.#busy > 0;
  }

  end(): void {
    this.isOver = true;
    this.#ended.resolve();
  }

  async during<T>(work: () => Promise<T>): Promise<T> {
    this.#busy++;
    try {
      return await work();
    } finally {
      this.#busy--;
    }
  }
}
