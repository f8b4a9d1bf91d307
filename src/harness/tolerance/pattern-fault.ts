/** A pattern of failures as a fault of a plan, and the checker that observes the servers under it. */

import { type Prng, prngStream } from '../../base/prng.ts';
import type { Checker } from '../../checker/checker.ts';
import { violationsIn } from '../../checker/findings.ts';
import { Findings } from '../../checker/report.ts';
import type { Verdict } from '../../checker/verdict.ts';
import { factsOf } from '../facts/facts.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import type { FaultKind, FaultParams } from '../interfaces/fault-kind.ts';
import type { RunResult } from '../interfaces/result.ts';
import type { ScriptStep } from '../interfaces/script-step.ts';
import { compareOne, type Word } from './compare.ts';
import { type Observation, observeGroup, outcomeWithin } from './observation.ts';
import { assignParts, type Pattern } from './pattern.ts';

export interface PatternEvidence extends Evidence {
  /** For real nodes: the total time of the flushes that each has reported as slow. */
  readonly slowFlushesMs?: ReadonlyMap<number, number>;
}

/** A group that neither serves nor refuses for this long is unclear. */
const DECIDE_NS = 60e9;

/** Its victim is the leader, around which it arranges the pattern. It holds until every group has served or refused. */
export const patternFault: FaultKind = {
  name: 'pattern',
  family: 'own',
  title: 'some servers are killed, and the others are cut into groups',
  needs: ['kill', 'start', 'cut'],
  occasion: 'on-request',
  maxHoldMs: 0,
  draw: (_, { nodes }) => ({ target: { pick: nodes === 1 ? 'any' : 'leader' }, params: {} }),
  effect({ victims, params, prng }) {
    const { crashed, groups } = patternAround(victims, params, prng);
    const links = groups.flatMap((group) => {
      const others = groups.flat().filter((to) => !group.includes(to));
      return group.flatMap((from) => others.map((to) => ({ from, to })));
    });
    return {
      nodes: victims,
      injections: [
        ...links.map((link) => ({ action: 'cut', ...link }) as const),
        ...crashed.map((node) => ({ action: 'kill', node }) as const),
      ],
      expectations: [
        ...links.map((link) => ({ probe: 'link', ...link, state: 'blocked' }) as const),
        ...crashed.map((node) => ({ probe: 'process', node, state: 'dead' }) as const),
      ],
      isDecided(history, from, until) {
        const facts = factsOf({ history });
        const isClear = (group: readonly number[]): boolean =>
          outcomeWithin(facts, group, { from, until }, Number(params.patienceMs)) !== 'unclear';
        return until - from >= DECIDE_NS || groups.every(isClear);
      },
    };
  },
};

/** `patienceMs`: all servers of a group must answer for this long that they are not serving. */
export function patternStep(pattern: Pattern, patienceMs: number): ScriptStep {
  const params = { pattern: JSON.stringify(pattern), patienceMs };
  return { fault: patternFault.name, params, forMs: 1 };
}

function patternAround([leader = 1]: readonly number[], params: FaultParams, prng: Prng): Pattern {
  return assignParts(JSON.parse(String(params.pattern)) as Pattern, leader, prng);
}

/** It only observes. The caller compares the observations in its `details` with a model. */
export const observingChecker: Checker<Evidence> = {
  name: 'observed-groups',
  promise: 'each group of servers either serves or answers that it is not serving',
  check(evidence) {
    const observations = observationsIn(evidence);
    const findings = new Findings();
    for (const { outcome, members } of observations.flatMap(({ groups }) => groups)) {
      findings.looked++;
      if (outcome === 'unclear') findings.leaveOpen(`nothing is proven of ${members.join(' ')}`);
    }
    const good = 'Each group served or refused';
    return [findings.result(observingChecker.name, 'groups of servers', good, observations)];
  },
};

const COMPARING = 'quorum-model';

/** Compares the observations of one run with a prediction. So the run fails by itself, also in a replay. */
export function comparingChecker(word: Word): Checker<Evidence> {
  return {
    name: COMPARING,
    promise: 'exactly those groups of servers serve that the quorum model names',
    check(evidence) {
      const findings = new Findings();
      for (const one of observationsIn(evidence)) compareOne(findings, '', one, word);
      return [findings.result(COMPARING, 'groups of servers', 'Each group did as the model says')];
    },
  };
}

/** A pattern that was not verified has no observation. */
function observationsIn(evidence: PatternEvidence): Observation[] {
  const { plan, faults = [] } = evidence;
  return faults.flatMap(({ id, nodes, verified: from, healRequested: until }) => {
    const params = plan.faults.find((fault) => fault.id === id)?.params;
    if (params?.pattern === undefined || from === undefined || until === undefined) return [];
    const pattern = patternAround(nodes, params, prngStream(plan.seed, `fault/${id}`));
    const [leader = null] = nodes;
    const patienceMs = Number(params.patienceMs);
    const groups = pattern.groups.map((members) => {
      const stalledMs = Math.max(...members.map((node) => evidence.slowFlushesMs?.get(node) ?? 0));
      return {
        ...observeGroup(factsOf(evidence), members, { from, until }, patienceMs),
        hadLeader: members.some((node) => node === leader),
        ...(stalledMs >= patienceMs / 2 && { stalledMs }),
      };
    });
    return [{ pattern, leader, groups, time: until, problems: [] }];
  });
}

/** The observations in the result of a run with these patterns. A run that failed in itself proves nothing about them. */
export function observationsOf(patterns: readonly Pattern[], result: RunResult): Observation[] {
  const { checks, verdict, sentence, seed } = result;
  const check = checks.find(({ checker }) => checker === observingChecker.name);
  const seen = (check?.details ?? []) as readonly Observation[];
  const why = `${sentence} (seed ${seed})`;
  const isWhole = seen.length === patterns.length;
  // The other goals of a run do not matter here, because each observation has its own evidence.
  const isSound =
    verdict === 'violation'
      ? violationsIn(checks).every((found) => found.check.checker === COMPARING)
      : verdict === 'pass' || verdict === 'not-exercised';
  if (isWhole && isSound) return [...seen];
  const missing = patterns
    .slice(seen.length)
    .map((pattern) => ({ pattern, leader: null, groups: [], problems: [] }));
  const flaws: Partial<Record<Verdict, Partial<Observation>>> = {
    violation: { violation: why },
    unknown: { undecided: why },
  };
  const flaw = flaws[verdict] ?? { problems: [why] };
  return [...seen, ...missing].map((one) => ({ ...one, ...flaw }));
}
