/** Checks a fixed script of faults, and turns it into the faults of a plan. */
import { adviceForName } from '../../base/nearest.ts';
import { prngStream } from '../../base/prng.ts';
import {
  type DrawContext,
  type FaultKind,
  type FaultParams,
  hasOptionalParam,
  hasTag,
  minNodesOf,
  type ParamRule,
} from '../interfaces/fault-kind.ts';
import type { ScriptStep, ScriptTarget } from '../interfaces/script-step.ts';
import { type FaultKinds, injects, laneOf } from '../nemesis/faults.ts';
import type { FaultTarget, Plan, PlanClient, PlanFault, PlanOperation } from '../plan/plan.ts';
import { type FaultStart, lengthOf, operationOf, type Trigger } from '../plan/plan-fault.ts';
import { HarnessError } from '../support/harness-error.ts';

/** The step that cuts all links between these groups of nodes. */
export function cutBetween(sides: readonly (readonly number[])[]): ScriptStep {
  const groups = sides.map((side) => side.join(' ')).join('|');
  return { fault: 'partition-datacenters', params: { groups, sites: sides.length, periodMs: 0 } };
}

const members: readonly string[] = [
  'fault',
  'target',
  'params',
  'afterMs',
  'atMs',
  'when',
  'withOperation',
  'forMs',
  'during',
  'awaitsService',
] satisfies (keyof ScriptStep)[];
/** The steps of `during` need a time that is known in advance. */
const exclusive: readonly (readonly [keyof ScriptStep, keyof ScriptStep])[] = [
  ['afterMs', 'atMs'],
  ['afterMs', 'when'],
  ['afterMs', 'withOperation'],
  ['during', 'when'],
  ['during', 'withOperation'],
];
const rules: readonly unknown[] = ['leader', 'follower', 'any', 'all'] satisfies ScriptTarget[];
const stopping: FaultKind['needs'] = ['kill', 'power-loss'];
const PAUSE_MS = 1000;
const LENGTH_MS = 2000;
const MAX_MS = 3_600_000;

export interface ScriptContext extends DrawContext {
  readonly seed: string;
  readonly hasRoles: boolean;
  readonly kinds: FaultKinds;
  /** The name of the process of each background node. */
  readonly background?: readonly string[];
  /** The protocol steps that the system reports. */
  readonly acts: readonly string[];
  readonly servingWithinMs: number;
}

export interface PlannedScript {
  readonly faults: readonly PlanFault[];
  /** The time limit that the script needs. */
  readonly lengthMs: number;
}

/** Throws HarnessError for a mistake, with the number of its step. */
export function planScript(script: readonly ScriptStep[], context: ScriptContext): PlannedScript {
  const { faults, endMs } = planSteps(script, '', 0, context);
  const ordered = faults.filter(({ start }) => start.on === 'script');
  for (const [index, fault] of ordered.entries()) {
    if (injects(fault.kind, 'pause')) checkPause(fault, ordered.slice(0, index), context);
  }
  return {
    faults: script.some(isTimed) ? faults.map(asTimed) : faults,
    lengthMs: endMs + PAUSE_MS,
  };
}

const isTimed = (step: ScriptStep): boolean =>
  (step.atMs ?? step.when ?? step.withOperation) !== undefined;

/** Timed faults are numbered like drawn ones, and the time of the plan goes on while they are applied and healed. */
function asTimed(planned: PlanFault, index: number): PlanFault {
  const { stopsClock: _, ...fault } = planned;
  return { ...fault, id: `f${index + 1}` };
}

/** The plan lists the generated operations of a client up to the last one that a fault waits for. `all` has all of them. */
export function withAwaitedOperations(
  client: PlanClient,
  faults: readonly PlanFault[],
  all: Iterable<PlanOperation>,
): PlanClient {
  const awaited = new Set(faults.flatMap((fault) => operationOf(fault) ?? []));
  if (client.generated === undefined || awaited.size === 0) return client;
  const ops = [...all];
  return { ...client, ops: ops.slice(0, ops.findLastIndex(({ id }) => awaited.has(id)) + 1) };
}

/** Throws HarnessError if a fault waits for an operation that no client has. */
export function checkOperations(faults: readonly PlanFault[], clients: Plan['clients']): void {
  for (const fault of faults) {
    const during = operationOf(fault);
    if (during === undefined || clients.some(({ ops }) => ops.some(({ id }) => id === during)))
      continue;
    throw mistake(
      `the step ${fault.kind} of the script`,
      `has \`withOperation\` ${JSON.stringify(during)}, but no client has this operation`,
      `Write the id of an operation, such as ${clients[0]?.ops[0]?.id ?? 'c0-0'}.`,
    );
  }
}

interface Planned {
  readonly faults: readonly PlanFault[];
  readonly endMs: number;
}

/** `parent`: the number of the step whose `during` this is, or empty. */
function planSteps(
  steps: readonly ScriptStep[],
  parent: string,
  fromMs: number,
  context: ScriptContext,
): Planned {
  if (!Array.isArray(steps) || steps.length === 0) {
    const subject = parent === '' ? 'the script' : `\`during\` of step ${parent} of the script`;
    throw mistake(
      subject,
      'is not a list of one or more steps',
      "Write, for example, [{ fault: 'kill' }].",
    );
  }
  const faults: PlanFault[] = [];
  let endMs = fromMs;
  for (const [index, step] of steps.entries()) {
    const number = parent === '' ? `${index + 1}` : `${parent}.${index + 1}`;
    const subject = `step ${number} of the script`;
    checkMembers(subject, step);
    if (isTimed(step) !== (parent === '' && isTimed(steps[0]))) {
      throw mistake(
        subject,
        isTimed(step) ? 'is timed, but belongs to a sequence' : 'is not timed, but step 1 is',
        'Give `atMs`, `when` or `withOperation` to all outer steps or to none, and to no step of `during`.',
      );
    }
    const planned = planStep(step, number, endMs, context);
    faults.push(...planned.faults);
    endMs = Math.max(endMs, planned.endMs);
  }
  return { faults, endMs };
}

function planStep(
  step: ScriptStep,
  number: string,
  fromMs: number,
  context: ScriptContext,
): Planned {
  const subject = `step ${number} of the script`;
  const kind = kindOf(subject, step.fault, context);
  if (isRole(step.target) && kind.process !== undefined) {
    throw mistake(
      subject,
      `has the target ${step.target}, but the process ${kind.process} has no roles`,
      "Write the number of one of its copies, 'any' or 'all'.",
    );
  }
  if (isRole(step.target) && !context.hasRoles) {
    throw mistake(
      subject,
      `has the target ${step.target}, but the system has no \`role\``,
      "Add `role` to defineSystem, or write the id of a node or 'any'.",
    );
  }
  const isOuter = !number.includes('.');
  const { atMs, afterMs = isOuter ? PAUSE_MS : 0 } = step;
  const at = isTimed(step) ? (atMs ?? 0) : fromMs + afterMs;
  const inner = step.during === undefined ? undefined : planSteps(step.during, number, at, context);
  const forMs = step.forMs ?? (inner === undefined ? LENGTH_MS : inner.endMs - at);
  for (const other of inner?.faults ?? []) {
    const isChild = !other.id.includes('.', number.length + 2);
    if (other.start.atMs < at + forMs)
      checkOverlap(subject, kind, context.kinds.get(other.kind) as FaultKind);
    else if (isChild)
      throw mistake(
        subject,
        `ends before step ${other.id.slice(1)} begins`,
        'Raise its `forMs`, or leave that out.',
      );
  }
  const waits = isTimed(step)
    ? step.awaitsService === true
    : isOuter && number !== '1' && step.awaitsService !== false;
  const start = startOf(subject, step, at, context);
  const fault: PlanFault = {
    id: `s${number}`,
    kind: kind.name,
    ...aim(
      subject,
      step,
      kind,
      kind.draw(prngStream(context.seed, `script/${number}`), context),
      targetCountOf(kind, context),
    ),
    start: waits ? { ...start, servingWithinMs: context.servingWithinMs } : start,
    end: { on: start.on === 'script' ? 'script' : 'time', afterMs: forMs },
    stopsClock: true,
  };
  return {
    faults: [fault, ...(inner?.faults ?? [])],
    endMs: Math.max(at + forMs, inner?.endMs ?? 0),
  };
}

/** The target of a process's fault counts its copies. That of a service's fault may be any node. */
function targetCountOf(
  { process, service }: FaultKind,
  { nodes, background = [] }: ScriptContext,
): number {
  if (process !== undefined) return background.filter((name) => name === process).length;
  return service === undefined ? nodes : nodes + background.length;
}

function startOf(
  subject: string,
  step: ScriptStep,
  atMs: number,
  context: ScriptContext,
): FaultStart {
  const { when, withOperation: operation, during } = step;
  if (!isTimed(step) || during !== undefined) return { on: 'script', atMs };
  if (when === undefined)
    return operation === undefined ? { on: 'time', atMs } : { on: 'operation', atMs, operation };
  const trigger = checkedTrigger(subject, when, context);
  return { on: 'event', atMs, when: trigger, ...(operation !== undefined && { operation }) };
}

function checkMembers(subject: string, step: ScriptStep): void {
  if (typeof step?.fault !== 'string') {
    throw mistake(subject, 'has no name in `fault`', "Write, for example, { fault: 'kill' }.");
  }
  checkNames(subject, step, members);
  checkNumber(subject, 'afterMs', step.afterMs, 0);
  checkNumber(subject, 'atMs', step.atMs, 0);
  checkNumber(subject, 'forMs', step.forMs, isTimed(step) ? 0 : 1);
  for (const [one, other] of exclusive) {
    if (step[one] === undefined || step[other] === undefined) continue;
    throw mistake(subject, `has both \`${one}\` and \`${other}\``, 'Leave one of them out.');
  }
}

function checkNames(subject: string, given: object, known: readonly string[]): void {
  for (const name of Object.keys(given)) {
    if (!known.includes(name)) throw unknown(subject, 'member', name, known);
  }
}

function checkNumber(
  subject: string,
  name: string,
  value: number | undefined,
  least: number,
  most = MAX_MS,
): void {
  const given = value ?? least;
  if (Number.isInteger(given) && given >= least && given <= most) return;
  const unit = name.endsWith('Ms') ? ' of milliseconds' : '';
  throw mistake(
    subject,
    `has \`${name}\` ${typeof given === 'number' ? given : JSON.stringify(given)}`,
    `Write a whole number${unit} from ${least} to ${most}.`,
  );
}

function checkedTrigger(
  subject: string,
  when: NonNullable<ScriptStep['when']>,
  { acts, nodes }: ScriptContext,
): Trigger {
  if (acts.length === 0) {
    throw mistake(
      subject,
      'has `when`, but the system reports no protocol steps',
      'Use `atMs` or `withOperation`.',
    );
  }
  if (typeof when?.act !== 'string') {
    throw mistake(
      subject,
      'has no name in `when.act`',
      `Write, for example, { act: '${acts[0]}' }.`,
    );
  }
  checkNames(subject, when, ['act', 'node', 'nth', 'withinMs', 'afterMs']);
  if (!acts.includes(when.act))
    throw unknown(subject, 'protocol step', when.act, [...new Set(acts)]);
  checkNumber(subject, 'when.node', when.node, 1, nodes);
  checkNumber(subject, 'when.nth', when.nth, 1);
  checkNumber(subject, 'when.withinMs', when.withinMs, 0);
  checkNumber(subject, 'when.afterMs', when.afterMs, 0);
  return { ...when, nth: when.nth ?? 1 };
}

function kindOf(subject: string, name: string, { kinds, nodes }: ScriptContext): FaultKind {
  const kind = kinds.get(name);
  if (kind === undefined || name === 'none') {
    throw unknown(
      subject,
      'fault',
      name,
      [...kinds.keys()].filter((one) => one !== 'none'),
    );
  }
  const least = minNodesOf(kind);
  if (nodes >= least) return kind;
  throw mistake(subject, `has ${name}, which needs ${least} nodes`, `Use --nodes ${least}.`);
}

/** A probe cannot measure a delay or a loss on a link that has another fault. */
function checkOverlap(subject: string, outer: FaultKind, inner: FaultKind): void {
  const isMeasured = ({ family }: FaultKind): boolean =>
    ['latency', 'links', 'connection'].includes(family);
  const isSameLane =
    laneOf(outer) === laneOf(inner) &&
    (['network', 'connection'].includes(laneOf(outer)) || outer === inner);
  if (!isSameLane || ![outer, inner].some(isMeasured)) return;
  throw mistake(
    subject,
    `has ${inner.name} during ${outer.name}, and the two cannot be verified together`,
    'Let one follow the other.',
  );
}

/** A node that is down has no process to pause. A rule chooses among the nodes that run, so it fails only if none does. */
function checkPause(
  { id, start, target }: PlanFault,
  earlier: readonly PlanFault[],
  { kinds, nodes }: ScriptContext,
): void {
  const down = new Set<number>();
  for (const other of earlier) {
    const { needs, process } = kinds.get(other.kind) as FaultKind;
    const isOver = other.start.atMs + lengthOf(other) <= start.atMs;
    if (isOver || process !== undefined || !needs.some((action) => stopping.includes(action)))
      continue;
    for (const node of certainVictims(other.target, nodes)) down.add(node);
    const isDown =
      'nodes' in target ? target.nodes.some((node) => down.has(node)) : down.size === nodes;
    if (!isDown) continue;
    throw mistake(
      `step ${id.slice(1)} of the script`,
      `pauses a node that step ${other.id.slice(1)} keeps down`,
      'Pause another node, or let one step follow the other.',
    );
  }
}

function certainVictims(target: FaultTarget, nodes: number): readonly number[] {
  if ('nodes' in target) return target.nodes;
  const isAll = target.pick === 'all' || nodes === 1;
  return isAll ? Array.from({ length: nodes }, (_, index) => index + 1) : [];
}

export const isRole = (target: ScriptStep['target']): boolean =>
  target === 'leader' || target === 'follower';

type Aim = Pick<PlanFault, 'target' | 'params'>;

function aim(subject: string, step: ScriptStep, kind: FaultKind, drawn: Aim, nodes: number): Aim {
  const given = checkedParams(subject, step.params ?? {});
  if (kind.family !== 'own' || kind.params !== undefined)
    checkBuiltInParams(subject, kind, given, drawn.params);
  const params = { ...drawn.params, ...given };
  if (hasOptionalParam(kind, 'groups')) checkGroups(subject, given.groups, nodes);
  const isDrawnAll = 'pick' in drawn.target && drawn.target.pick === 'all';
  if (step.target === undefined || (step.target === 'all' && isDrawnAll))
    return { target: drawn.target, params };
  const target: FaultTarget =
    step.when !== undefined && (step.target === 'reporter' || step.target === 'partner')
      ? { pick: step.target }
      : checkedTarget(subject, step.target, nodes);
  if (kind.family === 'client' || hasTag(kind, 'own-target')) {
    throw mistake(
      subject,
      `has a target, but ${kind.name} chooses its own`,
      'Leave it out. The faults kill and partition-one take a list of nodes.',
    );
  }
  const isAll = 'nodes' in target ? target.nodes.length === nodes : target.pick === 'all';
  if (isAll && kind.family !== 'own' && laneOf(kind) === 'network') {
    throw mistake(
      subject,
      `aims ${kind.name} at all nodes, so no link leads from them to others`,
      'Name fewer nodes.',
    );
  }
  return { target, params };
}

function checkGroups(subject: string, groups: unknown, nodes: number): void {
  if (typeof groups !== 'string') return;
  const ids = groups.split(/[ |]/).map(Number);
  const areNodes = ids.every((id) => Number.isInteger(id) && id >= 1 && id <= nodes);
  if (areNodes && groups.includes('|') && new Set(ids).size === ids.length) return;
  throw mistake(
    subject,
    `has \`groups\` ${JSON.stringify(groups)}`,
    `Write two or more groups of different nodes from 1 to ${nodes}, such as '1 2|3'.`,
  );
}

function checkBuiltInParams(
  subject: string,
  kind: FaultKind,
  given: FaultParams,
  drawn: FaultParams,
): void {
  const optional = Object.keys(kind.params ?? {}).filter((name) => hasOptionalParam(kind, name));
  const names = [...new Set([...optional, ...Object.keys(drawn)])];
  for (const [name, value] of Object.entries(given)) {
    if (!names.includes(name)) throw unknown(subject, 'parameter', name, names);
    const wanted = whatIsWanted(kind.params?.[name] ?? {}, drawn[name], value);
    if (wanted !== undefined)
      throw mistake(subject, `has \`${name}\` ${JSON.stringify(value)}`, `Write ${wanted}.`);
  }
}

/** Returns undefined if the value fits the rule. */
function whatIsWanted(rule: ParamRule, drawn: unknown, value: unknown): string | undefined {
  const { least, most = Infinity, oneOf } = rule;
  const type = typeof (drawn ?? rule.default);
  if (typeof value !== type) return `a ${type}`;
  if (oneOf !== undefined) return oneOf.includes(String(value)) ? undefined : oneOf.join(' or ');
  if (least === undefined) return undefined;
  const isWithin = Number.isInteger(value) && Number(value) >= least && Number(value) <= most;
  return isWithin ? undefined : `a whole number from ${least} to ${most}`;
}

export function checkedTarget(
  subject: string,
  target: NonNullable<ScriptStep['target']>,
  nodes: number,
): FaultTarget {
  if (typeof target === 'string' && rules.includes(target)) return { pick: target };
  const ids = [target].flat();
  const isNode = (id: unknown): id is number =>
    Number.isInteger(id) && Number(id) >= 1 && Number(id) <= nodes;
  if (ids.length > 0 && ids.every(isNode)) return { nodes: [...new Set(ids)] };
  throw mistake(
    subject,
    `has the target ${JSON.stringify(target)}`,
    `Write a node from 1 to ${nodes}, a list of them, or one of ${rules.join(', ')}.`,
  );
}

export function checkedParams(subject: string, params: FaultParams): FaultParams {
  const isScalar = (value: unknown): boolean =>
    typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  if (
    Object.prototype.toString.call(params) === '[object Object]' &&
    Object.values(params).every(isScalar)
  )
    return params;
  throw mistake(
    subject,
    'has parameters that are not an object of numbers, texts and booleans',
    'A plan can store only these.',
  );
}

function unknown(
  subject: string,
  what: string,
  name: string,
  known: readonly string[],
): HarnessError {
  return mistake(subject, `has the unknown ${what} \`${name}\``, adviceForName(name, known));
}

function mistake(subject: string, what: string, advice: string): HarnessError {
  return new HarnessError('definition-invalid', `${subject} ${what}`, advice);
}
