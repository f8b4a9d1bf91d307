/** Long histories of the objects with which the engines are tested. They are valid, or have one wrong response near their end. */
import type { Prng } from '../../../../src/base/prng.ts';
import type { HistoryEvent } from '../../../../src/checker/history/builder.ts';
import { canonicalText } from '../../../../src/checker/history/values.ts';
import type { Reply, Request, Running, Subject } from './objects.ts';

export interface Shape {
  readonly operations: number;
  readonly clients: number;
  /** Per mille of the operations. */
  readonly unanswered: number;
  /** Per mille of the unanswered operations that take effect. Default: 500. */
  readonly effective?: number;
  /** Each key is an object of its own. Default: one object without a key. */
  readonly keys?: number;
  /**
   * `stale` repeats an earlier response, `near` is close to the right response, and `initial` is the response of a new object.
   * Concurrent operations may make any of them legal.
   */
  readonly lie?: 'stale' | 'near' | 'initial' | undefined;
}

interface Call {
  readonly request: Request & { readonly key?: number };
  readonly object: Running;
  readonly isUnanswered: boolean;
  reply?: Reply | undefined;
}

const STALE_AT = 0.6;
const LIE_AT = 0.98;

export function* longHistory(subject: Subject, prng: Prng, shape: Shape): Generator<HistoryEvent> {
  const { operations, clients, unanswered, effective = 500, keys } = shape;
  const objects = Array.from({ length: keys ?? 1 }, subject.start);
  const processes = Array.from({ length: clients }, (_, client) => client);
  const calls = new Map<number, Call>();
  const staleResponses = new Map<string, unknown>();
  let { lie } = shape;
  let begun = 0;
  /** A client that has got a lock although it was taken, with the release that it sends next. */
  let intruder: { readonly client: number; readonly call: Call } | undefined;

  function begin(client: number): Call {
    if (intruder?.client === client) {
      const { call } = intruder;
      intruder = undefined;
      return call;
    }
    const key = prng.int(0, objects.length - 1);
    const object = objects[key] as Running;
    const request = { ...object.ask(prng, client), ...(keys !== undefined && { key }) };
    return { request, object, isUnanswered: prng.chance(unanswered) };
  }

  /** An unanswered acquire never takes effect and an unanswered release always does, or a lock would stay taken for good. */
  function apply({ request, object, isUnanswered }: Call, client: number): Reply {
    const isLost = request.f.includes('acquire') || !prng.chance(effective);
    if (isUnanswered && isLost && !request.f.startsWith('release')) return 'fail';
    const reply = object.apply(request, client);
    if (reply !== 'block' || lie === undefined || begun < LIE_AT * operations) return reply;
    lie = undefined;
    const token = staleResponses.get(canonicalText(request)) ?? null;
    const release = { ...request, f: request.f.replace('acquire', 'release'), value: token };
    intruder = { client, call: { request: release, object, isUnanswered, reply: { ok: token } } };
    return { ok: token };
  }

  function responseTo({ request, object }: Call, right: unknown): unknown {
    if (lie === undefined || right === request.value) return right;
    const kind = canonicalText(request);
    if (begun < STALE_AT * operations && right !== null) staleResponses.set(kind, right);
    if (begun < LIE_AT * operations) return right;
    const wrong = {
      stale: () => staleResponses.get(kind),
      near: () => object.falsify(prng, request, right),
      initial: () => (subject.start().apply(request, 0) as { readonly ok?: unknown }).ok,
    }[lie]();
    if (wrong === undefined) return right;
    if (canonicalText(wrong) !== canonicalText(right)) lie = undefined;
    return wrong;
  }

  while (begun < operations || calls.size > 0) {
    const client = prng.int(0, clients - 1);
    const process = processes[client] as number;
    const call = calls.get(client);
    if (call === undefined) {
      if (begun === operations) continue;
      begun++;
      const next = begin(client);
      calls.set(client, next);
      yield { process, type: 'invoke', ...next.request };
    } else if (call.reply === undefined || (call.reply === 'block' && begun < operations)) {
      call.reply = apply(call, client);
    } else {
      const { request, reply, isUnanswered } = call;
      calls.delete(client);
      if (isUnanswered) {
        processes[client] = process + clients;
        yield { process, type: 'info', ...request };
      } else if (typeof reply === 'string') yield { process, type: 'fail', ...request };
      else yield { process, type: 'ok', ...request, value: responseTo(call, reply.ok) };
    }
  }
}
