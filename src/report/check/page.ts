/**
 * The verdict on one history as one self-contained HTML file that needs no script: the operations that
 * contradict each other and why no order is legal, or the order that was found.
 */

import { counted, formatCount } from '../../base/counted.ts';
import { EXCERPT_TITLE } from '../../checker/linearizability/describe-verdict.ts';
import { type Html, html } from '../html.ts';
import { type Headline, headline, renderPage } from '../page.ts';
import { verdictIcon } from '../verdict-badge.ts';
import type { CheckPageInput, PagePart, PageWayOut } from './input.ts';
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
  const { title, model, verdict, operations, parts, steps, cpuMs } = input;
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
    ['parts', formatCount(parts.length)],
    ['search steps', formatCount(steps)],
    ['CPU', `${cpuMs.toFixed(1)} ms`],
  ];
  return renderPage({
    title: `${title}: ${words[verdict]}`,
    about: ['history', title],
    style: checkStyle,
    body: html`${headline({
      verdict: icons[verdict],
      title: capitalized(words[verdict]),
      sentence: sentence(input),
      meaning: '',
      facts,
    })}
${bad.map(violation)}
${open.map(undecided)}
${good.map(certificate)}
${drawn === parts.length ? '' : html`<p class="quiet">${drawn} of ${counted(parts.length, 'part')} are drawn.</p>`}
${parts.length > 1 ? partTable(parts) : ''}`,
  });
}

const capitalized = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1);

const badge = (verdict: Verdict): Html =>
  html`<span class="badge ${icons[verdict]}">${verdictIcon(icons[verdict])}${words[verdict]}</span>`;

function sentence({ verdict, parts }: CheckPageInput): string {
  if (verdict === 'linearizable') {
    return (
      'An order of all operations was found that fits real time and the model. It was replayed step by step ' +
      'by a validator that shares no code with the engines.'
    );
  }
  if (verdict === 'unknown') {
    return 'The budget ended before a verdict was reached. This is not a pass.';
  }
  const failed = parts.filter((part) => part.verdict === 'non-linearizable').length;
  return parts.length === 1
    ? 'No order of the operations fits real time and the model.'
    : `${failed} of ${counted(parts.length, 'part')} cannot be ordered. Parts are independent, so one is enough.`;
}

function heading(part: PagePart): Html {
  const { key, engine, operations, crashed } = part;
  const crashes = crashed === 0 ? '' : `, ${crashed} without an answer`;
  return html`<h2>${key === '' ? 'The history' : html`Part <code>${key}</code>`} ${badge(part.verdict)}
<span class="quiet">${counted(operations, 'operation')}${crashes} · ${engine}</span></h2>`;
}

function violation(part: Part<'non-linearizable'>): Html {
  const {
    reasons,
    core,
    named,
    around,
    waysOut,
    blocked,
    confirmedBy,
    isIrreducible,
    isExcerpt,
    isProjected,
  } = part;
  const others = isProjected ? 'with other values left out' : 'with any outcome of the others';
  const title = isExcerpt ? EXCERPT_TITLE : `${coreTitle(core.length)}, ${others}`;
  const label = isExcerpt ? 'The last operations' : 'The operations that contradict one another';
  const bars = [
    ...core.map((operation) => {
      return { operation, kind: operation.row === blocked ? 'blocked' : 'core' } as const;
    }),
    ...named.map((operation) => ({ operation, kind: 'named' }) as const),
  ];
  const beside = around.filter(({ row }) => !named.some((operation) => operation.row === row));
  const proof = [
    confirmedBy === null ? 'Not confirmed by a second engine' : `Confirmed by ${confirmedBy}`,
    ...(isIrreducible ? ['this set is minimal'] : []),
  ];
  return html`<section class="part">${heading(part)}
<p class="why">${reasons[0] ?? 'No order fits.'}</p>
${core.length === 0 ? '' : html`<h3>${title}</h3>${drawLanes({ bars, isWhole: true, label })}`}
${ways(waysOut)}
<p class="quiet">${proof.join('; ')}.</p>
${
  beside.length === 0
    ? ''
    : html`<details><summary>With ${counted(beside.length, 'operation')} around</summary>
${drawLanes({
  bars: [...beside.map((operation) => ({ operation, kind: 'around' }) as const), ...bars],
  label: 'The contradiction and what ran beside it',
})}</details>`
}
${
  reasons.length <= 1
    ? ''
    : html`<details><summary>In every state that the operations before can lead to</summary>
<ul>${reasons.map((reason) => html`<li>${reason}</li>`)}</ul></details>`
}</section>`;
}

const coreTitle = (size: number): string =>
  size === 1 ? 'This operation is impossible' : `These ${size} operations contradict one another`;

function ways(waysOut: readonly PageWayOut[]): Html {
  if (waysOut.length === 0) return html``;
  return html`<h3>Why each way out is closed</h3><ol class="ways">${waysOut.map(
    ({ order, next, reason }) =>
      html`<li>${order.map(
        ({ text, isOfCore }) =>
          html`<code class="${isOfCore ? '' : 'perhaps'}">${isOfCore ? '' : 'perhaps '}${text}</code><span class="quiet">then</span>`,
      )}<code class="stuck">${next}</code><span>but ${reason}</span></li>`,
  )}</ol>`;
}

function undecided(part: Part<'unknown'>): Html {
  const { cause, passed, total, steps } = part;
  const share = total === 0 ? 0 : Math.round((100 * passed) / total);
  return html`<section class="part">${heading(part)}
<p class="why">${cause}</p><div class="meter"><div style="width:${share}%"></div></div>
<p class="quiet">${passed} of ${counted(total, 'answer')} passed in ${counted(steps, 'step')}.</p></section>`;
}

function certificate(part: Part<'linearizable'>): Html {
  const { order, orderLength, leftOut } = part;
  const operations = order.map(({ operation }) => operation);
  const bars = [
    ...leftOut.map((operation) => ({ operation, kind: 'around' }) as const),
    ...operations.map((operation) => ({ operation, kind: 'plain' }) as const),
  ];
  const isWhole = order.length === orderLength;
  const shown = isWhole
    ? ''
    : `The first ${order.length} of ${counted(orderLength, 'operation')}. `;
  return html`<section class="part">${heading(part)}
<p class="quiet">${shown}A point is the moment at which an operation takes effect; the line is the order.
${leftOut.length === 0 ? '' : 'Grey operations have none: they did not happen, or it is not known whether they did.'}</p>
${drawLanes({ bars, points: operations, label: 'A linearization' })}
<details><summary>The order, step by step</summary><div class="scroll"><table class="compact">
<thead><tr><th class="number">#</th><th>Process</th><th>Operation</th><th>State behind it</th></tr></thead><tbody>
${order.map(
  ({ operation, state }, at) =>
    html`<tr><td class="number">${at + 1}</td><td>${operation.process}</td>
<td><code>${operation.text}</code></td><td><code>${state}</code></td></tr>`,
)}</tbody></table></div></details></section>`;
}

function partTable(parts: readonly PagePart[]): Html {
  return html`<section><details><summary>All ${parts.length} parts</summary><div class="scroll"><table>
<thead><tr><th>Part</th><th>Verdict</th><th class="number">Operations</th><th class="number">Without answer</th>
<th class="number">Steps</th><th>Engine</th></tr></thead><tbody>
${parts.map(
  ({ key, verdict, operations, crashed, steps, engine }) =>
    html`<tr><td><code>${key}</code></td><td>${badge(verdict)}</td>
<td class="number">${operations}</td><td class="number">${crashed}</td><td class="number">${steps}</td><td>${engine}</td></tr>`,
)}</tbody></table></div></details></section>`;
}
