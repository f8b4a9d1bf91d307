/** The results of a store over time: one column for each run, or for as many runs in a row as share a column. */
import { formatCount } from '../../base/counted.ts';
import { type Verdict, verdicts } from '../../checker/verdict.ts';
import { type Html, html } from '../html.ts';
import { verdictWord } from '../verdict-badge.ts';
import { addressOf, kindOf, PLANTED, type StoreFilter } from './filter.ts';
import type { StoreEntry } from './read-store.ts';

/** Columns that are still wide enough on a phone. */
const COLUMNS_MAX = 100;

const kinds = [...verdicts.filter((verdict) => verdict !== 'pass'), 'unfinished', PLANTED, 'pass'];

/** A column shows these colours from top to bottom. All other verdicts share the colour `trouble`. */
const styles = ['violation', 'trouble', PLANTED, 'pass'] as const;
const styleOf = (kind: string): string => styles.find((style) => style === kind) ?? 'trouble';

const wordOf = (kind: string): string =>
  kind === PLANTED ? 'planted bug' : (verdictWord[kind as Verdict] ?? kind).toLowerCase();

/** `entries`: the newest first. The strip has the newest at its right end. */
export function resultStrip(entries: readonly StoreEntry[], filter: StoreFilter): Html {
  if (entries.length < 2) return html``;
  const size = Math.ceil(entries.length / COLUMNS_MAX);
  const columns: Html[] = [];
  for (let from = 0; from < entries.length; from += size) {
    columns.push(column(entries.slice(from, from + size), filter));
  }
  const links = tally(entries).map(
    ([kind, count]) =>
      html`<a class="${kind}" href="${addressOf({ ...filter, verdict: kind, until: '' })}">${wordOf(kind)} ${formatCount(count)}</a>`,
  );
  const day = (entry: StoreEntry | undefined): string => entry?.date.slice(0, 10) ?? '';
  return html`<div id="strip"><ol aria-label="Results over time">${columns.reverse()}</ol>
<p><span>${day(entries.at(-1))}</span><span>${links}</span><span>${day(entries[0])}</span></p></div>`;
}

function column(entries: readonly StoreEntry[], filter: StoreFilter): Html {
  const [newest] = entries as readonly [StoreEntry];
  const segments = styles.flatMap((style) => {
    const count = entries.filter((entry) => styleOf(kindOf(entry)) === style).length;
    return count === 0 ? [] : [html`<i class="${style}" style="flex-grow:${count}"></i>`];
  });
  const words =
    entries.length === 1
      ? `${timeOf(newest)}: ${newest.sentence}`
      : `${timeOf(entries.at(-1) as StoreEntry)} to ${timeOf(newest)}: ${tally(entries)
          .map(([kind, count]) => `${wordOf(kind)} ${count}`)
          .join(', ')}`;
  const isLater = filter.until !== '' && newest.date > filter.until;
  const address = addressOf({ ...filter, until: newest.date });
  return html`<li class="${isLater ? 'later' : ''}"><a href="${address}" title="${words}" aria-label="${words}">${segments}</a></li>`;
}

/** How many entries there are of each kind, the worst first. */
function tally(entries: readonly StoreEntry[]): (readonly [kind: string, count: number])[] {
  const counts = new Map<string, number>();
  for (const entry of entries) counts.set(kindOf(entry), (counts.get(kindOf(entry)) ?? 0) + 1);
  return kinds.flatMap((kind) => {
    const count = counts.get(kind);
    return count === undefined ? [] : [[kind, count] as const];
  });
}

/** Minutes, in UTC like the names of the directories. */
export function timeOf({ date }: StoreEntry): string {
  return date.slice(0, 16).replace('T', ' ');
}
