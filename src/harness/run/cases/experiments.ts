/** What each kind of case does to its main move. */

import { all, race, Signal, sleep, type Task } from '../../../base/task.ts';
import type { Fate } from '../../interfaces/service-calls.ts';
import type { PlanCase, Role, Send, Step } from '../../plan/plan-case.ts';
import { isWork, keyOf, type SeenCall } from './call-watch.ts';
import type { Heal } from './case-faults.ts';
import type { Request, Sender } from './requests.ts';
import { type Actor, type Stage, Unplayable } from './stage.ts';

type Case<Kind extends PlanCase['kind']> = Extract<PlanCase, { readonly kind: Kind }>;

export interface Hooks {
  /** Called when all entities exist, just before the main move. */
  begin(): Task;
  /** Checks the rules that must hold at each moment. */
  look(): Task;
}

export interface Performance {
  readonly main?: Actor | undefined;
  readonly other?: Actor | undefined;
  /** False if the step of the case did not come. */
  readonly isReached: boolean;
  /** The node whose call has got a fault. */
  readonly victim?: number | undefined;
}

/** A longer wait of a request could make the application's own timeouts expire. */
const HOLD_MS = 1000;
/** No client waits for background work, so it may wait until another worker has polled. */
const BACKGROUND_HOLD_MS = 2500;
/** A burst lets its calls go after so many rounds, because a request may poll. */
const ROUNDS_MAX = 40;

/** A task that runs beside the case. */
class Job<T> {
  readonly done = new Signal();
  #result: T | undefined;

  constructor({ tools }: Stage, task: Task<T>) {
    tools.run.spawn(this.#run(task));
  }

  *#run(task: Task<T>): Task {
    try {
      this.#result = yield* task;
    } catch (error) {
      // The case goes on without this request, so that it can release its held call.
      if (!(error instanceof Unplayable)) throw error;
    }
    this.done.fire();
  }

  *result(): Task<T> {
    yield* this.done.wait();
    return this.#result as T;
  }
}

/** Starts the main move, and returns the call of the step when it has got its fate. Returns no call if the move ends without it. */
function* reach(
  stage: Stage,
  main: Task<Actor | undefined>,
  { step, moment = 'request' }: { readonly step: Step; readonly moment?: 'request' | 'reply' },
  decide: (seen: SeenCall) => Fate,
): Task<{ readonly job: Job<Actor | undefined>; readonly seen: SeenCall | undefined }> {
  const { calls, run } = stage.tools;
  const reached = new Signal();
  let caught: SeenCall | undefined;
  stage.trap = (seen, at) => {
    if (at !== moment || seen.step.nth !== step.nth || keyOf(seen.step) !== keyOf(step))
      return undefined;
    caught = seen;
    stage.trap = undefined;
    // The case must not go on inside the delivery of the call.
    run.world.schedule(0, () => reached.fire());
    return decide(seen);
  };
  calls.beginMove();
  const job = new Job(stage, main);
  function* end(): Task {
    yield* job.done.wait();
    yield* stage.pause(stage.tools.timing.endlessMs);
    if (step.nth === 0) yield* sleep(run.world, 2 * calls.periodMsOf(step));
  }
  yield* race(reached.wait(), end());
  stage.trap = undefined;
  return { job, seen: caught };
}

function hold(stage: Stage, seen: SeenCall): Fate {
  const actor = stage.actorOf(seen);
  if (actor !== undefined) actor.isHeld = true;
  stage.marks.set(seen, 'waits');
  return 'hold';
}

function release(stage: Stage, seen: SeenCall): void {
  const actor = stage.actorOf(seen);
  if (actor !== undefined) actor.isHeld = false;
  stage.happenings.push({ is: 'release', seen, actor });
  seen.call.line.release();
}

/** With a login, two requests come from one user, as after a double click. */
function otherSender({ tools: { requests } }: Stage, { variant }: Send): Sender {
  const sender = requests.senderAt(1);
  return requests.source.hasLogin && variant !== 'stranger' ? { ...sender, client: 0 } : sender;
}

/** Returns the tasks of both moves. */
function* readyBoth(
  stage: Stage,
  { main, other }: Case<'pair' | 'serial'>,
): Task<Record<Role, Task<Actor | undefined>>> {
  const { requests } = stage.tools;
  const sender = otherSender(stage, other);
  if (main.do !== 'send') {
    const request = yield* stage.prepare(other, requests.senderAt(0));
    return { other: stage.send(request), main: yield* stage.ready(main) };
  }
  const first = yield* stage.prepare(main, requests.senderAt(0));
  function* follow(): Task<Actor> {
    return yield* stage.send(yield* stage.prepare(other, sender));
  }
  if (other.variant === 'follower') return { main: stage.send(first), other: follow() };
  const second =
    other.variant === 'copy'
      ? requests.copyOf(first, sender.node)
      : yield* stage.prepare(other, sender);
  stage.roles.set(first, 'main').set(second, 'other');
  return { main: stage.send(first), other: stage.send(second) };
}

/** Returns when the request has ended with its background work, or seems to wait for a lock. */
function* runUntilBlocked(stage: Stage, f: string, job: Job<unknown>, limitMs: number): Task {
  const { run, rhythms, timing } = stage.tools;
  const lengthMs = rhythms.get(f)?.lengthMs ?? HOLD_MS;
  yield* race(
    job.done.wait(),
    sleep(run.world, Math.min(HOLD_MS, 2 * lengthMs + timing.blockedMs)),
  );
  if (job.done.hasFired) yield* stage.pause(limitMs);
}

function* pair(stage: Stage, planned: Case<'pair'>, hooks: Hooks): Task<Performance> {
  const tasks = yield* readyBoth(stage, planned);
  yield* hooks.begin();
  const { job, seen } = yield* reach(stage, tasks.main, planned, (one) => hold(stage, one));
  if (seen === undefined) return { main: yield* job.result(), isReached: false };
  // The id of a new entity comes with the response.
  if (planned.other.variant === 'follower')
    yield* race(job.done.wait(), sleep(stage.tools.run.world, HOLD_MS));
  const other = new Job(stage, tasks.other);
  const limitMs = job.done.hasFired ? BACKGROUND_HOLD_MS : HOLD_MS / 2;
  yield* runUntilBlocked(stage, planned.other.f, other, limitMs);
  yield* hooks.look();
  release(stage, seen);
  return { main: yield* job.result(), other: yield* other.result(), isReached: true };
}

function* serial(stage: Stage, planned: Case<'serial'>, hooks: Hooks): Task<Performance> {
  const tasks = yield* readyBoth(stage, planned);
  const actors: Partial<Record<Role, Actor | undefined>> = {};
  yield* hooks.begin();
  for (const role of planned.order) {
    actors[role] = yield* tasks[role];
    if (!planned.isEager) yield* stage.settle();
  }
  return { ...actors, isReached: true };
}

/** A long wait is a fault, because it explains the errors of timeouts. */
function* longWait(stage: Stage, planned: Case<'delay' | 'time'>, hooks: Hooks): Task<Performance> {
  const { faults, timing } = stage.tools;
  const { kind, main, before } = planned;
  // Someone may take over what the waiting request still believes to own.
  const again = [...before, main].findLast((move) => move.do === 'send');
  const rival =
    kind === 'time' && again ? yield* stage.prepare(again, otherSender(stage, again)) : undefined;
  const task = yield* stage.ready(main);
  yield* hooks.begin();
  const { job, seen } = yield* reach(stage, task, planned, (one) => hold(stage, one));
  if (seen === undefined) return { main: yield* job.result(), isReached: false };
  const { service, node } = seen.call.line;
  const heal = faults.record(
    faults.nameOf('delay', service, node),
    node,
    `${seen.step.name} waits`,
  );
  if (kind === 'time') yield* stage.skipTime('midnight');
  yield* stage.pause(timing.endlessMs);
  const other = rival && new Job(stage, stage.send(rival));
  if (rival && other) yield* runUntilBlocked(stage, rival.operation.f, other, timing.endlessMs);
  if (kind === 'delay') yield* hooks.look();
  release(stage, seen);
  yield* heal();
  return {
    main: yield* job.result(),
    other: other && (yield* other.result()),
    isReached: true,
    victim: node,
  };
}

const FAULT_MARKS = {
  error: 'never arrives: the connection is reset',
  'lost-reply': 'the reply is lost: the connection is reset',
  kill: 'the node is killed before the reply arrives',
} as const;

function* fault(stage: Stage, planned: Case<'fault'>, hooks: Hooks): Task<Performance> {
  const { faults } = stage.tools;
  const { step, fault: how } = planned;
  const task = yield* stage.ready(planned.main);
  yield* hooks.begin();
  let healed: Task | undefined;
  const moment = how === 'error' ? 'request' : 'reply';
  const { job, seen } = yield* reach(stage, task, { step, moment }, (one) => {
    const { service, node } = one.call.line;
    stage.marks.set(one, FAULT_MARKS[how]);
    if (how === 'kill') return 'silence';
    healed = faults.record(
      faults.nameOf(how, service, node),
      node,
      `${step.name}: ${FAULT_MARKS[how]}`,
    )();
    return 'reset';
  });
  if (seen === undefined) return { main: yield* job.result(), isReached: false };
  const { node } = seen.call.line;
  if (healed !== undefined) yield* healed;
  else {
    const heal = yield* faults.kill(node);
    yield* hooks.look();
    yield* stage.restart(node, heal);
  }
  return { main: yield* job.result(), isReached: true, victim: node };
}

function* serviceFault(
  stage: Stage,
  planned: Case<'service-fault'>,
  hooks: Hooks,
): Task<Performance> {
  const { run, faults, timing } = stage.tools;
  const { step, fault: name, other: second } = planned;
  const own = run.world.services?.all.get(step.service)?.callFaults;
  if (own === undefined || !faults.knows(`${step.service}-${name}`))
    throw new Unplayable(`the service ${step.service} has no fault ${name}`);
  const task = yield* stage.ready(planned.main);
  yield* hooks.begin();
  let active: { readonly end: Task; readonly heal: Heal } | undefined;
  const { job, seen } = yield* reach(stage, task, planned, (one) => {
    const { text, end } = own.inject(name, step.name);
    const heal = faults.record(
      `${step.service}-${name}`,
      one.call.line.node,
      `${step.name}: ${text}`,
    );
    stage.marks.set(one, text);
    active = { end: end(), heal };
    return undefined;
  });
  if (seen === undefined || active === undefined)
    return { main: yield* job.result(), isReached: false };
  function* follow(send: Send): Task<Actor> {
    yield* job.done.wait();
    yield* stage.pause(timing.endlessMs);
    const actor = yield* stage.send(yield* stage.prepare(send, otherSender(stage, send)));
    yield* stage.pause(timing.endlessMs);
    return actor;
  }
  const other = second && (yield* new Job(stage, follow(second)).result());
  yield* active.end;
  const main = yield* job.result();
  yield* active.heal();
  stage.expectAnyWork();
  return { main, other, isReached: true, victim: seen.call.line.node };
}

/** Runs the tasks in rounds. In each round, their calls are held until `between` has returned. */
function* inRounds<T>(
  stage: Stage,
  tasks: readonly Task<T>[],
  between: (held: readonly SeenCall[]) => Task,
): Task<T[]> {
  const { run, calls, timing } = stage.tools;
  const held: SeenCall[] = [];
  stage.trap = (seen, moment) => {
    if (moment !== 'request' || !isWork(seen)) return undefined;
    held.push(seen);
    return 'hold';
  };
  calls.beginMove();
  const job = new Job(stage, all(tasks));
  for (let round = 0; round < ROUNDS_MAX && !(job.done.hasFired && held.length === 0);) {
    yield* sleep(run.world, held.length > 0 ? 0 : timing.gapMs);
    if (held.length === 0) continue;
    yield* between(held);
    for (const { call } of held.splice(0)) call.line.release();
    round++;
  }
  stage.trap = undefined;
  for (const { call } of held) call.line.release();
  return yield* job.result();
}

function* stepwise(stage: Stage, { main }: Case<'stepwise'>, hooks: Hooks): Task<Performance> {
  const task = yield* stage.ready(main);
  function* withBackground(): Task<Actor | undefined> {
    const actor = yield* task;
    yield* stage.pause(stage.tools.timing.endlessMs);
    return actor;
  }
  function* look(held: readonly SeenCall[]): Task {
    const wasDecided = stage.tools.run.nemesis.isDecided;
    yield* hooks.look();
    if (!wasDecided && stage.tools.run.nemesis.isDecided)
      stage.marks.set(held[0] as SeenCall, 'the data is wrong before this step');
  }
  yield* hooks.begin();
  const [actor] = yield* inRounds(stage, [withBackground()], look);
  return { main: actor, isReached: true };
}

function* burst(stage: Stage, planned: Case<'burst'>, hooks: Hooks): Task<Performance> {
  const { run, requests, timing } = stage.tools;
  const { main, copies, isSpread } = planned;
  const sent: Request[] = [];
  for (let place = 0; place < copies && main.do === 'send'; place++) {
    // A pool is exhausted on one node, but a lock in memory protects only one node.
    const { client, node } = requests.senderAt(place);
    const sender = {
      client: requests.source.hasLogin && !isSpread ? 0 : client,
      node: isSpread ? requests.senderAt(0).node : node,
    };
    const send: Send = { ...main, ...(place % 2 === 1 && isSpread && { variant: 'swapped' }) };
    sent.push(yield* stage.prepare(send, sender, isSpread ? requests.newSubject() : undefined));
  }
  function* gather(held: readonly SeenCall[]): Task {
    const open = (): number => stage.actors.filter(({ ending }) => ending === undefined).length;
    for (let silentMs = 0; held.length < open() && silentMs < timing.blockedMs;) {
      const { length } = held;
      yield* sleep(run.world, timing.gapMs);
      silentMs = held.length > length ? 0 : silentMs + timing.gapMs;
    }
  }
  yield* hooks.begin();
  const tasks = sent.map((request) => stage.send(request));
  const [first, second] = yield* inRounds(stage, tasks, gather);
  return { main: first, other: second, isReached: true };
}

function* alone(stage: Stage, { main }: Case<'alone'>, hooks: Hooks): Task<Performance> {
  const task = yield* stage.ready(main);
  yield* hooks.begin();
  stage.tools.calls.beginMove();
  return { main: yield* task, isReached: true };
}

export function perform(stage: Stage, planned: PlanCase, hooks: Hooks): Task<Performance> {
  const experiments = {
    alone,
    stepwise,
    fault,
    'service-fault': serviceFault,
    pair,
    serial,
    burst,
    delay: longWait,
    time: longWait,
  };
  return experiments[planned.kind](stage, planned as never, hooks);
}
