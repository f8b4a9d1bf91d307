/** A schedule is a behaviour of the ZAB model as data: its scope, its start and its steps. This file gives it its states. */
import { isAllowed, type ModelStep } from '../kernel/behaviour.ts';
import { showStep } from '../kernel/explain.ts';
import { mutate, type ScopeRecord, type Spec, type Step } from '../kernel/model.ts';
import { falseGuards } from '../kernel/step.ts';
import { range } from '../kernel/value.ts';
import { afterEpochOne, deposedLeader, oneBehind } from '../models/zab/system-starts.ts';
import {
  change,
  initialState,
  type State,
  type SystemScope,
  sidsOf,
} from '../models/zab/system-state.ts';
import { zabSystem } from '../models/zab/zab-system.ts';
import { withFreeDisks } from './free-disks.ts';
import { inTurns, startOf, type TurnState, take } from './grain.ts';

export interface ScheduleScope {
  readonly scope: ScopeRecord;
  /** A name in `starts`. Default: empty disks. */
  readonly start?: string;
  /** Each completion of a disk is a step. Otherwise the schedule has the grain of real servers. */
  readonly holdsDisks?: boolean;
}

export interface ScheduleStep extends ModelStep {
  readonly note?: string;
  /** The model does not allow it. An attempt must change nothing. */
  readonly isForbidden?: boolean;
}

export interface Schedule extends ScheduleScope {
  readonly steps: readonly ScheduleStep[];
}

export type TakenStep = ScheduleStep & Step<TurnState>;

const starts: Readonly<Record<string, (servers: number) => State>> = {
  oneBehind,
  deposedLeader,
  /** The deposed leader has all transactions in its own log, and not in a snapshot. */
  canBeCutBack: (servers) => change(deposedLeader(servers), 's1', { snapshots: [0] }),
  /** Every server has only a snapshot, so no leader remembers a transaction for a DIFF. */
  onlySnapshots(servers) {
    const s = afterEpochOne(
      range(servers).map((index) => (index === 0 ? 3 : index < servers - 1 ? 2 : 1)),
    );
    return sidsOf(s).reduce(
      (all, i) => change(all, i, { snapshots: [s.servers[i].log.length] }),
      s,
    );
  },
  /** The last two servers have different histories, and the others have none. */
  twoHistories: (servers) => afterEpochOne([...range(servers - 2).map(() => 0), 1, 2]),
};

export function specOf(
  { scope, start, holdsDisks }: ScheduleScope,
  mutant?: string,
): Spec<TurnState> {
  for (const [name, value] of Object.entries(scope)) {
    if (typeof value !== typeof (zabSystem.scope as ScopeRecord)[name])
      throw new Error(`The model's scope cannot have ${name}: ${JSON.stringify(value)}.`);
  }
  if (start !== undefined && !Object.hasOwn(starts, start))
    throw new Error(`There is no start ${start}. There are: ${Object.keys(starts).join(', ')}.`);
  // The servers choose themselves when to take a snapshot, so no schedule does.
  const whole = { ...zabSystem.scope, ...scope, snapshots: 0 } as SystemScope;
  const disks = (starts[start ?? ''] ?? initialState)(whole.servers);
  const init = sidsOf(disks).reduce((s, i) => {
    const { log, snapshots } = s.servers[i];
    return change(s, i, { window: Math.max(...snapshots, log.length - whole.window) });
  }, disks);
  const fine = zabSystem.define(whole) as Spec<State>;
  const turns = inTurns({ ...(mutant === undefined ? fine : mutate(fine, mutant)), init });
  return holdsDisks === true ? turns : withFreeDisks(turns);
}

/** Throws if the model does not agree with a step. */
export function stepsOf(schedule: Schedule): TakenStep[] {
  const spec = specOf(schedule);
  let after = startOf(spec);
  return schedule.steps.map((step, place) => {
    const before = after;
    const why = objectionTo(step, spec, before);
    if (why !== undefined)
      throw new Error(`Step ${place + 1}, ${showStep(step.action, step.params)}: ${why}.`);
    if (step.isForbidden !== true) after = take(spec, before, step);
    return { ...step, before, after };
  });
}

function objectionTo(
  step: ScheduleStep,
  spec: Spec<TurnState>,
  state: TurnState,
): string | undefined {
  const { action, params, isForbidden = false } = step;
  const declared = Object.hasOwn(spec.actions, action) ? spec.actions[action] : undefined;
  if (declared === undefined) return 'the model has no such action';
  const unguarded = { ...spec, actions: { [action]: { ...declared, when: {} } } };
  const keys = Object.keys(declared.for ?? {});
  if (!isAllowed(unguarded, state, step) || Object.keys(params).length > keys.length)
    return `the action needs exactly ${keys.join(' and ')}, and the servers are ${sidsOf(state).join(', ')}`;
  const [guard] = falseGuards(spec, state, action, params);
  if (isForbidden) return guard === undefined ? 'the model does not forbid it' : undefined;
  return guard && `the guard “${guard}” is false`;
}
