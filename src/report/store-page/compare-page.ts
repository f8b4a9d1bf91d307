/** Compares two runs: a summary, and then tables in which the rows that differ are highlighted. */

import { counted, formatCount } from '../../base/counted.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { availability } from '../../harness/facts/answered.ts';
import { factsOf } from '../../harness/facts/facts.ts';
import type { FaultRecord, RunResult } from '../../harness/interfaces/result.ts';
import { formatDuration, formatShare, formatTime } from '../format.ts';
import { type Html, html } from '../html.ts';
import { missingStep } from '../junit.ts';
import { countOperations } from '../render.ts';
import { verdictBadge, verdictWord } from '../verdict-badge.ts';
import { type Latency, latenciesOf } from './latency.ts';
import { listLink, page, reportLink } from './page.ts';

export interface ComparedRun {
  readonly path: string;
  /** For a shrunk run: the path of the original run. */
  readonly original?: string | undefined;
  readonly result: RunResult;
  readonly history: readonly HistoryEntry[];
}

type Cell = Html | string;

export function comparePage(a: ComparedRun, b: ComparedRun): string {
  const sections: readonly (readonly [string, Html])[] = [
    ['Verdict and settings', facts(a, b)],
    ['Faults', faults(a.result, b.result)],
    ['Operations', operations(a, b)],
    ['Checkers', pair(checkerRows(a.result, b.result))],
    ['Goals', goals(a.result, b.result)],
    ['Latency of successful operations', latencies(a, b)],
  ];
  return page(
    'Umpire: comparison of two runs',
    ['comparison of two runs', listLink],
    html`${summary(a, b)}${sections.map(
      ([title, body]) =>
        html`<section><h2>${title}</h2><div class="scroll">${body}</div></section>`,
    )}`,
  );
}

function summary(a: ComparedRun, b: ComparedRun): Html {
  const [one, other] = [a.result, b.result];
  const changed = checkerRows(one, other)
    .filter(differs)
    .map(({ name }) => `"${name}"`);
  const shared = matchFaults(one, other)
    .filter(isInBoth)
    .map(({ name }) => name);
  const sentences = [
    one.verdict === other.verdict
      ? `Both runs have the same verdict: ${verdictWord[one.verdict]}.`
      : `The verdicts differ: ${verdictWord[one.verdict]} in A, and ${verdictWord[other.verdict]} in B.`,
    relation(a, b),
    `A has ${counted(one.faults.length, 'fault')}, and B has ${formatCount(other.faults.length)}. ` +
      `In both runs: ${firstOf(shared)}.`,
    `A has ${counted(countOperations(one), 'operation')}, and B has ${formatCount(countOperations(other))}.`,
    `Checkers whose result differs: ${firstOf(changed)}.`,
  ];
  return html`<section id="summary"><h2>Summary</h2><p><b>A</b> is ${reportLink(a.path)}</p><p><b>B</b> is ${reportLink(b.path)}</p>
<ul>${sentences.map((sentence) => html`<li>${sentence}</li>`)}</ul>
<p class="quiet">In the tables below, ≠ marks the rows that differ. A checker is marked only if its verdict differs, and a latency or
a run time only if one value is more than twice the other.</p></section>`;
}

function relation(a: ComparedRun, b: ComparedRun): string {
  if (b.original === a.path) return 'B is a shrunk version of A.';
  if (a.result.planHash === b.result.planHash) return 'Both runs have the same plan.';
  return `The runs have different plans${a.result.seed === b.result.seed ? ', but the same seed' : ' and seeds'}.`;
}

const NAMED_MAX = 5;

function firstOf(names: readonly string[]): string {
  const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : '';
  return names.length === 0 ? 'none' : names.slice(0, NAMED_MAX).join(', ') + more;
}

interface Row {
  readonly name: string;
  readonly cells: readonly [Cell, Cell];
  /** Compared instead of the cells. */
  readonly keys?: readonly [string, string];
}

function differs({ cells, keys }: Row): boolean {
  const [one, other] = keys ?? cells.map(textOf);
  return one !== other;
}

function pair(rows: readonly Row[]): Html {
  if (rows.length === 0) return html`<p class="quiet">None in either run.</p>`;
  return html`<table class="pair"><thead><tr><th></th><td>A</td><td>B</td></tr></thead><tbody>${rows.map(
    (row) => html`<tr class="${differs(row) ? 'differs' : ''}"><th scope="row">${row.name}</th>
<td>${row.cells[0]}</td><td>${row.cells[1]}</td></tr>`,
  )}</tbody></table>`;
}

const ABSENT = html`<span class="quiet">not in this run</span>`;

const textOf = (cell: Cell): string => (typeof cell === 'string' ? cell : cell.text);

function facts(a: ComparedRun, b: ComparedRun): Html {
  const row = (name: string, of: (run: ComparedRun) => Cell): Row => ({
    name,
    cells: [of(a), of(b)],
  });
  return pair([
    row('verdict', ({ result }) => verdictBadge(result.verdict)),
    // The sentence of a pass contains counts, which always differ. So do not compare them.
    { ...row('finding', ({ result }) => result.sentence), keys: [findingOf(a), findingOf(b)] },
    row('world', ({ result }) => result.world),
    row('workload', ({ result }) => result.workload),
    row('planned faults', ({ result }) => result.nemesis.join(', ')),
    row('nodes', ({ result }) => String(result.nodes)),
    row('seed', ({ result }) => result.seed),
    row('plan hash', ({ result }) => result.planHash.slice(0, 16)),
    row('trace hash', ({ result }) => result.traceHash?.slice(0, 16) ?? 'only in simulation'),
    row('commit', ({ result }) => result.commit ?? 'unknown'),
    {
      ...row('run time', ({ result }) => formatDuration(result.durationMs * 1e6)),
      keys: ['', isTwice(a.result.durationMs, b.result.durationMs) ? 'far' : ''],
    },
  ]);
}

function findingOf({ result }: ComparedRun): string {
  return result.verdict === 'pass' ? '' : result.sentence;
}

/** Names of both, those of A first. */
function union(a: readonly string[], b: readonly string[]): string[] {
  return [...new Set([...a, ...b])];
}

function checkerRows(a: RunResult, b: RunResult): Row[] {
  const names = union(
    a.checks.map(({ checker }) => checker),
    b.checks.map(({ checker }) => checker),
  );
  const find = (result: RunResult, name: string) =>
    result.checks.find(({ checker }) => checker === name);
  const cell = (result: RunResult, name: string): Cell => {
    const check = find(result, name);
    return check === undefined
      ? ABSENT
      : html`${verdictBadge(check.verdict)}<br><span class="quiet">${check.summary}</span>`;
  };
  return names.map((name) => ({
    name,
    cells: [cell(a, name), cell(b, name)],
    keys: [find(a, name)?.verdict ?? '', find(b, name)?.verdict ?? ''],
  }));
}

interface MatchedFault {
  readonly name: string;
  readonly inA: FaultRecord | undefined;
  readonly inB: FaultRecord | undefined;
}

const isInBoth = ({ inA, inB }: MatchedFault): boolean => inA !== undefined && inB !== undefined;

/**
 * A fault keeps its id when a plan is replayed or shrunk. Unrelated plans use the same ids for other faults, so the kind must match
 * too. The faults that both runs have come first.
 */
function matchFaults(a: RunResult, b: RunResult): MatchedFault[] {
  const nameOf = ({ id, kind }: FaultRecord): string => `${id} (${kind})`;
  const ofA = Map.groupBy(a.faults, nameOf);
  const ofB = Map.groupBy(b.faults, nameOf);
  const matched = union([...ofA.keys()], [...ofB.keys()]).flatMap((name) => {
    const [inA = [], inB = []] = [ofA.get(name), ofB.get(name)];
    const length = Math.max(inA.length, inB.length);
    return Array.from({ length }, (_, turn) => ({ name, inA: inA[turn], inB: inB[turn] }));
  });
  return matched.sort((one, other) => Number(isInBoth(other)) - Number(isInBoth(one)));
}

function faults(a: RunResult, b: RunResult): Html {
  const cell = (fault: FaultRecord | undefined): Cell => {
    if (fault === undefined) return ABSENT;
    const { nodes, requested, applied, healed, overlappedOperations } = fault;
    const where =
      nodes.length === 0 ? '' : `on ${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')} `;
    const held =
      applied === undefined || healed === undefined
        ? ''
        : ` for ${formatDuration(healed - applied)}`;
    return `${where}at ${formatTime(requested)}${held}; overlapped ${counted(overlappedOperations, 'operation')}; ${missingStep(fault) ?? 'verified and healed'}`;
  };
  return pair(
    matchFaults(a, b).map(({ name, inA, inB }) => ({ name, cells: [cell(inA), cell(inB)] })),
  );
}

function goals(a: RunResult, b: RunResult): Html {
  const names = union(
    a.goals.map(({ name }) => name),
    b.goals.map(({ name }) => name),
  );
  const cell = (result: RunResult, name: string): Cell => {
    const count = result.goals.find((goal) => goal.name === name)?.count;
    if (count === undefined) return ABSENT;
    return count === 0 ? 'not reached' : `reached ${counted(count, 'time')}`;
  };
  return pair(names.map((name) => ({ name, cells: [cell(a, name), cell(b, name)] })));
}

function operations(a: ComparedRun, b: ComparedRun): Html {
  const names = union(Object.keys(a.result.counts), Object.keys(b.result.counts));
  const cell = ({ result }: ComparedRun, name: string): Cell => {
    const counts = result.counts[name];
    return counts === undefined
      ? ABSENT
      : `${formatCount(counts.ok)} ok, ${formatCount(counts.fail)} fail, ${formatCount(counts.info)} info`;
  };
  const served = ({ history }: ComparedRun): string => {
    const { share, longestGapNs } = availability(factsOf({ history }).operations);
    return share === null
      ? '—'
      : `${formatShare(share)} of requests got a response; longest gap ${formatDuration(longestGapNs)}`;
  };
  return pair([
    ...names.map((name): Row => ({ name, cells: [cell(a, name), cell(b, name)] })),
    { name: 'availability', cells: [served(a), served(b)] },
  ]);
}

/** Marked only if one value is at least twice the other. */
function latencies(a: ComparedRun, b: ComparedRun): Html {
  const [one, other] = [latenciesOf(a.history), latenciesOf(b.history)];
  const names = union(
    one.map(({ f }) => f),
    other.map(({ f }) => f),
  );
  const quantiles = ['p50', 'p95', 'p99', 'max'] as const;
  const rows = names.flatMap((f) => {
    const [left, right] = [one.find((item) => item.f === f), other.find((item) => item.f === f)];
    return quantiles.map((quantile): Row => {
      const value = (item: Latency | undefined): string =>
        item === undefined ? '—' : formatDuration(item[quantile]);
      const isFar = isTwice(left?.[quantile], right?.[quantile]);
      return {
        name: `${f} ${quantile}`,
        cells: [value(left), value(right)],
        keys: ['', isFar ? 'far' : ''],
      };
    });
  });
  return pair(rows);
}

function isTwice(one: number | undefined, other: number | undefined): boolean {
  if (one === undefined || other === undefined) return one !== other;
  return Math.max(one, other) > 2 * Math.min(one, other);
}
