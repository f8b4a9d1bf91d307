/** A scene is a move in one state of the data, with the steps that it takes there. The cases are derived from the scenes. */
import type { CallMeaning } from '../../interfaces/service-calls.ts';
import type { Move, PlanCase, Step } from '../../plan/plan-case.ts';
import { hasEmptyReply, keyOf, type SeenCall } from './call-watch.ts';
import type { Played } from './stage.ts';
import { nameOfMove } from './story.ts';

export interface SceneStep extends Pick<CallMeaning, 'effect' | 'data'> {
  readonly step: Step;
  readonly node: number;
  /** Other sessions see a change after it. */
  readonly isCommitted: boolean;
  /** False for a poll, which may have begun long before, and for a call that leaves together with the one before it. */
  readonly canWait: boolean;
  /** It comes after the response, or from another node. */
  readonly isInBackground: boolean;
}

export interface Scene {
  readonly before: readonly Move[];
  readonly main: Move;
  readonly steps: readonly SceneStep[];
  /** The entities that it uses. */
  readonly references: readonly string[];
  /** The kind of entity that it creates. */
  readonly creates?: string | undefined;
}

export const idOfStep = (step: Step): string => `${keyOf(step)} #${step.nth}`;

/** A loop over a list repeats one step. Its first calls stand for all. */
const REPEATS_MAX = 3;

export function stepOf(seen: SeenCall, actor?: Played['actor']): SceneStep {
  const { step, meaning, call, isPoll, isPipelined, sentNs } = seen;
  const { node } = call.line;
  return {
    step,
    effect: meaning.effect,
    data: meaning.data,
    node,
    isCommitted: call.isCommitted === true && meaning.effect !== 'read',
    canWait: (!isPoll || step.nth === 0) && !isPipelined,
    isInBackground: isPoll || node !== actor?.request.node || sentNs > (actor.endNs ?? 0),
  };
}

/** Keeps only the steps that the second run has too, because a timer may have fired during one of them. */
export function sceneOf(before: readonly Move[], first: Played, second: Played | undefined): Scene {
  const { move, actor, work } = first;
  const again = second && new Set(second.work.map(({ step }) => idOfStep(step)));
  const steps = work
    .map((seen) => stepOf(seen, actor))
    .filter(({ step, isInBackground }) => {
      // The first run may also have filled a cache.
      return step.nth <= REPEATS_MAX && (!isInBackground || again?.has(idOfStep(step)) !== false);
    });
  const created = actor?.ending?.created as { readonly kind: string } | undefined;
  return {
    before,
    main: move,
    steps,
    references: actor?.request.references ?? [],
    creates: created?.kind,
  };
}

/** Two runs with one signature have taken the same path through the application. */
export function signatureOf({ move, actor, work }: Played): string {
  const steps = work.map(
    (seen) =>
      `${keyOf(seen.step)}${hasEmptyReply(seen) && seen.meaning.effect === 'write' ? ' in vain' : ''}`,
  );
  return JSON.stringify([nameOfMove(move), actor?.ending?.type, [...new Set(steps)].sort()]);
}

export const writes = ({ steps }: Scene): boolean => steps.some(({ isCommitted }) => isCommitted);

/** True if the order of the two can matter. */
export function conflicts(one: SceneStep, other: SceneStep): boolean {
  if (one.step.service !== other.step.service) return false;
  if (one.effect !== 'write' && other.effect !== 'write') return false;
  if (one.data === undefined || other.data === undefined) return true;
  return one.data.some((name) => other.data?.includes(name));
}

export const sharesData = (one: Scene, other: Scene): boolean =>
  one.steps.some((step) => other.steps.some((theirs) => conflicts(step, theirs)));

const entitiesOf = ({ references, creates }: Scene): readonly string[] =>
  creates === undefined ? references : [...references, creates];

/** A view or a trigger can hide the table on which two requests meet. */
export const areRelated = (one: Scene, other: Scene): boolean =>
  sharesData(one, other) ||
  ((writes(one) || writes(other)) &&
    entitiesOf(one).some((entity) => entitiesOf(other).includes(entity)));

/** A request is most exposed when it has read all that a write depends on. So the last hold before each write comes first. */
export function likeliestHolds(
  steps: readonly SceneStep[],
  holds: readonly SceneStep[],
): SceneStep[] {
  const starts = holds.map((hold) => steps.indexOf(hold));
  const first = holds.filter((_, place) =>
    steps.slice(starts[place], starts[place + 1]).some(({ effect }) => effect === 'write'),
  );
  return [...new Set([...first, ...holds])];
}

/**
 * The time may end at any case, so the first states come first, and in them the requests take turns. A request has few commits and many
 * other steps, so the lost replies lead the faults.
 */
export function broadestFirst(cases: readonly PlanCase[]): PlanCase[] {
  const counts = new Map<string, number>();
  const ranked = cases.map((planned) => {
    const { kind, before, main } = planned;
    const fault = 'fault' in planned && planned.fault;
    const key = JSON.stringify([kind, before, main, fault, 'other' in planned && planned.other]);
    const turn = counts.get(key) ?? 0;
    counts.set(key, turn + 1);
    return { planned, rank: 2 * before.length + Number(fault !== 'lost-reply'), turn };
  });
  ranked.sort((one, other) => one.rank - other.rank || one.turn - other.turn);
  return ranked.map(({ planned }) => planned);
}
