/**
 * Runs programs. It resumes their generators with answers, synchronously and in the order in which the
 * answers came. It performs their calls and reports how they ended. A program waits for at most one call,
 * which has a token. If an answer arrives and no program waits for its token any more, the answer is
 * dropped.
 *
 * Cancelling a program throws a CancelledError into it. The `finally` blocks may still yield calls: a lock recipe
 * deletes its node. These calls are performed, but the end of a cancelled program is not reported.
 */
import type { WatcherEvent } from '../../wire/client.ts';
import {
  CancelledError,
  type ClientCall,
  type Program,
  type ProgramId,
  type ProgramOutcome,
  type SessionView,
  type WatchFired,
  type WatchHandle,
  ZkError,
  type ZkReply,
  type ZkRequest,
} from './program.ts';
import { endedError, localError } from './request-codec.ts';
import type { SessionMachine } from './session-machine.ts';
import type { SessionObserver } from './session-observation.ts';
import type { StepContext } from './step-context.ts';
import { type AwaitedWatch, WatchTable, watchedPath } from './watch-table.ts';

type Resume =
  | { readonly how: 'next'; readonly value: unknown }
  | { readonly how: 'throw'; readonly error: unknown };

interface Hosted {
  readonly body: Program<unknown>;
  /** Undefined after the program was cancelled. */
  id: ProgramId | undefined;
  pending: { readonly token: number; readonly call: ClientCall } | undefined;
  readonly watches: Set<WatchHandle>;
}

/** The requests of a `pipeline` call. Their tokens follow the one of the call. */
interface Pipeline {
  readonly token: number;
  readonly answers: Array<ZkReply | ZkError>;
  openCount: number;
}

/** The most calls in a row that are answered at once (`now`, `session`). A program that makes more is stuck. */
const MAX_IMMEDIATE_CALLS = 100_000;

const WAITING = Symbol('waiting');

export class ProgramHost {
  readonly watches = new WatchTable();
  readonly #programs = new Map<ProgramId, Hosted>();
  readonly #waiting = new Map<number, Hosted>();
  /** By the token of a single request. */
  readonly #pipelines = new Map<number, Pipeline>();
  /** By path: the number of watches that waiting calls ask for. */
  readonly #asked = new Map<string, number>();
  readonly #awaitingConnection = new Set<number>();
  #ready: Array<{ readonly hosted: Hosted; readonly resume: Resume }> = [];
  #nextToken = 1;
  readonly #observed: SessionObserver | undefined;

  constructor(observed?: SessionObserver) {
    this.#observed = observed;
  }

  // ----------------------------------------------------------------- events

  submitted(id: ProgramId, body: Program<unknown>): void {
    const hosted: Hosted = { body, id, pending: undefined, watches: new Set() };
    this.#programs.set(id, hosted);
    this.#ready.push({ hosted, resume: { how: 'next', value: undefined } });
  }

  cancelled(context: StepContext, id: ProgramId, session: SessionMachine): void {
    const hosted = this.#programs.get(id);
    if (hosted === undefined) return;
    this.#programs.delete(id);
    hosted.id = undefined;
    if (hosted.pending !== undefined) {
      const { token, call } = hosted.pending;
      if (call.call === 'request') session.withdraw(token);
      if (call.call === 'pipeline') this.#abandon(token, call.requests.length, session);
      this.#stopWaiting(context, token);
      for (const request of requestsOf(call)) {
        if (request.op === 'addWatch') this.#unwatch(context, session, watchedPath(request.path));
      }
    }
    this.#ready.push({ hosted, resume: { how: 'throw', error: new CancelledError() } });
  }

  answered(token: number, request: ZkRequest, answer: ZkReply | ZkError): void {
    // The server has removed the watches also if the program no longer waits for the answer.
    // NoWatcher also ends the client's watches: the server may have used one up for an event that an ACL hid from this client.
    if (
      request.op === 'removeWatches' &&
      (!(answer instanceof ZkError) || answer.code === 'NoWatcher')
    )
      this.#resumeWatchers(this.watches.removed(request.path, request.type));
    const pipeline = this.#pipelines.get(token);
    const hosted = this.#waiting.get(pipeline?.token ?? token);
    if (hosted === undefined) return;
    const value = this.#withWatch(hosted, request, answer);
    if (pipeline !== undefined) this.#partAnswered(pipeline, token, value);
    else if (value instanceof ZkError) this.#resume(token, { how: 'throw', error: value });
    else this.#resume(token, { how: 'next', value });
  }

  #withWatch(hosted: Hosted, request: ZkRequest, answer: ZkReply | ZkError): ZkReply | ZkError {
    if (answer instanceof ZkError) return answer;
    const watch = this.#leaveWatch(request, answer);
    if (watch === undefined) return answer;
    hosted.watches.add(watch);
    this.#observed?.({ type: 'watching', watch });
    return { ...answer, watch };
  }

  #partAnswered(pipeline: Pipeline, token: number, answer: ZkReply | ZkError): void {
    this.#pipelines.delete(token);
    pipeline.answers[token - pipeline.token - 1] = answer;
    if (--pipeline.openCount > 0) return;
    this.#resume(pipeline.token, { how: 'next', value: pipeline.answers });
  }

  #abandon(first: number, count: number, session: SessionMachine): void {
    for (let token = first + 1; token <= first + count; token++) {
      if (this.#pipelines.delete(token)) session.withdraw(token);
    }
  }

  #leaveWatch(request: ZkRequest, reply: ZkReply): WatchHandle | undefined {
    if (request.op === 'addWatch') return this.watches.add(request.mode, request.path);
    if (!('watch' in request) || request.watch !== true) return undefined;
    if (request.op === 'getChildren') return this.watches.add('child', request.path);
    return this.watches.add(reply.stat === null ? 'exist' : 'data', request.path);
  }

  watchEventReceived(event: WatcherEvent): void {
    this.#resumeWatchers(this.watches.fire(event));
  }

  #resumeWatchers(awaited: readonly AwaitedWatch[]): void {
    for (const { waiter, fired } of awaited) this.#resume(waiter, { how: 'next', value: fired });
  }

  sessionChanged(view: SessionView): void {
    if (view.state === 'lost') this.#resumeWatchers(this.watches.fireSession());
    if (view.state === 'connected') this.#resumeWatchers(this.watches.reconnected());
    if (view.state !== 'lost' && view.state !== 'connected') return;
    for (const token of [...this.#awaitingConnection]) {
      const resume: Resume =
        view.state === 'connected'
          ? { how: 'next', value: undefined }
          : { how: 'throw', error: endedError(view) };
      this.#resume(token, resume);
    }
  }

  externalCompleted(external: number, value: unknown): void {
    this.#resume(external, { how: 'next', value });
  }

  externalFailed(external: number, error: unknown): void {
    this.#resume(external, { how: 'throw', error });
  }

  /** Handles a timer, whose name is the waiting token. Returns false if the name is not of this kind. */
  timerFired(timer: string): boolean {
    if (!timer.startsWith('call/')) return false;
    this.#resume(Number(timer.slice('call/'.length)), { how: 'next', value: undefined });
    return true;
  }

  // ---------------------------------------------------------------- running

  /** Runs all programs that can continue, until each of them waits. */
  run(context: StepContext, session: SessionMachine): void {
    while (this.#ready.length > 0) {
      const batch = this.#ready;
      this.#ready = [];
      for (const { hosted, resume } of batch) this.#advance(context, session, hosted, resume);
    }
  }

  #resume(token: number, resume: Resume): void {
    const hosted = this.#waiting.get(token);
    if (hosted === undefined) return;
    this.#endWait(token);
    this.#awaitingConnection.delete(token);
    this.#ready.push({ hosted, resume });
  }

  #advance(context: StepContext, session: SessionMachine, hosted: Hosted, first: Resume): void {
    if (hosted.pending !== undefined) {
      const { token, call } = hosted.pending;
      if (call.call === 'await-watch') {
        if (call.timeoutMs !== undefined) cancelCallTimer(context, token);
        this.#watchEnded(hosted, call.watch);
        this.#observeWait(call.watch, first);
      }
      hosted.pending = undefined;
    }
    let resume = first;
    for (let count = 0; count < MAX_IMMEDIATE_CALLS; count++) {
      const step = advanceBody(hosted.body, resume);
      if (step.done) {
        this.#ended(context, session, hosted, step.outcome);
        return;
      }
      const answer = this.#perform(context, session, hosted, step.call);
      if (answer === WAITING) return;
      resume = answer;
    }
    const error = new Error(`a program made ${MAX_IMMEDIATE_CALLS} calls without waiting`);
    this.#ended(context, session, hosted, { ok: false, error });
  }

  #ended(
    context: StepContext,
    session: SessionMachine,
    hosted: Hosted,
    outcome: ProgramOutcome,
  ): void {
    for (const watch of hosted.watches) {
      const path = this.watches.forget(watch);
      if (path !== undefined) this.#unwatch(context, session, path);
    }
    if (hosted.id === undefined) return;
    this.#programs.delete(hosted.id);
    context.effects.push({ type: 'program-ended', program: hosted.id, outcome });
  }

  /**
   * Removes the watches of a path from the server, unless this client needs one of them. If it does, the server
   * goes on to send events, and the client ignores those that have no handle.
   */
  #unwatch(context: StepContext, session: SessionMachine, path: string): void {
    if (this.watches.isWatched(path)) return;
    if (this.#asked.has(path)) return;
    session.submit(context, this.#nextToken++, { op: 'removeWatches', path, type: 'any' });
  }

  #perform(
    context: StepContext,
    session: SessionMachine,
    hosted: Hosted,
    call: ClientCall,
  ): Resume | typeof WAITING {
    const token = this.#nextToken++;
    switch (call.call) {
      case 'now':
        return { how: 'next', value: context.now };
      case 'wall-clock':
        return { how: 'next', value: context.wallMs };
      case 'session':
        return { how: 'next', value: session.view };
      case 'request': {
        // Register the wait first, because a close may be answered from within `submit`.
        this.#wait(hosted, token, call);
        const refusal = session.submit(context, token, call.request);
        if (refusal === undefined) return WAITING;
        this.#endWait(token);
        hosted.pending = undefined;
        return { how: 'throw', error: refusal };
      }
      case 'pipeline':
        return this.#send(context, session, hosted, token, call);
      case 'connected': {
        const { state } = session.view;
        if (state === 'connected') return { how: 'next', value: undefined };
        if (state === 'lost') {
          return { how: 'throw', error: endedError(session.view) };
        }
        this.#awaitingConnection.add(token);
        return this.#wait(hosted, token, call);
      }
      case 'sleep':
        setCallTimer(context, token, call.durationMs);
        return this.#wait(hosted, token, call);
      case 'await-watch': {
        const answer = this.#awaitWatch(context, hosted, token, call);
        if (answer !== WAITING) this.#observeWait(call.watch, answer);
        return answer;
      }
      case 'external': {
        const { target, value } = call;
        context.effects.push({ type: 'external-requested', external: token, target, value });
        return this.#wait(hosted, token, call);
      }
    }
  }

  #send(
    context: StepContext,
    session: SessionMachine,
    hosted: Hosted,
    token: number,
    call: ClientCall & { readonly call: 'pipeline' },
  ): Resume | typeof WAITING {
    const { requests } = call;
    if (requests.length === 0) return { how: 'next', value: [] };
    this.#wait(hosted, token, call);
    const pipeline: Pipeline = { token, answers: [], openCount: requests.length };
    this.#nextToken += requests.length;
    for (const index of requests.keys()) this.#pipelines.set(token + 1 + index, pipeline);
    for (const [index, request] of requests.entries()) {
      const part = token + 1 + index;
      const refusal = session.submit(context, part, request);
      if (refusal !== undefined) this.#partAnswered(pipeline, part, refusal);
    }
    return WAITING;
  }

  #awaitWatch(
    context: StepContext,
    hosted: Hosted,
    token: number,
    call: ClientCall & { readonly call: 'await-watch' },
  ): Resume | typeof WAITING {
    const known = hosted.watches.has(call.watch)
      ? this.watches.claim(call.watch, token)
      : undefined;
    if (known === undefined) {
      const message = `watch ${call.watch} is not one that this program left and still has`;
      return { how: 'throw', error: localError('NoWatcher', message) };
    }
    if (known.fired !== undefined) {
      if (!this.watches.has(call.watch)) hosted.watches.delete(call.watch);
      return { how: 'next', value: known.fired };
    }
    if (call.timeoutMs === 0) {
      this.watches.stopWaiting(call.watch);
      return { how: 'next', value: undefined };
    }
    if (call.timeoutMs !== undefined) setCallTimer(context, token, call.timeoutMs);
    return this.#wait(hosted, token, call);
  }

  #observeWait(watch: WatchHandle, resume: Resume): void {
    if (resume.how !== 'next') return;
    this.#observed?.({ type: 'awaited', watch, fired: resume.value as WatchFired | undefined });
  }

  /** Ends a wait for a watch. After a timeout the watch still exists. A one-shot watch that has fired does not. */
  #watchEnded(hosted: Hosted, watch: WatchHandle): void {
    if (this.watches.has(watch)) this.watches.stopWaiting(watch);
    else hosted.watches.delete(watch);
  }

  #wait(hosted: Hosted, token: number, call: ClientCall): typeof WAITING {
    hosted.pending = { token, call };
    this.#waiting.set(token, hosted);
    this.#countAsked(call, 1);
    return WAITING;
  }

  #endWait(token: number): void {
    const call = this.#waiting.get(token)?.pending?.call;
    if (call !== undefined) this.#countAsked(call, -1);
    this.#waiting.delete(token);
  }

  #countAsked(call: ClientCall, change: number): void {
    for (const request of requestsOf(call)) {
      const path = watchedBy(request);
      if (path === undefined) continue;
      const count = (this.#asked.get(path) ?? 0) + change;
      if (count === 0) this.#asked.delete(path);
      else this.#asked.set(path, count);
    }
  }

  #stopWaiting(context: StepContext, token: number): void {
    this.#endWait(token);
    this.#awaitingConnection.delete(token);
    cancelCallTimer(context, token);
  }
}

function requestsOf(call: ClientCall): readonly ZkRequest[] {
  if (call.call === 'request') return [call.request];
  return call.call === 'pipeline' ? call.requests : [];
}

/** The path on which a request leaves a watch. */
function watchedBy(request: ZkRequest): string | undefined {
  const isWatching = request.op === 'addWatch' || ('watch' in request && request.watch === true);
  return isWatching ? watchedPath(request.path) : undefined;
}

type BodyStep =
  | { readonly done: true; readonly outcome: ProgramOutcome }
  | { readonly done: false; readonly call: ClientCall };

function advanceBody(body: Program<unknown>, resume: Resume): BodyStep {
  try {
    const result = resume.how === 'next' ? body.next(resume.value) : body.throw(resume.error);
    if (result.done !== true) return { done: false, call: result.value };
    return { done: true, outcome: { ok: true, value: result.value } };
  } catch (error) {
    return { done: true, outcome: { ok: false, error } };
  }
}

function setCallTimer(context: StepContext, token: number, delayMs: number): void {
  context.effects.push({ type: 'set-timer', timer: `call/${token}`, atMs: context.now + delayMs });
}

function cancelCallTimer(context: StepContext, token: number): void {
  context.effects.push({ type: 'cancel-timer', timer: `call/${token}` });
}
