/**
 * Runs several workloads on one cluster at the same time. Each has its own clients, and its checkers see only its own
 * operations. The ids of operations, the parameters and the names of checkers begin with the name of their workload.
 */
import type { Checker } from '../../checker/checker.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { onEveryNode, type Workload } from '../interfaces/workload.ts';
import { mustSucceed, requiredKinds } from '../interfaces/workload-goals.ts';
import type { Plan, PlanOperation } from '../plan/plan.ts';

type Params = Plan['workloadParams'];

const within = (part: Workload, name: string): string => `${part.name}.${name}`;

/** Returns the name of a checker without the workload in front of it. */
export const plainName = (name: string): string => name.slice(name.indexOf('.') + 1);

/** The parts must have one system, and use different keys. Each gets as many clients as the plan asks for. */
export function combineWorkloads(
  about: Pick<Workload, 'name' | 'title'>,
  parts: readonly [Workload, ...Workload[]],
): Workload {
  // The final reads are done by clients of the harness, so the id of the operation decides first.
  const ownerOf = (id: string, client: number): Workload =>
    parts.find((part) => id.startsWith(within(part, ''))) ??
    (parts[client % parts.length] as Workload);
  const partOf = ({ op = '', client = 0 }: HistoryEntry): string => ownerOf(op, client).name;
  return {
    ...about,
    system: parts[0].system,
    plan(params) {
      const drawn = parts.map((part, index) => {
        const own = part.plan({ ...params, prng: (label) => params.prng(within(part, label)) });
        return {
          clients: own.clients.map(({ id, ops, ...client }) =>
            Object.assign(client, { id: id * parts.length + index, ops: named(part, ops) }),
          ),
          entries: Object.entries(own.workloadParams).map(
            ([name, value]) => [within(part, name), value] as const,
          ),
        };
      });
      return {
        clients: drawn.flatMap(({ clients }) => clients).sort((a, b) => a.id - b.id),
        workloadParams: Object.fromEntries(drawn.flatMap(({ entries }) => entries)),
      };
    },
    *setup(params) {
      for (const part of parts) yield* part.setup?.(paramsOf(part, params)) ?? [];
    },
    operation(op, context) {
      const client = Math.floor(context.client / parts.length);
      return ownerOf(op.id, context.client).operation(op, { ...context, client });
    },
    clients: {
      services: () => new Map(parts.flatMap((part) => [...(part.clients?.services?.() ?? [])])),
      meaningOf: (error) => parts.map((part) => part.clients?.meaningOf?.(error)).find(Boolean),
      partOf,
    },
    final: onEveryNode((params) =>
      parts.flatMap((part) => named(part, part.final.operations(paramsOf(part, params)))),
    ),
    checkers: parts.flatMap((part) => checkersWithin(part, partOf)),
    goals: [mustSucceed(...new Set(parts.flatMap((part) => requiredKinds(part))))],
  };
}

function named(part: Workload, ops: readonly PlanOperation[]): PlanOperation[] {
  return ops.map((op) => ({ ...op, id: within(part, op.id) }));
}

function paramsOf(part: Workload, params: Params): Params {
  const own = Object.entries(params).filter(([name]) => name.startsWith(within(part, '')));
  return Object.fromEntries(own.map(([name, value]) => [plainName(name), value]));
}

function checkersWithin(
  part: Workload,
  partOf: (entry: HistoryEntry) => string,
): Checker<Evidence>[] {
  // Entries of other parts become notes, so that a finding's indices are those of the whole history.
  const mask = (entry: HistoryEntry): HistoryEntry =>
    entry.process === 'nemesis' || partOf(entry) === part.name
      ? entry
      : { index: entry.index, time: entry.time, process: 'nemesis', type: 'info', f: 'other' };
  // Checkers that share one pass recognize the evidence by its identity.
  const views = new WeakMap<Evidence, Evidence>();
  return part.checkers.map((checker) => ({
    ...checker,
    name: within(part, checker.name),
    check(evidence) {
      const view = views.get(evidence) ?? { ...evidence, history: evidence.history.map(mask) };
      views.set(evidence, view);
      return checker
        .check(view)
        .map((result) => ({ ...result, checker: within(part, result.checker) }));
    },
  }));
}
