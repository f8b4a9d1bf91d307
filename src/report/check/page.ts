/**
 * The verdict on one history as one self-contained HTML file that needs no script: the operations that
 * contradict each other and why no order is legal, or the order that was found.
 */

import { counted, formatCount } from '../../base/counted.ts';
import { HELPERS_NOTE, ORDERS_TITLE } from '../../checker/linearizability/verdict-words.ts';
import { sentenceCase } from '../../checker/report.ts';
import { type Html, html } from '../html.ts';
import { type Headline, headline, renderPage } from '../page.ts';
import { verdictIcon } from '../verdict-badge.ts';
import type { CheckPageInput, PageOperation, PagePart, PageWayOut } from './input.ts';
import { drawLanes } from './lanes.ts';
import { checkStyle } from './style.ts';

type Verdict = CheckPageInput['verdict'];
type Part<V extends Verdict> = Extract<PagePart, { readonly verdict: V }>;

const icons = {
  linearizable: 'pass',
  'non-linearizable': 'violation',
  unknown: 'unknown',
} as const;
const words = {
  linearizable: 'linearizable',
  'non-linearizable': 'not linearizable',
  unknown: 'unknown',
} as const;

/** Parts that are drawn; the table has all. */
const MAX_DRAWN = { linearizable: 4, 'non-linearizable': 12, unknown: 12 };

export function renderCheckPage(input: CheckPageInput): string {
  const { title, model, verdict, operations, parts, cpuMs } = input;
  const bad = parts
    .filter((part) => part.verdict === 'non-linearizable')
    .slice(0, MAX_DRAWN['non-linearizable']);
  const open = parts.filter((part) => part.verdict === 'unknown').slice(0, MAX_DRAWN.unknown);
  const good = parts
    .filter((part) => part.verdict === 'linearizable')
    .slice(0, MAX_DRAWN.linearizable);
  const drawn = bad.length + open.length + good.length;
  const facts: Headline['facts'] = [
    ['model', html`<code>${model}</code>`],
    ['operations', formatCount(operations)],
    ...(parts.length > 1
      ? [['keys, each checked separately', formatCount(parts.length)] as const]
      : []),
    ['processor time', `${cpuMs.toFixed(1)} ms`],
  ];
  return renderPage({
    title: `${title}: ${words[verdict]}`,
    about: ['history', title],
    style: checkStyle,
    body: html`${headline({
      verdict: icons[verdict],
      title: sentenceCase(words[verdict]),
      sentence: finding(input),
      meaning: meaning(input),
      facts,
    })}
${bad.map(violation)}
${open.map(undecided)}
${good.map(certificate)}
${drawn === parts.length ? '' : html`<p class="quiet">This page has diagrams for ${drawn} of ${counted(parts.length, 'key')}.</p>`}
${parts.length > 1 ? partTable(parts) : ''}`,
  });
}

const badge = (verdict: Verdict): Html =>
  html`<span class="badge ${icons[verdict]}">${verdictIcon(icons[verdict])}${words[verdict]}</span>`;

/** The most useful sentence of the page. */
function finding({ verdict, parts }: CheckPageInput): string {
  const part = parts.find((one) => one.verdict === verdict);
  if (part === undefined || part.verdict === 'linearizable')
    return 'Umpire found a valid order of all operations, and verified it with the model.';
  const why = part.verdict === 'unknown' ? part.cause : reasonOf(part);
  return part.key === '' ? `${sentenceCase(why)}.` : `Key ${part.key}: ${why}.`;
}

const reasonOf = ({ reasons }: Part<'non-linearizable'>): string =>
  reasons[0] ?? 'there is no valid order';

function meaning({ verdict, parts }: CheckPageInput): string {
  if (verdict === 'unknown') return 'The check ended without a verdict. This is not a pass.';
  const definition =
    'A history is linearizable if each operation appears to take effect at a single moment between its request and its response.';
  const failed = parts.filter((part) => part.verdict === 'non-linearizable').length;
  if (failed === 0 || parts.length === 1) return definition;
  return `${definition} Umpire found a violation in ${failed} of ${counted(parts.length, 'key')}.`;
}

function heading(part: PagePart): Html {
  const { key, operations, crashed } = part;
  const crashes = crashed === 0 ? '' : `, ${formatCount(crashed)} without a response`;
  return html`<h2>${key === '' ? 'The history' : html`Key <code>${key}</code>`} ${badge(part.verdict)}
<span class="quiet">${counted(operations, 'operation')}${crashes}</span></h2>`;
}

function violation(part: Part<'non-linearizable'>): Html {
  const { key, reasons, title, core, named, around, waysOut, blocked, proof } = part;
  const bars = [
    ...core.map((operation) => {
      return { operation, kind: operation.row === blocked ? 'blocked' : 'core' } as const;
    }),
    ...named.map((operation) => ({ operation, kind: 'named' }) as const),
  ];
  const beside = around.filter(({ row }) => !named.some((operation) => operation.row === row));
  // Without keys, the banner already gives the reason.
  return html`<section class="part">${heading(part)}
${key === '' ? '' : html`<p class="why">${sentenceCase(reasonOf(part))}.</p>`}
${core.length === 0 ? '' : html`<h3>${title}</h3>${drawLanes({ bars, isWhole: true, label: title })}`}
${ways(waysOut)}${lineTable([...core, ...named])}
<p class="quiet">${proof.join(' ')}</p>
${
  beside.length === 0
    ? ''
    : html`<details><summary>Also show ${counted(beside.length, 'operation')} that ran at the same time</summary>
${drawLanes({
  bars: [...beside.map((operation) => ({ operation, kind: 'around' }) as const), ...bars],
  label: 'The contradiction and the operations that ran at the same time',
})}</details>`
}
${
  reasons.length <= 1
    ? ''
    : html`<details><summary>Why the response is wrong in each state that earlier operations could have produced</summary>
<ul>${reasons.map((reason) => html`<li>${reason}</li>`)}</ul></details>`
}</section>`;
}

function ways(waysOut: readonly PageWayOut[]): Html {
  if (waysOut.length === 0) return html``;
  const step = ({ text, isOfCore, isUnanswered }: PageWayOut['order'][number]): Html => {
    const style = isUnanswered ? 'other perhaps' : isOfCore ? '' : 'other';
    return html`<code class="${style}">${isUnanswered ? 'perhaps ' : ''}${text}</code><span class="quiet">then</span>`;
  };
  const hasOthers = waysOut.some(({ order }) => order.some(({ isOfCore }) => !isOfCore));
  return html`<h3>${ORDERS_TITLE}</h3><ol class="ways">${waysOut.map(
    ({ order, next, reason }) =>
      html`<li>${order.map(step)}<code class="stuck">${next}</code><span>but ${reason}</span></li>`,
  )}</ol>${hasOthers ? html`<p class="quiet">${HELPERS_NOTE}</p>` : ''}`;
}

function lineTable(operations: readonly PageOperation[]): Html {
  const known = operations.filter(({ lines }) => lines !== '').sort((a, b) => a.row - b.row);
  if (known.length === 0) return html``;
  return html`<h3>Where to find them in the history</h3><table class="compact">
<thead><tr><th>Request and response</th><th>Process</th><th>Operation</th></tr></thead><tbody>${known.map(
    ({ lines, process, text, end }) =>
      html`<tr><td>${lines}${end === null ? ', no response' : ''}</td><td>${process}</td><td><code>${text}</code></td></tr>`,
  )}</tbody></table>`;
}

function undecided(part: Part<'unknown'>): Html {
  const { cause, passed, total, progress } = part;
  const share = total === 0 ? 0 : Math.round((100 * passed) / total);
  const meter = html`<div class="meter"><div style="width:${share}%"></div></div><p class="quiet">${progress}</p>`;
  return html`<section class="part">${heading(part)}
<p class="why">${sentenceCase(cause)}.</p>${passed === 0 ? '' : meter}</section>`;
}

function certificate(part: Part<'linearizable'>): Html {
  const { order, orderLength, leftOut, method } = part;
  const operations = order.map(({ operation }) => operation);
  const bars = [
    ...leftOut.map((operation) => ({ operation, kind: 'unused' }) as const),
    ...operations.map((operation) => ({ operation, kind: 'plain' }) as const),
  ];
  const isWhole = order.length === orderLength;
  const shown = isWhole
    ? ''
    : ` The diagram shows the first ${order.length} of ${counted(orderLength, 'operation')}.`;
  return html`<section class="part">${heading(part)}
<p class="quiet">Umpire found this order by ${method}.${shown}</p>
${drawLanes({ bars, points: operations, label: 'A valid order of the operations' })}
<details><summary>The order, step by step</summary><div class="scroll"><table class="compact">
<thead><tr><th class="number">#</th><th>Process</th><th>Operation</th><th>State afterwards</th></tr></thead><tbody>
${order.map(
  ({ operation, state }, at) =>
    html`<tr><td class="number">${at + 1}</td><td>${operation.process}</td>
<td><code>${operation.text}</code></td><td><code>${state}</code></td></tr>`,
)}</tbody></table></div></details></section>`;
}

function partTable(parts: readonly PagePart[]): Html {
  return html`<section><details><summary>All ${counted(parts.length, 'key')}</summary><div class="scroll"><table>
<thead><tr><th>Key</th><th>Verdict</th><th class="number">Operations</th><th class="number">Without a response</th>
<th>Checked by</th></tr></thead><tbody>
${parts.map(
  ({ key, verdict, operations, crashed, method }) =>
    html`<tr><td><code>${key}</code></td><td>${badge(verdict)}</td>
<td class="number">${operations}</td><td class="number">${crashed}</td><td>${verdict === 'unknown' ? '' : method}</td></tr>`,
)}</tbody></table></div></details></section>`;
}
