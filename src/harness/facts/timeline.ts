/** The timeline of a run: which faults were open at each moment, and which servers ran and were connected. */

import { isQuorum, type QuorumRule } from '../../base/quorum-rule.ts';
import { longestBackoffUs } from '../world/simulation/network.ts';
import {
  type Effect,
  effectOf,
  type FactSource,
  type Fault,
  faultsIn,
  hasEffect,
} from './faults.ts';
import { contains, overlaps, type Span } from './spans.ts';

const STOPPING: readonly Effect[] = ['stop', 'pause', 'disk', 'members'];
/** The effects that may keep servers from hearing each other. */
export const DISCONNECTING: readonly Effect[] = [...STOPPING, 'cut', 'unknown'];

/** A span in which no fault changed its state. */
interface Stretch extends Span {
  readonly open: readonly Fault[];
}

/** A span in which the servers without a fault were a quorum, and no link between them had one. */
export interface Calm extends Span {
  /** These servers had a fault. */
  readonly touched: ReadonlySet<number>;
}

/** A span in which a fault certainly divided the nodes. */
export interface Partition extends Span {
  /** Within a side, messages can travel between any two nodes in both directions, perhaps through others. */
  readonly sides: readonly (readonly number[])[];
}

/** A span in which no message of `sender` reached `receiver`, or any server if `receiver` is absent. */
export interface Silence extends Span {
  readonly sender: number;
  readonly receiver?: number;
}

export class Timeline {
  /** The faults that were applied. */
  readonly faults: readonly Fault[];
  readonly #endNs: number;

  constructor(source: FactSource) {
    this.faults = faultsIn(source);
    this.#endNs = source.history.at(-1)?.time ?? 0;
  }

  /** The faults that were open at some moment of the span. `effects`: only those with one of these. */
  openDuring(span: Span, effects?: readonly Effect[]): readonly Fault[] {
    return this.faults.filter(
      (fault) => overlaps(fault.open, span) && (effects === undefined || hasEffect(fault, effects)),
    );
  }

  /** The parts of the span in which no fault was open, or none with one of these effects. */
  withoutFaults(span: Span, effects?: readonly Effect[]): readonly Span[] {
    let parts = [span];
    for (const { open } of this.openDuring(span, effects)) {
      parts = parts.flatMap(({ from, until }) => [
        { from, until: Math.min(until, open.from) },
        { from: Math.max(from, open.until), until },
      ]);
      parts = parts.filter(({ from, until }) => from < until);
    }
    return parts;
  }

  /** After the heal of a cut, a simulated connection stays silent until its next retransmission. */
  backoffs(): readonly Span[] {
    return this.faults
      .filter((fault) => hasEffect(fault, ['cut']))
      .map(({ held: { from, until } }) => ({
        from: until,
        until: until + 1000 * longestBackoffUs((until - from) / 1000),
      }));
  }

  /** Each change of a fault begins a new calm, because the servers may have to elect a leader again. A periodic fault allows none. */
  calms(rule: QuorumRule): readonly Calm[] {
    return this.#stretches([...DISCONNECTING, 'delay']).flatMap(({ from, until, open }) => {
      const touched = new Set(open.flatMap(({ nodes }) => nodes));
      const healthy = rule.voters.filter((node) => !touched.has(node));
      const isUnchanged = open.every((fault) => fault.isSteady && !hasEffect(fault, ['unknown']));
      const isCalm = isUnchanged && isQuorum(rule, healthy);
      const end = Math.min(until, this.#endNs);
      const silent = this.backoffs().filter((span) => contains(span, from));
      const start = Math.max(from, ...silent.map((span) => span.until));
      return isCalm && start < end ? [{ from: start, until: end, touched }] : [];
    });
  }

  /** The spans in which one server was certainly connected to a quorum, so that it could lead. `least`: so many voters at least. */
  withQuorum(rule: QuorumRule, least = 1): readonly Span[] {
    return this.#spansWhere((stretch) =>
      rule.voters.some((node) => {
        const heard = heardBy(node, rule, stretch, STOPPING);
        return heard !== undefined && heard.length >= least && isQuorum(rule, heard);
      }),
    );
  }

  /** The spans in which this voter ran and was certainly connected to less than a quorum. */
  withoutQuorum(rule: QuorumRule, node: number): readonly Span[] {
    const isLonely = (stretch: Stretch): boolean => {
      // A server with a faulty disk may still count in a quorum.
      const heard = heardBy(node, rule, stretch, ['stop', 'pause', 'members']);
      const isRunning = heardBy(node, rule, stretch, STOPPING)?.includes(node) === true;
      return heard !== undefined && isRunning && !isQuorum(rule, heard);
    };
    return this.#spansWhere(isLonely)
      .map(({ from, until }) => ({ from, until: Math.min(until, this.#endNs) }))
      .filter(({ from, until }) => from < until);
  }

  /** The partitions of a cluster with so many nodes. A fault that leaves all nodes on one side is not one. */
  partitions(nodeCount: number): readonly Partition[] {
    const nodes = Array.from({ length: nodeCount }, (_, index) => index + 1);
    return this.faults.flatMap((fault) => {
      const sides = sidesUnder(fault, nodes);
      return fault.certain === undefined || sides.length < 2 ? [] : [{ ...fault.certain, sides }];
    });
  }

  /** The certain cuts of links and pauses of servers. */
  silences(): readonly Silence[] {
    return this.faults.flatMap(({ certain, injections }) =>
      injections.flatMap((one): Silence[] => {
        if (certain === undefined) return [];
        if (one.action === 'cut') return [{ ...certain, sender: one.from, receiver: one.to }];
        const isPause = one.action === 'pause' && one.node !== undefined;
        return isPause ? [{ ...certain, sender: one.node }] : [];
      }),
    );
  }

  /** Divides all time at each change of a fault that has one of these effects. */
  #stretches(effects: readonly Effect[]): readonly Stretch[] {
    const faults = this.faults.filter((fault) => hasEffect(fault, effects));
    const changes = faults
      .flatMap(({ open, held, certain = held }) => [open, held, certain])
      .flatMap(({ from, until }) => [from, until]);
    const times = [...new Set([0, ...changes, Infinity])].sort((a, b) => a - b);
    return times.slice(1).map((until, index) => {
      const from = times[index] as number;
      return { from, until, open: faults.filter(({ open }) => contains(open, from)) };
    });
  }

  /** Joins the neighbouring stretches that pass the test. */
  #spansWhere(test: (stretch: Stretch) => boolean): readonly Span[] {
    const spans: { from: number; until: number }[] = [];
    for (const { from, until } of this.#stretches(DISCONNECTING).filter(test)) {
      const last = spans.at(-1);
      if (last?.until === from) last.until = until;
      else spans.push({ from, until });
    }
    return spans;
  }
}

const isCut = ({ injections }: Fault, from: number, to: number): boolean =>
  injections.some((one) => one.action === 'cut' && one.from === from && one.to === to);

/**
 * Returns the voters that a node hears and that hear it, with itself, or none if it does not run. Undefined if the state of a fault
 * is unknown. `stopping`: the effects that count as stopping a node.
 */
function heardBy(
  node: number,
  { voters }: QuorumRule,
  { from, open }: Stretch,
  stopping: readonly Effect[],
): readonly number[] | undefined {
  const isKnown = ({ certain, effects }: Fault): boolean =>
    certain !== undefined && contains(certain, from) && !effects.includes('unknown');
  if (!open.every(isKnown)) return undefined;
  const stopped = open
    .flatMap(({ injections }) => injections)
    .flatMap((one) => ('node' in one && stopping.includes(effectOf(one)) ? [one.node] : []));
  if (stopped.includes(node)) return [];
  return voters.filter(
    (other) =>
      !stopped.includes(other) &&
      !open.some((fault) => isCut(fault, node, other) || isCut(fault, other, node)),
  );
}

/** The strongly connected components of the links that the fault does not cut. */
function sidesUnder(fault: Fault, nodes: readonly number[]): number[][] {
  const reaches = (start: number, end: number): boolean => {
    const reached = new Set([start]);
    for (const from of reached) {
      for (const to of nodes) if (!isCut(fault, from, to)) reached.add(to);
    }
    return reached.has(end);
  };
  return nodes
    .map((node) => nodes.filter((other) => reaches(node, other) && reaches(other, node)))
    .filter((side, index) => side[0] === nodes[index]);
}
