/**
 * Finds from the history which servers served while the faults of a pattern's plan held. Acknowledged writes
 * show which groups served; the servers' own answers show which ones refused. The result is compared with a
 * given prediction.
 */
import type { Checker } from '../../checker/checker.ts';
import { Findings, formatTime } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { factsOf } from '../facts/facts.ts';
import type { Span } from '../facts/spans.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import type { Plan } from '../plan/plan.ts';
import type { Word } from './compare.ts';
import { refusedForMs, writeAt } from './observation.ts';
import { describePattern, nodeIdsOf, type Pattern } from './pattern.ts';

type Run = Pick<Evidence, 'plan' | 'faults' | 'history'>;

/** This many answers `not serving` in a row, up to the heal, count as a refusal. */
const ANSWERS = 3;

/** The pattern that a cut between named groups and a kill of named nodes create. */
export function patternOf({ cluster: { nodes: size }, faults }: Plan): Pattern {
  const crashed = faults.flatMap(({ target }) => ('nodes' in target ? target.nodes : []));
  const living = nodeIdsOf(size).filter((server) => !crashed.includes(server));
  const named = String(faults[0]?.params.groups ?? living.join(' '));
  const groups = named === '' ? [] : named.split('|').map((group) => group.split(' ').map(Number));
  return { size, crashed, groups };
}

/** It judges the plans whose parameters have `isPattern`. */
export function whoServed(word: Word): Checker<Evidence> {
  return {
    name: 'who-served',
    promise:
      'under a pattern of the quorum model, exactly those servers serve that the model names',
    check: (run) => (run.plan.workloadParams.isPattern === 1 ? [checkWhoServed(run, word)] : []),
  };
}

export function checkWhoServed(run: Run, word: Word): CheckResult {
  const findings = new Findings();
  const window = windowOf(run);
  if (window !== undefined) compare(findings, run, window, word);
  return findings.result(
    'who-served',
    'groups of servers',
    'Who was served while the faults held is who the model says',
  );
}

/** The time from the last verification of a fault to the first heal. */
function windowOf(run: Run): Span | undefined {
  const { plan, faults: all = [] } = run;
  const [start, end] = [
    factsOf(run).startOf('workload') ?? 0,
    factsOf(run).startOf('heal') ?? Infinity,
  ];
  const faults = all.filter(({ id }) => plan.faults.some((planned) => planned.id === id));
  if (faults.length < plan.faults.length) return undefined;
  const from = Math.max(start, ...faults.map(({ verified = Infinity }) => verified));
  const until = Math.min(end, ...faults.map(({ healRequested = end }) => healRequested));
  return from < until ? { from, until } : undefined;
}

function compare(findings: Findings, run: Run, span: Span, word: Word): void {
  const facts = factsOf(run);
  const pattern = patternOf(run.plan);
  const servers = word(pattern).flat();
  const where = describePattern(pattern);
  const refusalMs = (ANSWERS - 1) * (run.plan.modesEveryMs ?? Infinity);
  findings.looked += 1 + pattern.groups.length;
  for (const node of nodeIdsOf(pattern.size).filter((server) => !servers.includes(server))) {
    const write = writeAt(facts, [node], span);
    if (write === undefined) continue;
    findings.add({
      kind: 'served-without-quorum',
      message: `${where}: server ${node} acknowledged a ${write.f} at ${formatTime(write.time)}, which the model forbids`,
      entries: [write.index],
      time: write.time,
      nodes: [node],
    });
  }
  for (const group of pattern.groups) {
    if (!servers.includes(group[0] as number)) {
      const silent = group.filter((server) => refusedForMs(facts, [server], span) < refusalMs);
      if (silent.length > 0)
        findings.leaveOpen(`${where}: ${silent.join(' ')} did not answer that it is not serving`);
    } else if (writeAt(facts, group, span) === undefined) {
      // A shrunk plan may have no operation left that could have been served.
      const lateNs = (span.from + span.until) / 2;
      if (!facts.operations.some(({ invoke: { time } }) => lateNs <= time && time <= span.until)) {
        findings.leaveOpen(`${where}: no client began an operation in the second half`);
        continue;
      }
      findings.add({
        kind: 'refused-with-quorum',
        message: `${where}: ${group.join(' ')} acknowledged no write, where the model says that it serves`,
        entries: [],
        nodes: group,
      });
    }
  }
}
