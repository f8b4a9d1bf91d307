/** The page of a comparison: the same table as in the terminal, and all systems on one time axis. It needs no script. */
import type { DeadProvider, DiscoveryNumbers, Strip } from '../../checker/discovery/measure.ts';
import type { Verdict } from '../../harness/interfaces/result.ts';
import { formatDuration } from '../format.ts';
import { type Html, html } from '../html.ts';
import { headline, renderPage } from '../page.ts';
import { verdictBadge, verdictWord } from '../verdict-badge.ts';
import { type ComparedSystem, columnTitle, comparisonRows, describeFault } from './rows.ts';

export interface ComparisonInput {
  readonly verdict: Verdict;
  readonly sentence: string;
  readonly systems: readonly ComparedSystem[];
  readonly world: string;
  readonly fault: string;
  readonly seed: string;
  readonly commit: string | null;
  readonly date: string;
  readonly durationMs: number;
  readonly environment: Readonly<Record<string, string>>;
  readonly replay: readonly string[];
}

export function renderComparison(input: ComparisonInput): string {
  const { verdict, sentence, systems, world, fault, seed, replay } = input;
  return renderPage({
    title: `${verdictWord[verdict]}: ${systems.map(({ title }) => title).join(' and ')}`,
    about: ['comparison', input.date],
    style,
    body: html`${headline({
      verdict,
      sentence,
      replay,
      facts: [
        ['world', world],
        ['fault', fault],
        ['seed', seed],
        ['took', formatDuration(input.durationMs * 1e6)],
        ['commit', input.commit?.slice(0, 12) ?? 'unknown'],
        ...Object.entries(input.environment),
      ],
    })}
<section id="time"><h2>What consumers were answered</h2>
<p class="legend"><span><i class="current"></i>current list</span><span><i class="stale"></i>old list</span>
<span><i class="refused"></i>no answer</span><span><i class="cut"></i>${fault}</span></p>
${drawing(systems)}</section>
<section id="numbers"><h2>In numbers</h2>${table(systems)}
<p class="quiet">A list is old if it lacks a provider that is registered and alive, or has one that is gone. Consumers know a
provider if one that lives on their side is in their list, or in the last list that they got.</p></section>
<section id="promises"><h2>The properties of each</h2>${promises(systems)}</section>
<footer>Written by Umpire. One file, no network, no script.</footer>`,
  });
}

function table(systems: readonly ComparedSystem[]): Html {
  return html`<div class="scroll"><table class="compared"><thead><tr><th></th>${systems.map(
    (system) => html`<th scope="col">${columnTitle(system)}</th>`,
  )}</tr></thead><tbody>${comparisonRows(systems).map(({ name, cells }) =>
    cells.length === 0
      ? html`<tr class="heading"><th scope="rowgroup" colspan="${systems.length + 1}">${name}</th></tr>`
      : html`<tr><th scope="row" class="${name.startsWith(' ') ? 'inner' : ''}">${name.trim()}</th>${cells.map(
          (cell) => html`<td>${cell}</td>`,
        )}</tr>`,
  )}</tbody></table></div>`;
}

function promises(systems: readonly ComparedSystem[]): Html {
  const rows = systems.flatMap((system) =>
    system.result.checks
      .filter(({ checker }) => ['current-lists', 'nodes-answer', 'agreement'].includes(checker))
      .map(
        (
          check,
        ) => html`<tr><th scope="row">${system.title}</th><td>${check.promise ?? check.checker}</td>
<td>${verdictBadge(check.verdict)}</td><td>${check.summary}</td></tr>`,
      ),
  );
  const links = systems.map(
    ({ title, link, timings }) =>
      html`<li><a href="${link}">${title}: the whole run</a>, with ${timings}</li>`,
  );
  return html`<div class="scroll"><table><tbody>${rows}</tbody></table></div><ul>${links}</ul>`;
}

/** All systems share one axis, from the first operation to the end of the longest run. */
function drawing(systems: readonly ComparedSystem[]): Html {
  const endMs = Math.max(1, ...systems.map(({ numbers }) => numbers?.durationMs ?? 0));
  const share = (ms: number): string => `${((100 * ms) / endMs).toFixed(2)}%`;
  const place = (fromMs: number, untilMs: number): string =>
    `left:${share(fromMs)};width:${share(Math.max(0, untilMs - fromMs))}`;
  const cutOf = ({ cut }: DiscoveryNumbers): Html | string =>
    cut === undefined ? '' : html`<i class="cut" style="${place(cut.fromMs, cut.untilMs)}"></i>`;
  const strip = ({ state, fromMs, untilMs }: Strip): Html =>
    html`<i class="${state}" style="${place(fromMs, untilMs)}" title="${titles[state]}: ${between(fromMs, untilMs)}"></i>`;
  const lane = (name: string, about: string, numbers: DiscoveryNumbers, parts: readonly Html[]) =>
    html`<div class="lane"><span>${name}<small>${about}</small></span><div class="track">${cutOf(numbers)}${parts}</div></div>`;
  const dead = (numbers: DiscoveryNumbers) => (provider: DeadProvider) => {
    const { address, end, atMs, listedForMs } = provider;
    const about =
      listedForMs === 0
        ? `${end}, then not listed`
        : `${end}, listed for ${formatDuration(listedForMs * 1e6)}`;
    const until = atMs + listedForMs;
    const bar = html`<i class="ghost" style="${place(atMs, until)}" title="${address} ${about}"></i>`;
    return lane(address, about, numbers, [bar]);
  };
  return html`<div class="lanes">${systems.map((system) => {
    const { numbers } = system;
    if (numbers === undefined)
      return html`<h3>${columnTitle(system)}</h3><p>The run has no result.</p>`;
    const { cut, victims } = numbers;
    const aboutNode = (node: number): string =>
      cut !== undefined && victims?.nodes.includes(node) === true ? describeFault(cut.kind) : '';
    return html`<h3>${columnTitle(system)}</h3>${[...numbers.strips].map(([node, strips]) =>
      lane(`server ${node}`, aboutNode(node), numbers, strips.map(strip)),
    )}${numbers.dead.map(dead(numbers))}`;
  })}<div class="lane axis"><span></span><div class="track">${ticks(endMs).map(
    (ms) =>
      html`<b style="left:${share(ms)}">${ms < 60_000 ? `${ms / 1000} s` : `${ms / 60_000} min`}</b>`,
  )}</div></div></div>`;
}

const titles: Readonly<Record<Strip['state'], string>> = {
  current: 'current lists',
  stale: 'old lists',
  refused: 'no answer',
};

function between(fromMs: number, untilMs: number): string {
  return `${formatDuration(fromMs * 1e6)} to ${formatDuration(untilMs * 1e6)}`;
}

const steps = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600];

/** At most four, in whole steps. */
function ticks(endMs: number): readonly number[] {
  const stepMs = 1000 * (steps.find((seconds) => endMs / (1000 * seconds) <= 4) ?? 7200);
  return Array.from({ length: Math.floor(endMs / stepMs) }, (_, index) => (index + 1) * stepMs);
}

const style = `
.lanes h3{margin:18px 0 6px}
.lane{display:grid;grid-template-columns:minmax(180px,15%) 1fr;gap:12px;align-items:center;margin:3px 0}
.lane span{font-size:13px;line-height:1.25}
.lane small{display:block;color:var(--quiet);font-size:12px}
.track{position:relative;height:22px;background:color-mix(in srgb,var(--quiet) 8%,var(--panel));border-radius:3px}
.track i{position:absolute;top:4px;bottom:4px;border-radius:2px}
.track i.cut{top:-4px;bottom:-4px;border-radius:0}
.cut{background:var(--fault-soft);border-left:2px solid var(--fault);border-right:2px solid var(--fault)}
.current{background:var(--pass)}
.stale{background:repeating-linear-gradient(135deg,var(--info) 0 4px,var(--info-soft) 4px 8px)}
.refused{background:var(--panel);border:1.5px dashed var(--violation)}
.track i.ghost{top:8px;bottom:8px;min-width:3px;background:var(--info)}
.axis .track{background:none;height:20px}
.axis b{position:absolute;transform:translateX(-100%);padding-right:5px;border-right:1px solid var(--quiet);line-height:1;font-weight:400;font-size:12px;color:var(--quiet);white-space:nowrap}
.legend{display:flex;flex-wrap:wrap;gap:6px 18px;font-size:13px;margin:0 0 8px}
.legend span{display:inline-flex;gap:7px;align-items:center}
.legend i{width:26px;height:13px;border-radius:2px}
.compared th{text-align:left;font-weight:400}
.compared thead th,.compared .heading th{font-weight:600}
.compared .inner{padding-left:26px}
@media (max-width:640px){.scroll table.compared{min-width:0;font-size:13px}.compared th,.compared td{padding-right:8px}.compared .inner{padding-left:10px}.lane{grid-template-columns:1fr;gap:2px}.lane small{display:inline;margin-left:8px}.axis span{display:none}}
`;
