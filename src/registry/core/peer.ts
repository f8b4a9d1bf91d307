/**
 * The changes that one peer has to learn of. They wait in a queue, leave in batches, and are sent again while the peer
 * cannot be reached: this is hinted handoff. A change that has waited too long is dropped.
 */
import * as z from 'zod';
import type { RegistryConfig } from './config.ts';
import type { HttpResponse } from './http.ts';
import type { HttpBase, HttpCalls } from './http-calls.ts';
import { type Instance, parseJson, readInstance } from './instance.ts';
import type { Turn } from './turn.ts';

export type Action = 'Register' | 'Heartbeat' | 'Cancel' | 'StatusUpdate' | 'DeleteStatusOverride';

interface Waiting {
  readonly action: Action;
  readonly instance: Instance;
  readonly expiresMs: number;
}

export interface PeerOptions {
  readonly to: HttpBase;
  readonly config: RegistryConfig;
  readonly calls: HttpCalls;
  readonly turn: Turn;
  /** Called with the peer's copy of an instance if it is newer. */
  readonly learn: (instance: Instance) => void;
}

/** Marks requests of peers, which are not passed on again. */
export const FROM_PEER = { 'x-netflix-discovery-replication': 'true' } as const;

const MAX_BATCH = 250;
const MAX_WAITING = 10_000;

const answersSchema = z.looseObject({
  responseList: z.array(
    z.looseObject({ statusCode: z.coerce.number(), responseEntity: z.unknown().optional() }),
  ),
});

export class Peer {
  readonly #options: PeerOptions;
  readonly timer: string;
  /** By action and instance. A newer change takes the place of the one that waits, as in Netflix's server. */
  #waiting = new Map<string, Waiting>();
  #isSending = false;
  #isTimerSet = false;

  constructor(options: PeerOptions) {
    this.#options = options;
    this.timer = `peer/${options.to.host}:${options.to.port}`;
  }

  get address(): HttpBase {
    return this.#options.to;
  }

  add(action: Action, instance: Instance): void {
    const { config, turn } = this.#options;
    const key = `${action}/${instance.app}/${instance.instanceId}`;
    if (this.#waiting.size >= MAX_WAITING && !this.#waiting.has(key)) {
      this.#warnOfLoss(1, 'too many changes wait for it');
      return;
    }
    const expiresMs = turn.now + config.timings.renewalMs;
    this.#waiting.set(key, { action, instance, expiresMs });
    this.#wakeAfter(config.timings.batchMs);
  }

  /** Sends the next batch, when the timer has fired. */
  send(): void {
    const { to, config, calls, turn } = this.#options;
    this.#isTimerSet = false;
    const inTime = [...this.#waiting].filter(([, { expiresMs }]) => expiresMs > turn.now);
    this.#warnOfLoss(this.#waiting.size - inTime.length, 'it could not be reached for too long');
    const batch = inTime.slice(0, MAX_BATCH);
    this.#waiting = new Map(inTime.slice(MAX_BATCH));
    if (batch.length === 0) return;
    this.#isSending = true;
    const call = {
      to,
      method: 'POST',
      target: '/peerreplication/batch/',
      body: JSON.stringify({ replicationList: batch.map(([, waiting]) => taskOf(waiting)) }),
      headers: FROM_PEER,
      timeoutMs: config.timings.requestMs,
      done: (response?: HttpResponse) => this.#answered(batch, response),
    };
    calls.send(call, turn.now, turn.effects);
  }

  #answered(batch: readonly (readonly [string, Waiting])[], response?: HttpResponse): void {
    const { repairs, timings } = this.#options.config;
    this.#isSending = false;
    if (response?.status === 200) this.#repair(batch, response.body);
    else if (response !== undefined)
      this.#warnOfLoss(batch.length, `it answered ${response.status}`);
    // A change that came meanwhile is newer than the one that was not delivered.
    else if (repairs.includes('hints')) this.#waiting = new Map([...batch, ...this.#waiting]);
    const delayMs = response === undefined ? timings.retryMs : timings.batchMs;
    if (this.#waiting.size > 0) this.#wakeAfter(delayMs);
  }

  /**
   * Asynchronous repair: the answer to a heartbeat shows that the peer lacks the instance, or that it has a newer copy.
   */
  #repair(batch: readonly (readonly [string, Waiting])[], body: string): void {
    const { config, learn, turn } = this.#options;
    if (!config.repairs.includes('heartbeats')) return;
    const answers = answersSchema.safeParse(parseJson(body)).data?.responseList ?? [];
    for (const [index, [, { action, instance }]] of batch.entries()) {
      if (action !== 'Heartbeat') continue;
      const { statusCode, responseEntity } = answers[index] ?? {};
      const newer = readInstance(responseEntity, turn.wallMs);
      if (statusCode === 404) this.add('Register', instance);
      else if (newer !== undefined) learn(newer);
    }
  }

  #wakeAfter(delayMs: number): void {
    if (this.#isSending || this.#isTimerSet) return;
    this.#isTimerSet = true;
    const { turn } = this.#options;
    turn.effects.push({ type: 'set-timer', timer: this.timer, atMs: turn.now + delayMs });
  }

  #warnOfLoss(changes: number, reason: string): void {
    if (changes === 0) return;
    const { turn, to } = this.#options;
    const fields = { peer: `${to.host}:${to.port}`, changes, reason };
    turn.effects.push({ type: 'log', level: 'warn', message: 'a peer misses changes', fields });
  }
}

function taskOf({ action, instance }: Waiting): object {
  const { app, instanceId, lastDirtyTimestamp, status, overriddenStatus } = instance;
  return {
    action,
    appName: app,
    id: instanceId,
    lastDirtyTimestamp,
    status,
    overriddenStatus,
    ...(action === 'Register' ? { instanceInfo: instance } : {}),
  };
}
