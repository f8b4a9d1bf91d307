/** Judges the leaders that a run has recorded. */

import type { Checker } from '../../checker/checker.ts';
import { Findings, formatTime } from '../../checker/report.ts';
import { inClauses } from '../../checker/wording.ts';
import { factsOf } from '../facts/facts.ts';
import type { Fault } from '../facts/faults.ts';
import { overlaps, type Span } from '../facts/spans.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { observerOf } from '../interfaces/observer.ts';
import { reportsRoles } from '../interfaces/roles.ts';
import type { System } from '../interfaces/system.ts';

const CATCH_UP_NS = 2e9;

/** For a pass. The check is off by default for nodes that elect a leader among themselves, because a deposed leader may still claim its role. */
export function uncheckedLeaders(system: System, nodes: number): string[] {
  if (nodes < 2 || !reportsRoles(system) || observerOf(system, 'leaders') !== undefined) return [];
  return ['two leaders at the same time were not checked. To check that, set `singleLeader: true`'];
}

export const singleLeader: Checker<Pick<Evidence, 'history' | 'faults'>> = {
  name: 'single-leader',
  promise: 'no two nodes claim to lead at the same time',
  toleratesStalls: true,
  check(evidence) {
    const findings = new Findings();
    const facts = factsOf(evidence);
    const { faults } = facts.timeline;
    for (const { value, time, index } of facts.notes('leaders')) {
      findings.looked++;
      const { nodes, sinceNs, answers, group } = value;
      if (nodes.length < 2) continue;
      const span = { from: sinceNs, until: time };
      if (nodes.some((node) => isExcused(node, span, faults))) {
        findings.count('two leaders after a pause');
        findings.excuse('two leaders after a pause');
        continue;
      }
      const during = faults.filter(({ held }) => overlaps(held, span)).map(({ kind }) => kind);
      findings.add({
        kind: 'two-leaders',
        ...inClauses(
          `nodes ${nodes.join(' and ')} both claimed to lead${group === undefined ? '' : ` the group ${group}`} from ${formatTime(sinceNs)} to ${formatTime(time)}`,
          `, in ${answers} alternating responses`,
          during.length === 0 ? '' : `, during ${during.join(' and ')}`,
        ),
        entries: [index],
        time,
        nodes,
      });
    }
    // The roles of a system without leaders only show whether a node serves.
    if (findings.looked === 0) return [];
    return [findings.result('single-leader', 'claims to lead', 'never two leaders')];
  },
};

/** A paused node cannot step down. It needs some time afterwards, and other faults of that time may keep the news from it. */
function isExcused(node: number, { from, until }: Span, faults: readonly Fault[]): boolean {
  const own = faults.filter(({ nodes }) => nodes.includes(node));
  return own.some(
    ({ effects, open: paused }) =>
      effects.includes('pause') &&
      paused.from <= until &&
      own.some(({ open }) => open.from <= paused.until && from < open.until + CATCH_UP_NS),
  );
}
