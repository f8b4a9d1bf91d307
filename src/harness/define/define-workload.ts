/**
 * Describes a workload by async functions of a client library. Its operations are data, so that a run can be repeated and made
 * smaller.
 */

import { type Prng, prngStream } from '../../base/prng.ts';
import { messageOf } from '../../base/thrown.ts';
import type { Composed } from '../../checker/compose.ts';
import { plainValue } from '../../checker/history/plain-value.ts';
import type { Operation } from '../../checker/history.ts';
import { checkModel } from '../../checker/linearizability/check-model.ts';
import type { Model } from '../../checker/models/model.ts';
import { field } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { ClientCall, Program } from '../../program/program.ts';
import { factsOf } from '../facts/facts.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { nodesTaking } from '../interfaces/node-kinds.ts';
import { reportsRoles } from '../interfaces/roles.ts';
import type { ScriptStep } from '../interfaces/script-step.ts';
import {
  type FinalPhase,
  isReading,
  type OperationResult,
  type Workload,
  type WorkloadChecker,
  type WorkloadGoal,
} from '../interfaces/workload.ts';
import { mustSucceed } from '../interfaces/workload-goals.ts';
import { missedSuccessGoal } from '../judge/answers.ts';
import { assertionsOfChecks } from '../judge/assertions.ts';
import { judgeDespiteStall } from '../judge/stalls.ts';
import { mistakesIn } from '../judge/workload-mistakes.ts';
import { missedWritesGoal } from '../judge/writes-between-faults.ts';
import { MIN_SERVING_LIMIT_MS } from '../nemesis/long-faults.ts';
import type { Assertion } from '../output/assertion-line.ts';
import { plannedKinds } from '../plan/operations.ts';
import type { PlanOperation } from '../plan/plan.ts';
import { checkArgument, type Rule, whole } from '../support/arguments.ts';
import { HarnessError } from '../support/harness-error.ts';
import { type AtomicDefinition, atomicCheckers } from './atomic.ts';
import type { CheckedScript } from './checked-names.ts';
import type { CommandClient } from './command-client.ts';
import type { OutputCheck } from './conforms-to.ts';
import {
  checkedDraft,
  type Draft,
  type DrawnClient,
  drawOne,
  drawOperations,
  type OperationSource,
  planClients,
} from './drawn-operations.ts';
import { withPlace } from './failing-prefix.ts';
import { isFailedAssertion, runCheck } from './function-check.ts';
import { judgeWithGarbled } from './garbled-answers.ts';
import type { HttpClient, NodeHttpClient } from './http-client.ts';
import { type EntityUse, type HttpWorkloadDefinition, withoutRequests } from './http-requests.ts';
import { type InvariantDefinition, invariantCheckers, NO_INVARIANT } from './invariants.ts';
import { type DefinedSystem, type OpaqueWorkload, systemIn } from './opaque.ts';
import { forbidBroken, thrownAssertion, withAssertions } from './own-assertions.ts';
import { watchCalls } from './partly-done.ts';
import {
  checkMilliseconds,
  refuseUnknownMembers,
  requireMembers,
  withCheckedChance,
} from './required-members.ts';
import { judgeBothWays, staysVoid } from './void-answers.ts';

/** A function that checks the operations of a run, such as `checkSetFull`. */
export type CheckOperations = (
  operations: readonly Operation[],
) => CheckResult | readonly CheckResult[];

type Check =
  | Model
  | CheckOperations
  | OutputCheck
  | ((operations: readonly Operation[]) => Composed)
  | ((operations: readonly Operation[]) => void);

type Operations<Client, Drawn extends Draft> = {
  readonly [F in Drawn['f']]: (
    client: Client,
    operation: Extract<Drawn, { readonly f: F }>,
  ) => unknown;
};

type CallOf<Client extends CommandClient> = Parameters<Client['invoke']>[0];

/** The second argument of `defineWorkload`. */
export interface WorkloadDefinition<
  Client,
  Drawn extends Draft,
  Final extends Draft,
  Named extends string = string,
> {
  /** The name of the workload in reports and for `--workload`. */
  readonly name: string;
  /** Prepares the data before the first operation. If it fails, it runs again on the next node, so it must be repeatable. */
  setup?(client: Client): unknown;
  /**
   * Generates a client's next operation. It must depend only on its arguments, so that a seed always gives the same operations. `id` is
   * unique within the run, so you can use it as a value to tell writes apart.
   */
  draw(random: Prng, id: number, client: DrawnClient): Drawn;
  /**
   * The average pause between two operations of a client, in milliseconds. With 0, a client sustains up to 1,000 operations per second, and
   * exceeds that rate only in the first seconds of the run. Default: 20.
   */
  readonly pauseMs?: number;
  /** Operations that run on each node in turn after all faults have ended, such as `[{ f: 'read' }]`. */
  readonly final?: readonly Final[];
  /**
   * How long to wait for a missing write at the end of the run, in milliseconds without progress. After that, the write counts as lost. If
   * all final operations are reads, Umpire retries them until the nodes agree and `check` accepts the results. If they are not, and you set
   * this option, Umpire waits for the whole time before it runs them. Default: as for `settleMs`. If `check` has
   * only models, the default is 0, because a model allows no lag.
   */
  readonly catchUpMs?: number;
  /**
   * Use this instead of `catchUpMs` if the nodes need not agree. Umpire retries the final reads until `check` accepts the results, or until
   * the system has made no progress for this many milliseconds. It also applies to `invariants`. A simulation lets this whole
   * time pass, and then checks the data again. Default: up to 16 minutes in a simulation, and otherwise 60,000, or `progressMs` if that is longer.
   */
  readonly settleMs?: number;
  /**
   * How long Umpire waits for one operation, including a final operation, in milliseconds. An operation that times out is recorded as "may
   * have happened". Default: 5,000.
   */
  readonly timeoutMs?: number;
  /**
   * How long a node may be unresponsive while no fault is active, in milliseconds. The limit also applies to each kind of operation that
   * the node has served before, and to each single call. `never` turns off the progress checks. Default: 60,000, or more if `timeoutMs`,
   * `callLimitMs` or `failoverMs` is long.
   */
  readonly progressMs?: number | 'never';
  /**
   * How long the other nodes may be unresponsive after `role` shows a new leader, while the old leader is still paused or cut off, in
   * milliseconds. Use `never` if the system may wait for the old leader. Default: `progressMs` if more than two nodes get faults, otherwise
   * `never`.
   */
  readonly failoverProgressMs?: number | 'never';
  /**
   * The timeout that your own code promises for each call, in milliseconds: the call returns or throws within this time, whatever happens
   * to its connections. Setting it adds a fault to the default run, in which connections stop responding forever. Because pauses and busy
   * hosts delay calls, Umpire reports a hanging call only after `progressMs`.
   */
  readonly callLimitMs?: number;
  /** The names of operations that are allowed to wait forever, such as waiting for a message that may be lost. Default: none. */
  readonly mayHang?: readonly string[];
  /** Messages of `sometimes` and `reachable` assertions that some run must reach. Otherwise the verdict is `not-exercised`. */
  readonly mustReach?: readonly string[];
  /**
   * The percentage of operations that must succeed while no fault is active. Below it, the verdict is `not-exercised`. Lower it if the
   * system rejects nearly all operations by design, as a contended lock does. Default: 5.
   */
  readonly minSuccessPercent?: number;
  /** How many operations a client starts at once in a burst, up to 100. The operations must be independent of each other. Default: 1. */
  readonly pipeline?: number;
  /**
   * The functions that perform the operations, by name. The return value is recorded as the operation's result. If a write returns
   * `undefined`, the result is the value that `draw` generated. An operation that may be a read then has no result. If a function throws,
   * the system's `isRefusal` decides whether the operation may have taken effect.
   */
  readonly operations: Operations<Client, Drawn | Final>;
  /**
   * The names of all operations that change nothing. Umpire may repeat these operations, and times its faults to hit the other operations.
   * Default: GET and HEAD requests, and the operations `read` and `get`.
   */
  readonly reads?: readonly string[];
  /** A fixed sequence of faults to inject instead of random faults. `--nemesis` overrides it. */
  readonly script?: readonly ScriptStep<Named>[];
  /**
   * How the results are checked: a model that the operations on each key must follow, a function that checks or asserts on all operations,
   * `conformsTo`, or a list of these.
   */
  readonly check?: Check | readonly Check[];
  /**
   * Queries that check the data of the services, each under a name that states the rule. A workload needs `check`, `invariants` or `atomic`.
   */
  readonly invariants?: Readonly<Record<string, InvariantDefinition>>;
  /**
   * Checks without any query that two overlapping operations change the database as they would one after the other, and that an operation
   * with a fault happens completely or not at all. To accept a finding, write `{ accept: ['its name'] }`. Default: false.
   */
  readonly atomic?: AtomicDefinition;
}

const members = {
  name: true,
  setup: true,
  draw: true,
  pauseMs: true,
  final: true,
  catchUpMs: true,
  settleMs: true,
  timeoutMs: true,
  progressMs: true,
  failoverProgressMs: true,
  callLimitMs: true,
  mayHang: true,
  mustReach: true,
  minSuccessPercent: true,
  pipeline: true,
  operations: true,
  reads: true,
  check: true,
  invariants: true,
  atomic: true,
  script: true,
} as const;

const textsRule = (what: string): Rule => [
  `a list of ${what}`,
  (value) => Array.isArray(value) && value.every((one) => typeof one === 'string'),
];
const PLAIN_OPERATIONS = {
  referencesOf: () => [],
  createdBy: () => undefined,
  isIdempotent: () => false,
  hasLogin: false,
};
const DEFAULT_TIMEOUT_MS = 5000;
const DEFAULT_QUIET_MS = 2000;
const DEFAULT_PAUSE_MS = 20;
const DEFAULT_SUCCESS_PERCENT = 5;
const HTTP_FIRST_CALLS = { withinMs: 5000, mustSucceed: true, calmMs: 3000 };
/** A system with a client library may need a while to warm up, and may refuse an operation until a fault has happened. */
const FIRST_CALLS = { withinMs: 15_000, mustSucceed: false, calmMs: 0 };

/**
 * Describes a workload: how its operations are generated, how a client performs them, and how the results are checked.
 *
 * @example
 * ```ts
 * import { registerModel } from 'umpire/checker';
 * import { type DefinedSystem, defineWorkload } from 'umpire/harness';
 * declare const system: DefinedSystem<{ get(): Promise<number>; set(n: number): Promise<void> }>;
 * export const workload = defineWorkload(system, {
 *   name: 'register',
 *   draw: (random, id) => (random.chance(500) ? { f: 'read' } : { f: 'write', value: id }),
 *   operations: { read: (client) => client.get(), write: (client, { value }) => client.set(value) },
 *   check: registerModel(),
 * });
 * ```
 */
export function defineWorkload<
  Client,
  const Drawn extends Draft,
  const Final extends Draft = never,
  Fault extends string = string,
  Named extends string = string,
>(
  system: DefinedSystem<Client, Fault>,
  definition: WorkloadDefinition<Client, Drawn, Final, Named> & CheckedScript<Named, Fault>,
): OpaqueWorkload;
/** Describes a workload for a system without `open`. Operations can be HTTP `requests`, and `draw` is optional. */
export function defineWorkload<
  const Drawn extends Draft = { readonly f: string; readonly value: number },
  Fault extends string = string,
  Named extends string = string,
>(
  system: DefinedSystem<HttpClient, Fault>,
  definition: Partial<WorkloadDefinition<HttpClient, Drawn, Draft, Named>> &
    HttpWorkloadDefinition<NonNullable<NoInfer<Drawn>['value']>> & {
      readonly name: string;
    } & CheckedScript<Named, Fault>,
): OpaqueWorkload;
/** Describes a workload for a system with `client` or `module`. Without `operations`, the program receives each operation as generated. */
export function defineWorkload<
  Client extends CommandClient,
  const Drawn extends CallOf<Client>,
  Fault extends string = string,
  Named extends string = string,
>(
  system: DefinedSystem<Client, Fault>,
  definition: Omit<WorkloadDefinition<Client, Drawn, CallOf<Client>, Named>, 'operations'> &
    CheckedScript<Named, Fault>,
): OpaqueWorkload;
export function defineWorkload<Client, Drawn extends Draft, Final extends Draft>(
  defined: DefinedSystem<Client>,
  given: object,
): Workload {
  checkArgument('the first argument of defineWorkload', defined, [
    'a system of defineSystem',
    (value) => field(value, 'observers') !== undefined,
  ]);
  const system = systemIn(defined);
  const { plain, http } = withoutRequests(system, given);
  const definition = plain as WorkloadDefinition<Client, Drawn, Final>;
  const forwards = system.client.kind === 'command' || system.nodes.kind === 'module';
  const { name, setup, check, final = [], pauseMs = DEFAULT_PAUSE_MS } = definition;
  requireMembers(`the workload ${name}`, definition, [
    'name',
    'draw',
    ...(forwards ? [] : ['operations' as const]),
    ...(definition.invariants !== undefined || definition.atomic ? [] : ['check' as const]),
  ]);
  refuseUnknownMembers(`the workload ${name}`, definition, members);
  const { timeoutMs, catchUpMs, settleMs, progressMs, mayHang, mustReach, pipeline } = definition;
  checkMilliseconds(`the workload ${name}`, 'progressMs', progressMs, 1, 'never');
  const { failoverProgressMs, callLimitMs } = definition;
  checkMilliseconds(`the workload ${name}`, 'failoverProgressMs', failoverProgressMs, 1, 'never');
  if (typeof failoverProgressMs === 'number' && !reportsRoles(system)) {
    throw new HarnessError(
      'definition-invalid',
      `the workload ${name} has \`failoverProgressMs\`, but nothing shows a failover of its system`,
      'Give the system `role`, or leave it out.',
    );
  }
  checkMilliseconds(`the workload ${name}`, 'callLimitMs', callLimitMs, 1);
  if (
    progressMs === 'never' &&
    (callLimitMs !== undefined || typeof failoverProgressMs === 'number')
  ) {
    throw new HarnessError(
      'definition-invalid',
      `progressMs: 'never' of the workload ${name} turns off the checks of \`callLimitMs\` and \`failoverProgressMs\``,
      'Leave one of them out.',
    );
  }
  if (pipeline !== undefined)
    checkArgument(`pipeline of the workload ${name}`, pipeline, whole(1, 100));
  checkArgument(`pauseMs of the workload ${name}`, pauseMs, [
    'a number from 0',
    () => pauseMs >= 0,
  ]);
  const { minSuccessPercent = DEFAULT_SUCCESS_PERCENT } = definition;
  checkArgument(`minSuccessPercent of the workload ${name}`, minSuccessPercent, [
    'a number from 0 to 100',
    (value) => typeof value === 'number' && value >= 0 && value <= 100,
  ]);
  checkArgument(`mayHang of the workload ${name}`, mayHang ?? [], textsRule('names of operations'));
  checkArgument(`mustReach of the workload ${name}`, mustReach ?? [], textsRule('messages'));
  const mustEnd = (f: string): boolean =>
    system.client.kind === 'library' &&
    system.client.close === undefined &&
    mayHang?.includes(f) !== true;
  checkMilliseconds(`the workload ${name}`, 'timeoutMs', timeoutMs, 1);
  checkMilliseconds(`the workload ${name}`, 'catchUpMs', catchUpMs, 0);
  checkMilliseconds(`the workload ${name}`, 'settleMs', settleMs, 0);
  const { reads, invariants } = definition;
  checkArgument(`reads of the workload ${name}`, reads ?? [], textsRule('names of operations'));
  const isDeclaredRead = (f: string): boolean => (reads ?? http?.reads ?? []).includes(f);
  const isRead = (f: string): boolean =>
    isDeclaredRead(f) || (reads === undefined && isReading(undefined, f));
  const readsOnly = final.every(({ f }) => isDeclaredRead(f) || (f === 'read' && isRead(f)));
  const waitsForSomething = final.length > 0 || invariants !== undefined;
  if (settleMs !== undefined && (!readsOnly || !waitsForSomething || catchUpMs !== undefined)) {
    throw new HarnessError(
      'definition-invalid',
      `\`settleMs\` of the workload ${name} needs final operations that only read, and no \`catchUpMs\``,
      "Write final: [{ f: 'read' }], with a read that changes nothing.",
    );
  }
  if (catchUpMs && !waitsForSomething) {
    throw new HarnessError(
      'definition-invalid',
      `\`catchUpMs\` of the workload ${name} has no effect without \`final\``,
      "Add final: [{ f: 'read' }], or leave `catchUpMs` out.",
    );
  }
  const isDeclaredWrite = (f: string): boolean =>
    !isRead(f) && (reads !== undefined || http?.isRequest(f) === true);
  const mayBeRead = (f: string): boolean =>
    isDeclaredRead(f) || (!isDeclaredWrite(f) && staysVoid(f));
  const checks = check === undefined ? [] : checksOf(name, check);
  const patienceMs = Math.max(MIN_SERVING_LIMIT_MS, progressMs === 'never' ? 0 : (progressMs ?? 0));
  const ofInvariants = invariantCheckers(invariants ?? {}, {
    workload: name,
    withinMs: settleMs ?? catchUpMs ?? patienceMs,
    isRead,
  });
  const ofData = [...ofInvariants, ...atomicCheckers(name, definition.atomic ?? false)];
  const allowsLag = checks.some((one) => typeof one === 'function');
  const mayWorkLate = ofInvariants.length > 0 || (allowsLag && final.length > 0);
  const finals = final.map((draft, index) => ({
    id: `final-${index + 1}`,
    ...checkedDraft(`a final operation of the workload ${name}`, draft),
  }));
  const operations = (definition.operations ?? {}) as unknown as Readonly<
    Record<string, (client: Client, operation: Draft, use?: EntityUse) => unknown>
  >;
  const source: OperationSource = {
    name,
    pauseMs,
    draw: (random, id, client) => definition.draw(random, id, client),
    clientNodes: (nodes) => nodesTaking('clients', system, nodes),
  };
  const goals: WorkloadGoal[] = [
    mustSucceed(...Object.keys(operations)),
    {
      kind: 'derived',
      goalsIn: (evidence) => missedSuccessGoal(workload, minSuccessPercent, evidence),
    },
  ];
  goals.push({
    kind: 'derived',
    goalsIn: (evidence) => missedWritesGoal(workload, minSuccessPercent, evidence),
  });
  if (forwards) goals.push({ kind: 'planned-success' });
  for (const one of checks.filter(isOutputCheck))
    goals.push({ kind: 'derived', goalsIn: (evidence) => one.goals(evidence) });
  for (const message of mustReach ?? []) goals.push({ kind: 'assertion', message });
  const { errorOf } = system.client;
  const ofRequests = { timeoutMs: timeoutMs ?? DEFAULT_TIMEOUT_MS, errorOf };
  const workload: Workload = {
    name,
    title: `${system.name}: ${name}`,
    system,
    plan(params) {
      const clients = planClients(source, params);
      if (forwards) return { clients, workloadParams: {} };
      for (const f of plannedKinds({ clients })) checkName(name, f, operations, 'draw');
      for (const { f } of final) checkName(name, f, operations, 'final');
      for (const f of mayHang ?? []) checkName(name, f, operations, 'mayHang');
      for (const f of reads ?? []) checkName(name, f, operations, 'reads');
      for (const { of = [] } of Object.values(invariants ?? {}))
        for (const f of [of].flat()) checkName(name, f, operations, 'an invariant');
      return { clients, workloadParams: {} };
    },
    clients: {
      isRead,
      requests: {
        ...(http?.source ?? PLAIN_OPERATIONS),
        draw: (prng, id, client) => drawOne(source, withCheckedChance(prng), id, client),
        mayHang: (f) => mayHang?.includes(f) === true,
      },
      generate: ({ seed, cluster: { nodes } }, id, generated, idOffset) => {
        const setting = { nodes, prng: (label: string) => prngStream(seed, label) };
        return drawOperations(source, id, generated, setting, idOffset);
      },
    },
    script: definition.script,
    ...(setup !== undefined && {
      *setup(): Program<void> {
        yield withClient((client: Client) => setup.call(definition, client));
      },
    }),
    *operation({ f, key, value: drawn }, context): Program<OperationResult> {
      const run = operations[f] ?? (forwards ? forward : undefined);
      if (run === undefined) throw unknownOperation(name, f, operations, 'the plan');
      const draft: Draft = {
        f,
        ...(key === undefined ? {} : { key }),
        ...(drawn === undefined ? {} : { value: drawn }),
      };
      const use: EntityUse = { entities: context?.entities };
      const value = yield withClient(async (opened: Client) => {
        const end = mustEnd(f) ? context?.beginCall?.() : undefined;
        const call = (client: unknown = opened): unknown =>
          http?.isRequest(f)
            ? run(client as Client, draft, use)
            : run.call(operations, client as Client, draft);
        try {
          if (http !== undefined)
            return await http.perform(opened as NodeHttpClient, context, ofRequests, call);
          return await (forwards && run !== forward
            ? watchCalls(opened as CommandClient, { errorOf, isRead }, call)
            : call());
        } catch (error) {
          if (isFailedAssertion(error)) context?.assertionFailed?.(thrownAssertion(error));
          throw error;
        } finally {
          end?.();
        }
      });
      const success = { type: 'ok', ...(use.created && { created: use.created }) } as const;
      if (value !== undefined) return { ...success, value: storable(f, value) };
      const isVoid = (drawn ?? null) !== null && mayBeRead(f);
      return isVoid ? { ...success, isVoid } : success;
    },
    limits: {
      timeoutMs,
      pipeline,
      idleMs: mayWorkLate ? (settleMs ?? catchUpMs ?? 'default') : undefined,
      firstCalls: http === undefined ? FIRST_CALLS : HTTP_FIRST_CALLS,
      progress:
        progressMs === 'never'
          ? undefined
          : { withinMs: progressMs, failoverMs: failoverProgressMs, callMs: callLimitMs },
    },
    final:
      settleMs === undefined
        ? finalPhaseOf(finals, readsOnly, catchUpMs ?? (allowsLag ? undefined : 0), patienceMs)
        : { kind: 'until-accepted', operations: () => finals, withinMs: settleMs },
    checkers: [
      ...checks.map(
        (one): WorkloadChecker => ({
          ...checkerOf(one),
          toleratesStalls: true,
          mistakesIn: (history) => mistakesIn(history, one, mayBeRead),
        }),
      ),
      ...(checks.length + ofData.length === 0 ? [NO_INVARIANT] : ofData),
    ],
    goals,
  };
  return workload;
}

const forward = (client: unknown, draft: Draft): Promise<unknown> =>
  (client as CommandClient).invoke(draft);

/** Calls a client library in a program: its connection is passed to `use`. */
export function* callLibrary<Client, Result>(
  use: (client: Client) => Result | Promise<Result>,
): Program<Result> {
  return (yield withClient(use)) as Result;
}

function withClient<Client>(use: (client: Client) => unknown): ClientCall {
  return { call: 'external', target: 'client', value: use };
}

/** Only reads can be tried without a record: another operation, such as `drain`, may change the data. */
function finalPhaseOf(
  finals: readonly PlanOperation[],
  readsOnly: boolean,
  ms: number | undefined,
  patienceMs: number,
): FinalPhase {
  const operations = (): readonly PlanOperation[] => finals;
  if (readsOnly) return { kind: 'until-agreed', operations, withinMs: ms ?? patienceMs };
  return ms === undefined
    ? { kind: 'repeated', operations, quietMs: DEFAULT_QUIET_MS, withinMs: patienceMs }
    : { kind: 'some-node', operations, quietMs: ms };
}

function isOutputCheck(check: Check): check is OutputCheck {
  return typeof (check as Partial<OutputCheck> | undefined)?.goals === 'function';
}

/** Only a function that is named like those of `umpire/checker` is tried. */
function makesModel(check: Check): boolean {
  if (typeof check !== 'function' || !check.name.endsWith('Model')) return false;
  try {
    return typeof (check as unknown as () => Model)().step === 'function';
  } catch {
    return false;
  }
}

function checksOf(name: string, check: Check | readonly Check[]): readonly Check[] {
  const checks: readonly Check[] = [check].flat();
  const isCheck = (one: Check): boolean =>
    typeof one === 'function' || isOutputCheck(one) || typeof one?.step === 'function';
  const uncalled = checks.find(makesModel);
  if (uncalled !== undefined)
    throw new HarnessError(
      'definition-invalid',
      `\`check\` of the workload ${name} has a function that makes a model`,
      `Call it: ${uncalled.name}().`,
    );
  if (checks.length > 0 && checks.every(isCheck)) return checks;
  throw new HarnessError(
    'definition-invalid',
    `\`check\` of the workload ${name} must be a model, a function, or a list of one or more of them`,
    'Write, for example, check: [checkSetFull, checkStats].',
  );
}

function checkerOf(check: Check): WorkloadChecker {
  if (isOutputCheck(check))
    return {
      ...check,
      readsOutput: true,
      check: (evidence) => inModel(evidence, () => check.check(evidence)),
    };
  if (typeof check === 'function') {
    const name = check.name === '' || check.name === 'check' ? 'operations' : check.name;
    return {
      name,
      promise: `the function \`${name === 'operations' ? 'check' : name}\` of the workload accepts the operations`,
      check(evidence) {
        const judge = (some: readonly Operation[]): readonly CheckResult[] =>
          withPlace(runCheck(name, check, some, assertionsOfChecks(evidence)), some, (prefix) =>
            runCheck(name, check, prefix),
          );
        return judgeDespiteStall(evidence.maxLagMs ?? 0, factsOf(evidence).timeless, (all) =>
          judgeBothWays(name, all, (operations) => judgeWithGarbled(name, judge, operations)),
        );
      },
    };
  }
  const model = check;
  return {
    name: 'linearizability',
    promise: `the operations have one order in which they behave like one ${model.name}`,
    check: (evidence) =>
      judgeBothWays('linearizability', factsOf(evidence).timeless, (operations) =>
        judgeWithGarbled(
          'linearizability',
          (some) => inModel(evidence, () => [checkModel(some, model)]),
          operations,
        ),
      ),
  };
}

/** A search also tries steps in orders that did not happen, so a broken assertion in a model is no violation. */
function inModel<T>(evidence: Evidence, search: () => T): T {
  const found: Assertion[] = [];
  const result = withAssertions(found, search);
  forbidBroken(
    found,
    '. A model is also tried with orders that did not happen: let it reject the step, or assert in a function of `check`',
  );
  assertionsOfChecks(evidence).push(...found);
  return result;
}

function checkName(
  name: string,
  f: string,
  operations: Readonly<Record<string, unknown>>,
  source: string,
): void {
  if (!Object.hasOwn(operations, f)) throw unknownOperation(name, f, operations, source);
}

function unknownOperation(
  name: string,
  f: string,
  operations: Readonly<Record<string, unknown>>,
  source: string,
): HarnessError {
  return new HarnessError(
    'unknown-operation',
    `${source} of the workload ${name} names the operation ${JSON.stringify(f)}, which does not exist`,
    'Add it to `operations`, or correct its name.',
    `There are: ${Object.keys(operations).join(', ')}.`,
  );
}

/**
 * The answer as the history stores it, so that the stored run is judged in the same way. Throws a TypeError, which is
 * reported as a mistake in the workload, if the answer has a part that a history cannot hold.
 */
function storable(f: string, answer: unknown): unknown {
  try {
    return plainValue(answer);
  } catch (cause) {
    throw new TypeError(`${f} returned what cannot be stored: ${messageOf(cause)}`, { cause });
  }
}
