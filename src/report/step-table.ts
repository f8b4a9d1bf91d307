/** The steps of a model beside what the servers did. For a run in lockstep, the rows also form a sequence diagram. */
import { counted } from '../base/counted.ts';
import type { ComparedStep } from '../harness/plan/behaviour.ts';
import { type Html, html } from './html.ts';

/** So many steps before a difference are in sight. */
const LEAD_STEPS = 9;

export function stepTable(steps: readonly ComparedStep[], nodes: number): Html {
  const isDrawn = steps.some(({ arrows }) => arrows !== undefined);
  const lanes = Array.from({ length: isDrawn ? nodes : 0 }, (_, index) => `s${index + 1}`);
  const rows = steps.map((step, place) => stepRow(step, place + 1, lanes));
  const names = html`<th class="place"></th><th class="lanes"><div>${lanes.map((lane) => html`<span>${lane}</span>`)}</div></th>`;
  const table = (shown: readonly Html[]): Html =>
    html`<table class="steps ${isDrawn ? 'drawn' : ''}" style="--lanes:${lanes.length}"><thead><tr>${isDrawn ? names : ''}
<th>The model's step</th><td class="sign"></td><th>What the servers did</th></tr></thead><tbody>${shown}</tbody></table>`;
  const earlier = steps.findIndex(({ differences }) => differences !== undefined) - LEAD_STEPS;
  if (earlier <= 0) return table(rows);
  return html`<details><summary>${counted(earlier, 'earlier step')}, without any difference</summary>${table(rows.slice(0, earlier))}</details>
${table(rows.slice(earlier))}`;
}

function stepRow(step: ComparedStep, number: number, lanes: readonly string[]): Html {
  const { model, servers, isFollowed, isInjected, arrows, note, differences, doubt } = step;
  const drawing =
    arrows &&
    html`<td class="place">${number}</td><td class="lanes">${arrows.map((arrow) => arrowOf(arrow, lanes))}</td>`;
  const found = [...(differences ?? []), ...(doubt === undefined ? [] : [doubt])];
  const kind = differences !== undefined ? 'differs' : isInjected === true ? 'injected' : '';
  return html`<tr class="${kind}">${drawing ?? ''}<td>${model}${note === undefined ? '' : html`<em>${note}</em>`}</td>
<td class="sign">${isFollowed ? '=' : html`<b>≠</b>`}</td><td>${servers}${found.map((text) => html`<strong>${text}</strong>`)}</td></tr>`;
}

/** A step without a message is a dot on its lane. */
function arrowOf(
  { from, to = from, text }: NonNullable<ComparedStep['arrows']>[number],
  lanes: readonly string[],
): Html {
  const [start, end] = [lanes.indexOf(from), lanes.indexOf(to)];
  const place = `--first:${Math.min(start, end)};--span:${Math.abs(end - start)}`;
  if (start === end) return html`<div class="alone" style="${place}"></div>`;
  return html`<div class="${end < start ? 'leftwards' : 'rightwards'}" style="${place}" title="${from} to ${to}">${text}</div>`;
}

export const stepStyle = `
table.steps{font-size:13px;table-layout:fixed;min-width:0}
.steps td,.steps th{padding:4px 8px 4px 0;white-space:normal;overflow-wrap:anywhere}
.steps .sign{width:24px}
.steps em,.steps strong{display:block;font-style:normal;font-weight:600;color:var(--accent)}
.steps strong,.steps .differs .sign{color:var(--violation)}
.drawn thead{position:sticky;top:0;z-index:1;background:var(--panel)}
.drawn .injected{background:var(--fault-soft)}
.drawn .differs{--accent:var(--violation);background:color-mix(in srgb,var(--violation) var(--tint),var(--panel));outline:2px solid var(--violation)}
.drawn .place{width:38px;text-align:right;color:var(--quiet)}
.drawn .lanes{--lane:calc(100%/var(--lanes));width:36%;padding:4px 0 8px}
.drawn .lanes+*{width:23%}
.drawn th.lanes div{display:flex;justify-content:space-around;text-transform:none}
.drawn td.lanes{background:linear-gradient(90deg,#0000 calc(50% - 1px),var(--line) 0 calc(50% + 1px),#0000 0) 0 0/var(--lane) 100%}
.drawn td.lanes div{position:relative;display:flex;justify-content:center;height:17px;margin-left:calc((var(--first) + .5)*var(--lane));width:calc(var(--span)*var(--lane));border-bottom:2px solid var(--accent);font-size:11px;line-height:13px;white-space:nowrap}
.drawn td.lanes div::after{content:"";position:absolute;bottom:-5px;width:8px;height:8px;background:var(--accent)}
.drawn .rightwards::after{right:-1px;clip-path:polygon(0 0,100% 50%,0 100%)}
.drawn .leftwards::after{left:-1px;clip-path:polygon(100% 0,0 50%,100% 100%)}
.drawn td.lanes .alone::after{left:-4px;bottom:1px;border-radius:50%}
@media (max-width:700px){
.drawn tr{display:grid;grid-template-columns:28px 20px 1fr;border-bottom:1px solid var(--line)}
table.drawn td,table.drawn th{border:0}
.drawn .place{grid-row:span 3;width:auto;white-space:nowrap}
.drawn .lanes,.drawn .lanes+*{grid-column:span 2;width:auto}
}
`;
