/**
 * Fills the time limit of a default run with phases. The first one mixes all faults. Each later one has one or few kinds, as in swarm
 * testing, so that no fault hides the effect of another. Nodes come before services, because a restart cures a stuck client. The long
 * outage comes last, so that its damage lasts until the final reads.
 */
import type { Prng } from '../../base/prng.ts';
import {
  type DrawContext,
  type FaultKind,
  hasCondition,
  hasOptionalParam,
  hasTag,
  type Manner,
  mannerOf,
  type Series,
} from '../interfaces/fault-kind.ts';
import type { PlanFault, PlanPhase } from '../plan/plan.ts';
import { ACKNOWLEDGED, lengthOf, startingAt } from '../plan/plan-fault.ts';
import {
  type Choice,
  groupsOf,
  hasOwnPhase,
  isLasting,
  occasionOf,
  type Phase,
  phasesFor,
  type Shape,
} from './phase-table.ts';

/** The default time limit. A longer run has several rounds of about this length. */
export const PHASES_MS = 90_000;
/** The first phase gets this time before any other gets some. */
const MIXED_MS = 10_000;
const MIN_PHASE_MS = 1500;
const MIN_LONG_MS = 6000;
const MIN_HOLD_MS = 50;
/** One of several services may get a kind of fault only once, so that fault has to overlap an operation. */
const FIRST_HOLD_MS = 300;
/** The clients are silent for so long before an outage, so that their connections are idle. */
const IDLE_MS = 1500;
const LEAD_MS = 100;
/** It only keeps the turns of a series in their order. */
const SERIES_STEP_MS = 5;
/** About so long a process needs to end and to serve again. */
const RESTART_MS = 800;
const ACKNOWLEDGED_WITHIN_MS = 1000;
/** Most ways to save a file have few steps. */
const CHANGES = [1, 1, 1, 2, 2, 3, 3, 4, 5];
/** Most handshakes have few messages. */
const MESSAGES = [1, 2, 1, 3, 1, 4];
/** The share of the time limit that a run may wait, beside it, for leases to expire. */
const TAKEOVER_SHARE = 0.4;
/** The same for rare writes. */
const RARE_WRITE_SHARE = 0.15;
/** A shorter round has no series, because their time comes on top of it. */
const SERIES_FROM_MS = 30_000;

export interface PhaseOptions extends Shape {
  readonly kinds: readonly FaultKind[];
  readonly timeLimitMs: number;
  readonly draw: DrawContext;
  readonly prng: Prng;
  /** The nodes may not use some services at all, as in a Compose file. Their faults then share the time of one service. */
  readonly hasSpareServices: boolean;
  /** Draws overlapping faults of these kinds for so long. */
  mix(kinds: readonly FaultKind[], lengthMs: number, round: number): readonly PlanFault[];
}

export interface Phased {
  readonly faults: readonly PlanFault[];
  readonly phases: readonly PlanPhase[];
  readonly omitted: readonly string[];
  /** After cases, the phases may leave a part of the time limit unused. */
  readonly lengthMs: number;
}

export function drawPhases(options: PhaseOptions): Phased {
  const writer = new PhaseWriter(options);
  const rounds = Math.max(1, Math.floor(options.timeLimitMs / PHASES_MS));
  for (let round = 0; round < rounds; round++)
    writer.addRound(round, Math.floor((options.timeLimitMs * (round + 1)) / rounds));
  const { faults, phases, omitted, atMs } = writer;
  const { hasCases, timeLimitMs } = options;
  const lengthMs = hasCases ? Math.min(atMs, timeLimitMs) : timeLimitMs;
  return { faults, phases, omitted: [...omitted], lengthMs };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
const endOf = (fault: PlanFault): number => fault.start.atMs + lengthOf(fault);
const endingInCall = (fault: PlanFault): PlanFault => ({
  ...fault,
  end: { on: 'time', afterMs: lengthOf(fault), endsInCall: true },
});
const isOfService = ({ choices }: Phase): boolean => choices[0]?.[0]?.service !== undefined;

/** The kills after rare writes follow the other faults of nodes, which have shown what a restart or a takeover writes. */
function rankOf(phase: Phase): number {
  if (phase.isOutage) return 4;
  if (isLasting(phase)) return 3;
  if (isOfService(phase)) return 2;
  return phase.followsWrites ? 1 : 0;
}

/** A short run has shorter long faults. */
const scaled = (longMs: number, roundMs: number): number =>
  Math.max(MIN_LONG_MS, Math.floor(longMs * Math.min(1, roundMs / PHASES_MS)));

/** The phases that fit into `leftMs`, each with its length. They leave the share of `otherWeight` unused. */
function lengthsOf(
  phases: readonly Phase[],
  leftMs: number,
  roundMs: number,
  otherWeight: number,
): Map<Phase, number> {
  const lengths = new Map<Phase, number>();
  let spareMs = leftMs;
  for (const phase of phases) {
    const { longMs, isOutage, isExtra, series } = phase;
    if (series !== undefined && roundMs < SERIES_FROM_MS) continue;
    const aroundMs = 2 * LEAD_MS + (isOutage ? IDLE_MS : 0);
    const leastMs = longMs === undefined ? MIN_PHASE_MS : scaled(longMs, roundMs) + aroundMs;
    const costMs = isExtra || series ? aroundMs : leastMs;
    if (costMs > spareMs) continue;
    lengths.set(phase, costMs);
    spareMs -= costMs;
  }
  const weights = sum([otherWeight, ...[...lengths.keys()].map(({ weight }) => weight)]);
  for (const [phase, leastMs] of lengths)
    lengths.set(phase, leastMs + Math.floor((spareMs * phase.weight) / Math.max(1, weights)));
  return lengths;
}

class PhaseWriter {
  readonly faults: PlanFault[] = [];
  readonly phases: PlanPhase[] = [];
  readonly omitted = new Set<string>();
  readonly #options: PhaseOptions;
  readonly #prng: Prng;
  #atMs = 0;
  #kills = 0;
  #resets = 0;

  constructor(options: PhaseOptions) {
    this.#options = options;
    this.#prng = options.prng;
  }

  get atMs(): number {
    return this.#atMs;
  }

  addRound(round: number, untilMs: number): void {
    const { kinds, hasCases } = this.#options;
    const roundMs = untilMs - this.#atMs;
    const all = phasesFor(kinds, this.#prng, this.#options);
    // Replicas need overlapping faults most, and some kinds run only there.
    const mixWeight =
      (all.some(isOfService) ? 1 : 16) + 2 * kinds.filter((one) => !hasOwnPhase(one)).length;
    const expected = lengthsOf(all, roundMs - MIXED_MS, roundMs, mixWeight);
    const leftMs = roundMs - sum([...expected.values()]);
    this.#addMix(round, hasCases ? Math.min(leftMs, MIXED_MS) : leftMs);
    // Each kind has to fit into the first phase once, so that may have become longer.
    const lengths = lengthsOf([...expected.keys()], untilMs - this.#atMs, roundMs, 0);
    for (const phase of all) if (!lengths.has(phase)) this.omitted.add(phase.title);
    for (const [phase, lengthMs] of this.#prng
      .shuffle([...lengths])
      .sort(([a], [b]) => rankOf(a) - rankOf(b))) {
      if (phase.series !== undefined) this.#addSeries(phase, phase.series);
      else if (phase.longMs === undefined) this.#addShort(phase, lengthMs);
      else this.#addLong(phase, lengthMs);
      this.#atMs += lengthMs;
    }
  }

  #addMix(round: number, lengthMs: number): void {
    const { kinds, hasSpareServices, mix } = this.#options;
    const usual = kinds.filter((kind) => occasionOf(kind) !== 'phases');
    const groups = hasSpareServices ? groupsOf(usual.filter(({ service }) => service)) : [];
    const groupOf = (name: string): Choice | undefined =>
      groups.find((group) => group.some((kind) => kind.name === name));
    const firsts = usual.filter((kind) => (groupOf(kind.name)?.[0] ?? kind) === kind);
    const drawn = mix(firsts, lengthMs, round);
    // A run is judged between its phases, and a shrink begins with one of them. So a long mix is divided.
    for (
      let atMs = 0;
      atMs === 0 || atMs + MIXED_MS / 2 < lengthMs;
      atMs = Math.max(MIXED_MS, 2 * atMs)
    )
      this.phases.push({ at: this.#atMs + atMs, load: 'steady' });
    for (const fault of drawn) {
      const chain = this.#prng.shuffle(groupOf(fault.kind) ?? []).map(({ name }) => name);
      const id = round === 0 ? fault.id : `${fault.id}r${round}`;
      const moved = { ...startingAt(fault, this.#atMs + fault.start.atMs), id };
      this.#addChain(chain.length === 0 ? [moved] : chain.map((kind) => ({ ...moved, kind })));
    }
    this.#atMs += Math.max(lengthMs, ...drawn.map(endOf));
  }

  /** Returns the kinds in the order in which they get their turn, if those before them find no traffic. */
  #chainOf(chain: Choice): readonly FaultKind[] {
    const { kinds, hasSpareServices } = this.#options;
    const first = chain[0] as FaultKind;
    if (!hasCondition(first, 'traffic')) return chain;
    const drawn = (test: (kind: FaultKind) => unknown): FaultKind[] =>
      this.#prng.shuffle(kinds.filter((kind) => hasOwnPhase(kind) && test(kind)));
    const ofNodes = (wanted: Manner | undefined): FaultKind[] =>
      drawn(
        (kind) => !kind.service && !hasCondition(kind, 'traffic') && mannerOf(kind) === wanted,
      ).slice(0, 1);
    if (first.service !== undefined)
      return hasSpareServices ? [...chain, ...ofNodes(mannerOf(first))] : chain;
    // Nodes that talk to no other program have only their files.
    const [breaks = []] = groupsOf(drawn((kind) => kind.service && hasTag(kind, 'breaks')));
    return [...chain, ...breaks, ...ofNodes('stops')];
  }

  #addShort({ choices, load }: Phase, lengthMs: number): void {
    const prng = this.#prng;
    this.phases.push({ at: this.#atMs, load });
    let offsetMs = LEAD_MS;
    for (let turn = 0; turn < choices.length || offsetMs < lengthMs - 300; turn++) {
      const choice = choices[turn % choices.length] as Choice;
      const chain = this.#chainOf(choice);
      const [first] = chain as [FaultKind];
      const leftMs = (lengthMs - offsetMs) / Math.max(1, choices.length - turn);
      const [drawnMs, gapMs] = timesOf(first, leftMs, prng);
      const isFirstTurn = choice.length > 1 && turn < choices.length;
      const holdMs = isFirstTurn ? Math.max(drawnMs, FIRST_HOLD_MS) : drawnMs;
      const at = this.#atMs + Math.min(offsetMs, lengthMs - LEAD_MS);
      // The run waits for a turn that does not fit into the phase. A service without traffic does not pass that time on.
      const kinds = first.service !== undefined && offsetMs > lengthMs ? [first] : chain;
      this.#addChain(kinds.map((kind) => this.#aimed(kind, this.#faultOf(kind, at, holdMs))));
      offsetMs += holdMs + gapMs;
    }
  }

  /** The faults are all due at the start of the phase. Each waits for the one before it, and the next phase for the last. */
  #addSeries({ choices, load, followsWrites }: Phase, { turns, holdMs }: Series): void {
    const withinMs = Math.floor(RARE_WRITE_SHARE * this.#options.timeLimitMs);
    this.phases.push({ at: this.#atMs, load });
    for (let turn = 0; turn < turns; turn++) {
      for (const kind of choices.flat()) {
        const at = this.#atMs + LEAD_MS + turn * SERIES_STEP_MS;
        const fault = this.#faultOf(kind, at, this.#prng.int(...holdMs));
        this.faults.push({
          ...(hasTag(kind, 'delays') ? endingInCall(fault) : fault),
          ...(followsWrites && {
            start: { on: 'write', atMs: at, withinMs },
            target: { pick: 'reporter' },
          }),
        });
      }
    }
  }

  #addLong(phase: Phase, lengthMs: number): void {
    const { choices, load, isOutage, pick, isExtra, longMs = 0 } = phase;
    const [choice = []] = choices;
    const leadMs = LEAD_MS + (isOutage ? IDLE_MS : 0);
    const holdMs = isExtra
      ? scaled(longMs, this.#options.timeLimitMs)
      : lengthMs - leadMs - LEAD_MS;
    // Calls that wait during an outage matter too, so the silence ends before it does.
    const silence = isOutage && { silentMs: leadMs + Math.floor(holdMs * 0.7) };
    this.phases.push({ at: this.#atMs, load, ...silence });
    this.#addChain(
      (isExtra ? choice : this.#chainOf(choice))
        .filter((kind) => !hasTag(kind, 'breaks'))
        .map((kind) => {
          const fault = this.#faultOf(kind, this.#atMs + leadMs, holdMs);
          return {
            ...(hasTag(kind, 'silences') || hasTag(kind, 'delays') ? endingInCall(fault) : fault),
            ...(kind.service && { target: { pick: 'all' } }),
            ...(pick !== undefined && { target: { pick } }),
          };
        }),
    );
  }

  #faultOf(kind: FaultKind, at: number, holdMs: number): PlanFault {
    const { target, params } = kind.draw(this.#prng, this.#options.draw);
    const id = `p${this.phases.length}.${this.faults.length + 1}`;
    // Libraries treat a connection that ends at once differently from one that is refused, so an outage has both.
    const refusal = hasOptionalParam(kind, 'refusesAfterMs') && { refusesAfterMs: holdMs >> 1 };
    return {
      id,
      kind: kind.name,
      target,
      params: { ...params, ...refusal },
      start: { on: 'time', atMs: at },
      end: { on: 'time', afterMs: holdMs },
    };
  }

  /**
   * A stop comes just after an acknowledgement, and most of those of one node wait for a change of a file. The silence of one node
   * lasts until its lease has expired, if it holds one. Every other reset follows a message of the next handshake.
   */
  #aimed(kind: FaultKind, fault: PlanFault): PlanFault {
    const isOfOne = 'pick' in fault.target && fault.target.pick !== 'all';
    const { nodes } = this.#options.draw;
    const held = hasTag(kind, 'silences') && kind.service ? endingInCall(fault) : fault;
    if (hasTag(kind, 'silences') && isOfOne && nodes > 1 && !hasTag(kind, 'slow-steps')) {
      const withinMs = Math.floor(TAKEOVER_SHARE * Math.min(PHASES_MS, this.#options.timeLimitMs));
      return { ...held, end: { ...held.end, on: 'takeover', afterMs: lengthOf(held), withinMs } };
    }
    if (hasOptionalParam(kind, 'message') && this.#resets++ % 2 === 0) {
      const message = MESSAGES[(this.#resets >> 1) % MESSAGES.length] as number;
      return { ...fault, params: { ...fault.params, message } };
    }
    if (!hasTag(kind, 'stops')) return held;
    const turn =
      hasOptionalParam(kind, 'afterChanges') && (isOfOne || nodes === 1) ? this.#kills++ : -1;
    const when = { act: ACKNOWLEDGED, nth: this.#prng.int(1, 8), withinMs: ACKNOWLEDGED_WITHIN_MS };
    return {
      ...fault,
      start: { ...fault.start, on: 'event', when },
      ...(turn % 2 === 0 && {
        params: { ...fault.params, afterChanges: this.#prng.pick(CHANGES) },
      }),
      // The first change is the truncation of a file that is rewritten. A power loss needs the moment of the acknowledgement more.
      ...(turn % 4 === 1 &&
        kind.family !== 'disk' && { params: { ...fault.params, afterChanges: 1 } }),
      ...(isOfOne && this.#prng.chance(700) && { target: { pick: 'reporter' } }),
    };
  }

  /** Each fault takes the place of the one before it. */
  #addChain([first, ...others]: readonly PlanFault[]): void {
    if (first === undefined) return;
    const idOf = (place: number): string => (place === 0 ? first.id : `${first.id}-${place}`);
    this.faults.push(
      first,
      ...others.map((fault, place) => ({
        ...fault,
        id: idOf(place + 1),
        start: { ...fault.start, insteadOf: idOf(place) },
      })),
    );
  }
}

/** Returns how long a fault holds, and the time from its heal to the next one. Short times are as likely as long ones. */
function timesOf(kind: FaultKind, leftMs: number, prng: Prng): [holdMs: number, gapMs: number] {
  const between = (least: number, most: number): number => {
    const top = Math.max(least, Math.floor(Math.min(most, leftMs)));
    return prng.int(least, Math.max(least, prng.pick([top >> 3, top >> 1, top])));
  };
  if (hasTag(kind, 'breaks')) return [between(MIN_HOLD_MS, 600), between(100, 600)];
  if (hasTag(kind, 'stops')) return [between(MIN_HOLD_MS, 2000), RESTART_MS + between(0, 400)];
  if (hasTag(kind, 'pause')) return [prng.int(150, 250), prng.int(40, 120)];
  return [between(500, kind.maxHoldMs), between(100, 1500)];
}
