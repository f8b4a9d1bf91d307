/** Decides when a fault that is in effect has lasted long enough. Some faults wait for a reaction of the system. */
import { required } from '../../base/assert.ts';
import { sleep, type Task } from '../../base/task.ts';
import type { HeldInjection } from '../interfaces/fault-kind.ts';
import { disksOf } from '../interfaces/machines.ts';
import type { World } from '../interfaces/world.ts';
import type { PlanFault } from '../plan/plan.ts';
import { leavesAlive } from './faults.ts';
import type { BegunFault, NemesisContext } from './nemesis-context.ts';
import type { Led } from './victims.ts';

/** How long a failing disk that began with an operation waits for a call that it can refuse. */
const DISK_CALL_WITHIN_MS = 10_000;
/** How long an old leader stays isolated until a read has reached it. */
const VISIT_WITHIN_MS = 4000;
const POLL_MS = 50;

/** A disk fault has affected the program if it did so on one of its victims. */
export function whyUnmet(world: World, injections: readonly HeldInjection[]): string | undefined {
  // A node with services may keep nothing itself. Its power loss still leaves its sessions and locks behind.
  const mayBeStateless = world.services?.isEmpty === false;
  const reasons = injections.map((injection) =>
    mayBeStateless && injection.action === 'power-loss'
      ? undefined
      : disksOf(world)?.whyUnmet(injection),
  );
  return reasons.includes(undefined) ? undefined : reasons[0];
}

/** Waits for the planned length, which counts from the injection, and then for a call or a takeover that the fault needs. */
export function* holdAsPlanned(
  { world, clock, bound, reactions }: NemesisContext,
  { planned, record, injections }: BegunFault,
  lengthMs: number,
): Task {
  const appliedNs = required(record.applied, 'the time of the injection');
  yield* sleep(world, Math.max(0, lengthMs - (world.nowNs() - appliedNs) / 1e6));

  const ofDisks = bound.has(planned) ? injections.filter((one) => one.action === 'fail-disk') : [];
  const deadlineNs = appliedNs + DISK_CALL_WITHIN_MS * 1e6;
  while (whyUnmet(world, ofDisks) !== undefined && world.nowNs() < deadlineNs)
    yield* sleep(world, POLL_MS);

  if (planned.takeoverMs === undefined) return;
  yield* clock.stopDuring(
    `the other nodes to go on under ${planned.kind}`,
    reactions.takeover(record.nodes, planned.takeoverMs),
  );
}

/**
 * Waits until another node leads, and writes the outcome into `record`. Then it waits for a read that reaches the old leader, and
 * returns the time that this took.
 */
export function* awaitFailover(
  { world, nodes, word, reactions, unvisited }: NemesisContext,
  { planned, kind }: BegunFault,
  record: { readonly applied?: number; evidence: string; newLeader?: number },
  led: Led | undefined,
): Task<number> {
  const { withinMs, leaderlessMs } = required(planned.failover, 'the failover of the fault');
  if (led === undefined) {
    yield* sleep(world, leaderlessMs);
    return 0;
  }
  const candidates = nodes.filter((node) => !led.leaders.includes(node));
  const leader = yield* reactions.newLeader(candidates, led.groups, withinMs);
  const seconds = (world.nowNs() - required(record.applied, 'the time of the injection')) / 1e9;
  const who = leader === undefined ? `no other ${word}` : `${word} ${leader}`;
  record.evidence += `; ${who} led after ${seconds.toFixed(1)} s`;
  if (leader === undefined) return 0;

  record.newLeader = leader;
  let waitedMs = 0;
  while (leavesAlive(kind) && unvisited.has(planned) && waitedMs < VISIT_WITHIN_MS) {
    yield* sleep(world, POLL_MS);
    waitedMs += POLL_MS;
  }
  return waitedMs;
}

/** The last waits before a heal: for the other nodes to respond after a failover, and for an open call. */
export function* awaitEnd(context: NemesisContext, planned: PlanFault): Task {
  const { plan, world, clock, reactions } = context;
  // A length that the user has set is not extended.
  const progress = (plan.phases ?? planned.failover) === undefined ? undefined : context.progress;
  if (progress?.isPendingAfterFailover !== true && planned.endsInCall !== true) return;

  function* awaitClients(): Task {
    const startNs = world.nowNs();
    while (progress?.isPendingAfterFailover && world.nowNs() < startNs + progress.waitMs * 1e6)
      yield* sleep(world, POLL_MS);
    if (planned.endsInCall === true) yield* reactions.openCall();
  }
  yield* clock.stopDuring(`the clients under ${planned.kind}`, awaitClients());
}
