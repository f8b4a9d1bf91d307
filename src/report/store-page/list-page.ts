/** The list of a store: one line for each run, and a strip of all results. Works without a script. */

import { counted, formatCount } from '../../base/counted.ts';
import { commandLine } from '../../build/installation.ts';
import { verdicts } from '../../checker/verdict.ts';
import { formatDuration } from '../format.ts';
import { type Html, html } from '../html.ts';
import { plantedBadge, verdictBadge, verdictWord } from '../verdict-badge.ts';
import { addressOf, filterStore, PLANTED, type StoreFilter } from './filter.ts';
import { page } from './page.ts';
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
    'Umpire: store',
    ['store', html`<code>${root}</code>`],
    html`<section id="store"><h2>Runs</h2>${resultStrip(found, filter)}${filterForm(all, filter)}
<p class="quiet" id="count">${countText(all, found, first, rows.length)}
${first > 0 ? html`<a href="${addressOf({ ...filter, until: '' })}">Newest</a>` : ''}
${partsNote(all, found, filter)}</p>
${rows.length === 0 ? emptyNote(all) : table(rows)}
${olderLink(listed[ROWS_MAX], filter)}</section>`,
  );
}

function countText(
  all: readonly StoreEntry[],
  found: readonly StoreEntry[],
  first: number,
  rows: number,
): string {
  const number = found.length === all.length ? '' : ` of ${formatCount(all.length)}`;
  const count = `${counted(found.length, 'entry', 'entries')}${number}`;
  return rows === found.length || rows === 0
    ? count
    : `${count}, here ${first + 1} to ${first + rows}`;
}

/** The runs of a portfolio are not listed beside it, so that one command is one line. */
function partsNote(
  all: readonly StoreEntry[],
  found: readonly StoreEntry[],
  filter: StoreFilter,
): Html {
  const isFiltered = found.some(({ partOf }) => partOf !== undefined);
  const parts = all.filter(({ partOf }) => partOf !== undefined).length;
  if (isFiltered || parts === 0 || found.length + parts !== all.length) return html``;
  return html`<a href="${addressOf({ ...filter, parts: 'listed', until: '' })}">List the ${counted(parts, 'run')} inside of others</a>`;
}

function olderLink(next: StoreEntry | undefined, filter: StoreFilter): Html {
  if (next === undefined) return html``;
  return html`<p><a rel="next" href="${addressOf({ ...filter, until: next.date })}">Older runs</a></p>`;
}

function emptyNote(all: readonly StoreEntry[]): Html {
  return all.length === 0
    ? html`<p>Nothing has been stored yet. <code>${commandLine('run')}</code> makes a first run.</p>`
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
<label>Words<input type="search" name="q" value="${filter.q}" placeholder="seed, fault, sentence…" spellcheck="false"></label>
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

function table(rows: readonly StoreEntry[]): Html {
  return html`<form method="get" action="/compare"><table class="store"><thead><tr>
<th class="pick"></th><th class="result">Verdict</th><th>Finding</th><th class="system">System</th><th class="workload">Workload</th>
<th class="faults">Faults</th><th class="seed">Seed</th><th class="time">Time (UTC)</th></tr></thead><tbody>${rows.map(
    row,
  )}</tbody></table><div class="compare-bar"><button type="submit">Compare two runs</button>
<span class="quiet">that you ticked</span></div></form>`;
}

function row(entry: StoreEntry): Html {
  const { path, name, sentence, systems, worlds, workloads, faults, seed, nodes } = entry;
  const pick = entry.isRun
    ? html`<input type="checkbox" name="run" value="${path}" aria-label="Compare ${name}">`
    : '';
  // The cell is narrow, and the verdict beside it already says that the run proves nothing.
  const finding = entry.cause ?? sentence;
  const link = `/run/${path.split('/').map(encodeURIComponent).join('/')}`;
  const took =
    entry.durationMs === undefined ? '' : `took ${formatDuration(entry.durationMs * 1e6)}`;
  const facts = [path, nodes === undefined ? '' : counted(nodes, 'server'), took]
    .filter((fact) => fact !== '')
    .join(', ');
  const system = [severalText(systems.map(systemWord), 'systems'), severalText(worlds, 'worlds')]
    .filter((part) => part !== '')
    .join(', ');
  return html`<tr title="${facts}"><td class="pick">${pick}</td><td class="result">${verdictCell(entry)}</td>
<td class="finding" title="${sentence}">${entry.hasReport ? html`<a href="${link}/report.html">${finding}</a>` : finding}</td>
<td class="system">${system}</td><td class="workload">${severalText(workloads, 'workloads')}</td>
<td class="faults" title="${faults.join(', ')}">${severalText(faults, 'kinds') || 'no faults'}</td><td class="seed"><code>${seed}</code></td>
<td class="time">${timeOf(entry)}</td></tr>`;
}

/** The project's own ZooKeeper servers have this name in all commands. */
const systemWord = (name: string): string => (name === 'zookeeper' ? 'umpire' : name);

/** Shortens a long list, so that each run stays on one line. */
const severalText = (names: readonly string[], many: string): string =>
  names.length > 2 ? `${names.length} ${many}` : names.join(', ');

function verdictCell({ verdict, plantedBugs }: StoreEntry): Html {
  if (verdict === undefined) return html`<span class="badge unfinished">Unfinished</span>`;
  return plantedBugs.length > 0 ? plantedBadge(verdict) : verdictBadge(verdict);
}
