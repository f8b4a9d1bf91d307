/** The list of a store: one row for each run or job, and a strip of all results. Works without a script. */

import { counted, formatCount } from '../../base/counted.ts';
import { commandLine } from '../../build/installation.ts';
import { verdicts } from '../../checker/verdict.ts';
import { formatDuration } from '../format.ts';
import { type Html, html } from '../html.ts';
import { plantedBadge, verdictBadge, verdictWord } from '../verdict-badge.ts';
import { addressOf, filterStore, PLANTED, type StoreFilter } from './filter.ts';
import { page, reportLink } from './page.ts';
import type { StoreEntry } from './read-store.ts';
import { resultStrip, timeOf } from './strip.ts';

/** The largest number of rows. Older runs follow on the next page. */
const ROWS_MAX = 200;

export function listPage(root: string, all: readonly StoreEntry[], filter: StoreFilter): string {
  const found = filterStore(all, filter);
  const first = filter.until === '' ? 0 : found.findIndex(({ date }) => date <= filter.until);
  const listed = first < 0 ? [] : found.slice(first);
  const rows = listed.slice(0, ROWS_MAX);
  return page(
    'Umpire: stored runs',
    ['stored runs', html`<code>${root}</code>`],
    html`<section id="store"><h2>Runs</h2>${resultStrip(found, filter)}${filterForm(all, filter)}
<p class="quiet" id="count">${countText(all, found, first, rows.length)}
${first > 0 ? html`<a href="${addressOf({ ...filter, until: '' })}">Newest</a>` : ''}
${partsNote(all, found, filter)}</p>
${rows.length === 0 ? emptyNote(all) : table(rows, all)}
${olderLink(listed[ROWS_MAX], filter)}</section>`,
  );
}

function countText(
  all: readonly StoreEntry[],
  found: readonly StoreEntry[],
  first: number,
  rows: number,
): string {
  const part = found.length === all.length ? '' : `${formatCount(found.length)} of `;
  const count = `${part}${counted(all.length, 'result')}.`;
  return rows === found.length || rows === 0
    ? count
    : `${count} This page shows ${formatCount(first + 1)} to ${formatCount(first + rows)}.`;
}

/** The runs of a portfolio are not listed beside it, so that one command is one row. */
function partsNote(
  all: readonly StoreEntry[],
  found: readonly StoreEntry[],
  filter: StoreFilter,
): Html {
  const isFiltered = found.some(({ partOf }) => partOf !== undefined);
  const parts = all.filter(({ partOf }) => partOf !== undefined).length;
  if (isFiltered || parts === 0 || found.length + parts !== all.length) return html``;
  return html`<a href="${addressOf({ ...filter, parts: 'listed', until: '' })}">Also list ${counted(parts, 'result')} stored inside a job or another run</a>`;
}

function olderLink(next: StoreEntry | undefined, filter: StoreFilter): Html {
  if (next === undefined) return html``;
  return html`<p><a rel="next" href="${addressOf({ ...filter, until: next.date })}">Older runs</a></p>`;
}

function emptyNote(all: readonly StoreEntry[]): Html {
  return all.length === 0
    ? html`<p>No runs have been stored yet. Start one with <code>${commandLine('test')}</code>.</p>`
    : html`<p>Nothing matches. <a href="/">Show all</a></p>`;
}

function filterForm(all: readonly StoreEntry[], filter: StoreFilter): Html {
  const values = (of: (entry: StoreEntry) => readonly string[]): string[] =>
    [...new Set(all.flatMap(of))].sort();
  const verdictOptions = [
    ...verdicts.map((name) => [name, verdictWord[name]] as const),
    [PLANTED, 'Planted bug'] as const,
    ['unfinished', 'Unfinished'] as const,
  ];
  const named = (names: readonly string[]) => names.map((name) => [name, name] as const);
  return html`<form class="filter" method="get" action="/" role="search">
<label>Search<input type="search" name="q" value="${filter.q}" placeholder="name, seed, fault or finding" spellcheck="false"></label>
${select('verdict', 'Verdict', verdictOptions, filter.verdict)}
${select('world', 'World', named(values(({ worlds }) => worlds)), filter.world)}
${select('workload', 'Workload', named(values(({ workloads }) => workloads)), filter.workload)}
<button type="submit">Filter</button><a href="/">Clear</a></form>`;
}

function select(
  name: string,
  label: string,
  options: readonly (readonly [string, string])[],
  chosen: string,
): Html {
  return html`<label>${label}<select name="${name}"><option value="">any</option>${options.map(
    ([value, word]) =>
      value === chosen
        ? html`<option value="${value}" selected>${word}</option>`
        : html`<option value="${value}">${word}</option>`,
  )}</select></label>`;
}

function table(rows: readonly StoreEntry[], all: readonly StoreEntry[]): Html {
  const byOriginal = Map.groupBy(all, ({ original }) => original);
  return html`<form method="get" action="/compare"><table class="store"><thead><tr>
<th class="pick"></th><th class="result">Verdict</th><th>Run and finding</th><th class="time">Time (UTC)</th></tr></thead><tbody>${rows.map(
    (entry) => {
      const original = all.find(({ path }) => path === entry.original);
      return row(entry, shrinkLinks(entry, original, byOriginal.get(entry.path) ?? []));
    },
  )}</tbody></table><div class="compare-bar"><button type="submit">Compare two runs</button>
<span class="quiet">Select two runs with their checkboxes first.</span></div></form>`;
}

function row(entry: StoreEntry, links: Html): Html {
  const { path, sentence, cause } = entry;
  const pick = entry.isRun
    ? html`<input type="checkbox" name="run" value="${path}" aria-label="Compare ${path}">`
    : '';
  // The verdict of a harness error already says that the run proves nothing, so only its cause is shown.
  return html`<tr><td class="pick">${pick}</td><td class="result">${verdictCell(entry)}</td>
<td class="run"><b>${nameOf(entry)}</b><p class="finding">${cause ?? sentence}</p>
<p class="quiet">${factsOf(entry).join(' · ')}</p>${links}</td><td class="time">${timeOf(entry)}</td></tr>`;
}

function nameOf({ path, hasReport }: StoreEntry): Html | string {
  return hasReport ? reportLink(path) : path;
}

function factsOf(entry: StoreEntry): string[] {
  const { verdict, systems, worlds, workloads, faults, runs, seed, durationMs } = entry;
  if (verdict === undefined) return [];
  const injected = severalText(faults, 'kinds of faults') || (entry.isRun ? 'no faults' : '');
  return [
    severalText(systems.map(systemWord), 'systems'),
    severalText(worlds, 'worlds'),
    severalText(workloads, 'workloads'),
    runs === undefined ? injected : counted(runs, 'run'),
    seed === '' ? '' : `seed ${seed}`,
    durationMs === undefined ? '' : `took ${formatDuration(durationMs * 1e6)}`,
  ].filter((fact) => fact !== '');
}

/** Connects a shrunk run and its original, in both directions. */
function shrinkLinks(
  entry: StoreEntry,
  original: StoreEntry | undefined,
  shrunk: readonly StoreEntry[],
): Html {
  const line = (label: string, other: StoreEntry): Html => {
    const query = new URLSearchParams([entry, other].map(({ path }) => ['run', path]));
    const compare = html` · <a href="/compare?${String(query)}">compare</a>`;
    return html`<p class="quiet">${label} ${nameOf(other)}${entry.isRun && other.isRun ? compare : ''}</p>`;
  };
  return html`${original && line('Shrunk from', original)}${shrunk.map((other) => line('Shrunk to', other))}`;
}

/** The project's own ZooKeeper servers have this name in all commands. */
const systemWord = (name: string): string => (name === 'zookeeper' ? 'umpire' : name);

/** Replaces a long list by its length. */
const severalText = (names: readonly string[], many: string): string =>
  names.length > 2 ? `${names.length} ${many}` : names.join(', ');

function verdictCell({ verdict, plantedBugs }: StoreEntry): Html {
  if (verdict === undefined) return html`<span class="badge unfinished">Unfinished</span>`;
  return plantedBugs.length > 0 ? plantedBadge(verdict) : verdictBadge(verdict);
}
