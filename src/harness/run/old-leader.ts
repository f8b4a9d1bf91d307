/**
 * Sends requests to a leader that is paused or cut off, once another node leads. Only a request that begins after the successor's
 * write can show a stale read, and the node's own clients hang in earlier ones.
 */
import { required } from '../../base/assert.ts';
import { Signal, type Task } from '../../base/task.ts';
import { isReading, operationsOf } from '../interfaces/workload.ts';
import type { Isolation, Nemesis } from '../nemesis/nemesis.ts';
import type { PlanOperation } from '../plan/plan.ts';
import { ClientRunner, type RunContext } from './client-runner.ts';
import type { LastLed } from './leader-watch.ts';

const EVERY_MS = 200;
/** So many fresh clients may wait at once, when the successor has written. */
const VISITORS_MAX = 8;
/** More would slow each other down, if each is a process. */
const CONNECTING_MAX = 3;
/** A node counts as the old leader if it claimed to lead so shortly before its fault. */
const LED_WITHIN_NS = 1e9;
/** In a workload without reads, a hanging client is replaced after so long. */
const HANG_NS = 1e9;

interface Cluster {
  readonly clientNodes: readonly number[];
  readonly runners: readonly ClientRunner[];
  /** When each node last claimed to lead. Undefined in a system without roles. */
  readonly ledNs: LastLed | undefined;
  spawn(task: Task): void;
}

/** It ends with the world's timers. */
export function* visitOldLeaders(
  run: RunContext,
  nemesis: Nemesis,
  { clientNodes, runners, ledNs, spawn }: Cluster,
): Task<never> {
  const { plan, world, recorder } = run;
  // A read can be repeated. Any other operation may have a value that must stay unique.
  const reads: PlanOperation[] = [];
  for (const client of plan.clients) {
    for (const op of operationsOf(plan, client, run.workload, run.idOffset))
      if (isReading(run.workload, op.f)) reads.push(op);
  }
  const firstId = 1 + Math.max(...plan.clients.map(({ id }) => id));
  const freeIds = Array.from({ length: VISITORS_MAX }, (_, index) => firstId + index);
  /** Each has the function that reports its arrival. */
  const visitors = new Map<ClientRunner, () => unknown>();
  if (reads.length > 0) nemesis.ends.expectVisits();
  let count = 0;
  const note = (node: number): void => {
    recorder.add({ process: 'nemesis', type: 'info', f: 'old-leader', value: { node } });
  };
  function* visit(node: number, { fault, nodes, sinceNs }: Isolation): Task {
    const written = recorder.entries.findLast(
      (one) =>
        one.type === 'ok' && !isReading(run.workload, one.f) && !nodes.includes(one.node ?? 0),
    );
    const isAfterWrite = (written?.time ?? 0) > sinceNs;
    const connecting = [...visitors.keys()].filter((one) => !one.isConnected).length;
    if (visitors.size >= (isAfterWrite ? VISITORS_MAX : 1) || connecting >= CONNECTING_MAX) return;
    const id = required(freeIds.shift(), 'an id for a visitor');
    const alike = reads.filter(({ key }) => key === written?.key);
    const op = (alike[++count % alike.length] ?? reads[count % reads.length]) as PlanOperation;
    const runner = new ClientRunner(run, {
      id,
      servers: [node],
      startNs: 0,
      firstProcess: recorder.newProcess(),
    });
    const arrive = (): unknown => isAfterWrite && nemesis.ends.visited(fault);
    visitors.set(runner, arrive);
    note(node);
    yield* runner.runOne({ ...op, id: `${op.id}+${count}` });
    yield* runner.close(EVERY_MS);
    arrive();
    visitors.delete(runner);
    freeIds.unshift(id);
  }
  for (;;) {
    const nextLook = new Signal();
    world.schedule(EVERY_MS, () => nextLook.fire());
    for (const [runner, arrive] of visitors) if (runner.isConnected) arrive();
    for (const isolation of nemesis.isolations) {
      const { fault, nodes, sinceNs } = isolation;
      const withSuccessor = [...(ledNs?.values() ?? [])].filter((group) =>
        [...group].some(([node, ns]) => ns > sinceNs && !nodes.includes(node)),
      );
      const hasLed = (node: number): boolean =>
        ledNs === undefined
          ? fault.end.on === 'failover'
          : withSuccessor.some((group) => (group.get(node) ?? -Infinity) > sinceNs - LED_WITHIN_NS);
      for (const node of nodes.filter((one) => clientNodes.includes(one) && hasLed(one))) {
        if (reads.length > 0) spawn(visit(node, isolation));
        else
          for (const runner of runners)
            if (runner.giveUp(node, world.nowNs() - HANG_NS)) note(node);
      }
    }
    yield* nextLook.wait();
  }
}
