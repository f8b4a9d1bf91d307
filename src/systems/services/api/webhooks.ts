/** Delivers the webhooks of an API to the serving nodes, and repeats each until the application accepts it. */
import { request } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { counted } from '../../../base/counted.ts';
import { shortened } from '../../../base/plain-text.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { NodeAddress } from '../../../harness/interfaces/node-address.ts';
import type { ServiceEnd, ServiceSite } from '../../../harness/interfaces/running-service.ts';
import { type Encoded, encodeBody, oneLine } from './bodies.ts';
import type { Disturbance } from './disturbance.ts';
import type { Pauses } from './pauses.ts';

/** Where an API sends its events. */
export interface WebhookOptions {
  /** The path at which the application takes them with POST. */
  readonly path: string;
  /** Returns further headers for the text of the body, such as a signature. Umpire calls it again for each delivery. */
  headers?(body: string): Readonly<Record<string, string>>;
}

export interface Webhook extends Encoded {
  readonly path: string;
}

/** Without a fault, the application has so long to store the response before the webhook comes. */
const USUAL_DELAY_MS = 100;
/** In this time the application begins to work on a webhook. */
const ARRIVAL_MS = 30;
const RESPONSE_MS = 10_000;
/** An application may hold a lock during its call, for which the early webhook then waits. */
const EARLY_MS = 1000;
const FIRST_RETRY_MS = 250;
const LONGEST_RETRY_MS = 2000;
/** These attempts take longer than any fault. */
const MOST_REFUSALS = 40;
const TEXT_MAX = 120;

export class Webhooks {
  readonly #site: ServiceSite;
  readonly #options: WebhookOptions | undefined;
  readonly #pauses: Pauses;
  /** The webhooks whose last delivery the application has refused, each with that response and the number of refusals. */
  readonly #refused = new Map<Webhook, { readonly outcome: string; readonly count: number }>();
  /** Releases the webhook that waits for a later one. */
  #overtaken: (() => void) | undefined;
  #deliveries = 0;
  #hasBeenAccepted = false;
  #busyUntilNs = 0;

  constructor(site: ServiceSite, options: WebhookOptions | undefined, pauses: Pauses) {
    this.#site = site;
    this.#options = options;
    this.#pauses = pauses;
  }

  make(body: unknown, path: string | undefined): Webhook {
    if (this.#options === undefined)
      throw new TypeError(
        "sendWebhook needs the option `webhook` of api(), such as { webhook: '/hooks/bank' }",
      );
    return { ...encodeBody(body), path: path ?? this.#options.path };
  }

  /** Takes the webhooks of one call. The response to that call waits for the returned promise. */
  async send(webhooks: readonly Webhook[], disturbance: Disturbance | undefined): Promise<void> {
    if (webhooks.length === 0) return;
    const delivered = disturbance
      ? disturbance.during(() => this.#sendDisturbed(webhooks, disturbance))
      : this.#usualDelay().then(() => this.#sendInOrder(webhooks));
    if (disturbance?.fault === 'early-webhook') await this.#pauses.wait(EARLY_MS, delivered);
  }

  /** True while a webhook is about to leave, or has just left. */
  get isBusy(): boolean {
    return this.#site.world.nowNs() < this.#busyUntilNs;
  }

  #stayBusy(lengthMs: number): void {
    this.#busyUntilNs = Math.max(this.#busyUntilNs, this.#site.world.nowNs() + lengthMs * 1e6);
  }

  #usualDelay(): Promise<void> {
    this.#stayBusy(USUAL_DELAY_MS + ARRIVAL_MS);
    return this.#pauses.wait(USUAL_DELAY_MS);
  }

  async #sendInOrder(webhooks: readonly Webhook[]): Promise<void> {
    for (const webhook of webhooks) await this.#deliver(webhook);
  }

  async #sendDisturbed(webhooks: readonly Webhook[], disturbance: Disturbance): Promise<void> {
    const { fault } = disturbance;
    if (fault !== 'early-webhook') await this.#usualDelay();
    if (fault === 'reordered-webhooks') return await this.#sendReordered(webhooks, disturbance);
    disturbance.count++;
    if (fault === 'late-webhook') await disturbance.ended;
    if (fault === 'repeated-webhook')
      await Promise.all([this.#sendInOrder(webhooks), this.#sendInOrder(webhooks)]);
    await this.#sendInOrder(webhooks);
  }

  /** The webhooks of one call come in reverse. A single one waits for that of the next call. */
  async #sendReordered(webhooks: readonly Webhook[], disturbance: Disturbance): Promise<void> {
    const earlier = this.#overtaken;
    this.#overtaken = undefined;
    if (earlier !== undefined || webhooks.length > 1) disturbance.count++;
    else {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#overtaken = resolve;
      await Promise.race([promise, disturbance.ended]);
      if (this.#overtaken === resolve) this.#overtaken = undefined;
    }
    await this.#sendInOrder(webhooks.toReversed());
    earlier?.();
  }

  /** Resolves after the first attempt. */
  async #deliver(webhook: Webhook): Promise<void> {
    this.#stayBusy(ARRIVAL_MS);
    const status = await this.#attempt(webhook);
    if (!isAccepted(status)) void this.#retry(webhook);
  }

  async #retry(webhook: Webhook): Promise<void> {
    let refusals = 0;
    for (let pauseMs = FIRST_RETRY_MS; refusals < MOST_REFUSALS; pauseMs *= 2) {
      await this.#pauses.wait(Math.min(pauseMs, LONGEST_RETRY_MS));
      const status = await this.#attempt(webhook, true);
      if (isAccepted(status)) return;
      if (status !== undefined) refusals++;
    }
  }

  /** The nodes take turns, as behind a load balancer. Resolves with the status, if there was a response. */
  async #attempt(webhook: Webhook, isRetry = false): Promise<number | undefined> {
    const nodes = this.#site.serving();
    const node = nodes[this.#deliveries++ % nodes.length];
    if (node === undefined || this.#pauses.isStopped) return undefined;
    const subject = `the webhook POST ${webhook.path}`;
    let headers: Readonly<Record<string, string>>;
    try {
      headers = { ...webhook.headers, ...this.#options?.headers?.(webhook.text) };
    } catch (error) {
      this.#site.fail(`\`headers\` of its webhook failed: ${messageOf(error)}`);
      return undefined;
    }
    const body = shortened(webhook.text, TEXT_MAX);
    // The repetitions of a webhook that is refused again and again would fill the story.
    const isKnown = isRetry && (this.#refused.get(webhook)?.count ?? 0) > 1;
    if (!isKnown)
      this.#site.note(`${this.#site.name} sends ${subject} to node ${node.node}: ${body}`);
    const { status, text } = await this.#post(node, { ...webhook, headers });
    const outcome = shortened(oneLine(`${status ?? 'no response:'}`, text), TEXT_MAX);
    if (!isKnown || isAccepted(status)) this.#site.note(`${subject} → ${outcome}`);
    const count = (this.#refused.get(webhook)?.count ?? 0) + 1;
    this.#hasBeenAccepted ||= isAccepted(status);
    if (isAccepted(status)) this.#refused.delete(webhook);
    else if (status !== undefined) this.#refused.set(webhook, { outcome, count });
    return status;
  }

  async #post(node: NodeAddress, { path, text, headers }: Webhook): Promise<Outcome> {
    const [port] = Object.values(node.ports);
    const { promise, resolve } = Promise.withResolvers<Outcome>();
    const fail = (error: unknown): void => resolve({ text: messageOf(error) });
    try {
      const options = { host: node.host, port, path, method: 'POST', headers, agent: false };
      const sent = request(options, (response) => {
        readText(response).then((own) => resolve({ status: response.statusCode, text: own }), fail);
      });
      sent.on('error', fail).end(text);
      await this.#pauses.wait(RESPONSE_MS, promise);
      sent.destroy(new Error(`timeout after ${RESPONSE_MS / 1000} s`));
    } catch (error) {
      this.#site.fail(`its webhook cannot be sent: ${messageOf(error)}`);
      fail(error);
    }
    return await promise;
  }

  /** Names the webhooks that the application keeps refusing. If it has accepted none at all, the run has not tested them. */
  notes(): ServiceEnd[] {
    const lasting = [...this.#refused].filter(
      ([, { count }]) => count > 1 || !this.#hasBeenAccepted,
    );
    if (lasting[0] === undefined) return [];
    const [{ path }, { outcome }] = lasting[0];
    const text = `has ${counted(lasting.length, 'webhook')} that the application did not accept, such as POST ${path} → ${outcome}`;
    return [{ state: this.#hasBeenAccepted ? 'obstacle' : 'unseen', text }];
  }
}

interface Outcome {
  readonly status?: number | undefined;
  readonly text: string;
}

const isAccepted = (status = 0): boolean => status >= 200 && status < 300;
