/** A grid of workloads and families of faults for each world. It fits the screen of a phone. */
import { counted, formatCount } from '../base/counted.ts';
import type { RunResult } from '../harness/interfaces/result.ts';
import { type Coverage, coverageOf } from '../harness/judge/coverage.ts';
import { searchNameOf } from '../harness/judge/search.ts';
import { familyOf } from '../harness/nemesis/faults.ts';
import { type Html, html } from './html.ts';
import type { PortfolioRow } from './input.ts';

export function coverageSection(rows: readonly PortfolioRow[]): Html {
  // Searches and runs that a model drives inject no faults. They have their own sections.
  const results = rows
    .map(({ result }) => result)
    .filter((result) => result.driven === undefined && searchNameOf(result) === undefined);
  const worlds = [...new Set(results.map(({ world }) => world))].sort();
  return html`<section id="tested"><h2>What was tested</h2>
<p class="quiet caption">Rows are workloads, and columns are families of faults. Each number counts the verified faults that overlapped
the workload's operations. ✕ means that one of these runs had a violation.${results.length === rows.length ? '' : ' Searches and runs that follow a model are not included.'}</p><div class="grids">${worlds.map(
    (world) =>
      grid(
        world,
        results.filter((result) => result.world === world),
      ),
  )}</div></section>`;
}

const FIRST_FAMILIES = ['partition', 'crash', 'clock'];

function grid(world: string, results: readonly RunResult[]): Html {
  const cells = coverageOf(results);
  const broken = coverageOf(results.filter(({ verdict }) => verdict === 'violation'));
  const faultless = results.filter(({ faults }) => faults.length === 0);
  const workloads = [...new Set([...cells, ...faultless].map(({ workload }) => workload))].sort();
  const filled = [...cells.filter(({ verified }) => verified > 0), ...broken];
  const tested = new Set(filled.map(({ family }) => family).sort());
  const families = [...new Set(FIRST_FAMILIES).intersection(tested).union(tested)];
  const planned = new Set(results.flatMap(({ nemesis }) => nemesis.map(familyOf)).sort());
  const untested = [...planned.difference(tested)].filter((name) => name !== 'none');
  const cell = (workload: string, family: string): Html => {
    const isHere = (one: Coverage): boolean => one.workload === workload && one.family === family;
    const verified = cells.find(isHere)?.verified ?? 0;
    if (broken.some(isHere)) return html`<td class="violation">${formatCount(verified)} ✕</td>`;
    return verified === 0 ? html`<td>—</td>` : html`<td class="pass">${formatCount(verified)}</td>`;
  };
  return html`<div class="scroll"><table class="grid compact"><caption><b>${world}</b>
<span class="quiet">${counted(results.length, 'run')}</span></caption>
<thead><tr><td></td>${families.map((family) => html`<th scope="col"><span>${family}</span></th>`)}</tr></thead>
<tbody>${workloads.map(
    (workload) =>
      html`<tr><th scope="row">${workload}</th>${families.map((family) => cell(workload, family))}</tr>`,
  )}</tbody></table>${untested.length === 0 ? '' : html`<p class="quiet untested">Planned, but without a verified fault: ${untested.join(', ')}</p>`}</div>`;
}

export const coverageStyle = `
.caption{margin:0 0 12px}
.grids{display:flex;flex-wrap:wrap;gap:18px 40px;align-items:flex-start}
table.grid{width:auto;min-width:0;border-collapse:separate;border-spacing:2px;font-size:13px}
.untested{margin:6px 0 0;font-size:13px}
.grid caption{text-align:left;font-size:15px}
table.grid th,table.grid td{padding:2px 8px;border:0;text-align:center;white-space:nowrap;font-weight:400}
table.grid th[scope=row]{text-align:left;padding-left:0}
.grid td{color:var(--tone,var(--quiet));border-radius:3px;font-variant-numeric:tabular-nums}
.grid td[class]{background:color-mix(in srgb,var(--tone) 14%,var(--panel))}
@media (max-width:1100px){
table.grid{font-size:12px}
table.grid th,table.grid td{padding:2px 3px;min-width:26px;vertical-align:bottom}
.grid thead span{writing-mode:vertical-rl;transform:rotate(180deg)}
}
`;
