/** The parts of the page that work without JavaScript. */

import { counted, formatCount } from '../base/counted.ts';
import { type NodeWord, nodeWordOf } from '../base/node-word.ts';
import { violationsIn } from '../checker/findings.ts';
import type { HistoryEntry } from '../checker/history.ts';
import { sentenceCase } from '../checker/report.ts';
import { type Anomaly, type CheckResult, countAnomalies } from '../checker/verdict.ts';
import { availability } from '../harness/facts/answered.ts';
import { factsOf } from '../harness/facts/facts.ts';
import type { ProtocolView } from '../harness/interfaces/protocol-view.ts';
import {
  type FaultRecord,
  type Goal,
  type RunResult,
  requiredGoals,
} from '../harness/interfaces/result.ts';
import { explanationOf } from '../harness/judge/failure-groups.ts';
import { circumstancesOf } from '../harness/judge/finding-text.ts';
import { hasGeneratedOperations } from '../harness/plan/operations.ts';
import { clientLabel, formatDuration, formatShare, formatTime } from './format.ts';
import { escapeText, Html, html } from './html.ts';
import type { ReportInput } from './input.ts';
import { type ReportOperation, reportOperations, valueText } from './operations.ts';
import { commandBox } from './page.ts';
import { positionHeading, positionOf } from './positions.ts';
import { anomalyTimes } from './times.ts';
import { verdictBadge } from './verdict-badge.ts';

/** More anomalies of one checker than this are counted, not listed. */
const ANOMALIES_LISTED_MAX = 20;
/** Checkers whose first anomaly is shown without a click. */
const CHECKERS_OPEN_MAX = 3;
const OPERATIONS_PER_ANOMALY_MAX = 12;

export function whySection(input: ReportInput): Html {
  const { result } = input;
  const operations = reportOperations(input);
  const byEntry = new Map<number, ReportOperation>();
  for (const operation of operations) {
    byEntry.set(operation.invoke.index, operation);
    if (operation.completion !== undefined) byEntry.set(operation.completion.index, operation);
  }
  const timeOf = anomalyTimes(input);
  const word = nodeWordOf(input.plan);
  let number = 0;
  const cards: Html[] = [];
  for (const [rank, check] of result.checks.filter(hasAnomalies).entries()) {
    const listed = check.anomalies
      .slice(0, ANOMALIES_LISTED_MAX)
      .map((anomaly, position) =>
        anomalyCard(check, anomaly, number + position, byEntry, timeOf, word, input.protocol),
      );
    number += check.anomalies.length;
    // Open one example of each of the first checkers. The others open with a click.
    const open = rank < CHECKERS_OPEN_MAX ? 1 : 0;
    cards.push(...listed.slice(0, open), moreAnomalies(check, listed.slice(open), open));
  }
  // The headline has the first reason and its circumstances, and the cards have the reasons of the checkers.
  const run = { history: input.history, faults: result.faults };
  const told = circumstancesOf(violationsIn(result.checks), run, word);
  const { detail } = explanationOf(result, word);
  const shownMessages = result.checks.flatMap(({ anomalies }) =>
    anomalies.map(({ message }) => message),
  );
  const reasons = result.reasons.filter(
    (reason) =>
      !result.sentence.endsWith(reason) &&
      !told.includes(reason) &&
      reason !== detail &&
      !shownMessages.some((message) => reason.endsWith(message)),
  );
  if (reasons.length === 0 && cards.length === 0) return html``;
  const list =
    reasons.length === 0
      ? ''
      : html`<ul class="reasons">${reasons.map((reason) => html`<li>${reason}</li>`)}</ul>`;
  // If the verdict is a violation, show the anomalies first. They matter more than goals that were not reached.
  const parts = result.verdict === 'violation' ? [...cards, list] : [list, ...cards];
  return html`<section id="why"><h2>Why</h2>
${parts}</section>`;
}

const hasAnomalies = ({ anomalies }: CheckResult): boolean => anomalies.length > 0;

const listedOf = ({ anomalies }: CheckResult): number =>
  Math.min(anomalies.length, ANOMALIES_LISTED_MAX);

/** `141 from 1 checker, of which 20 are listed` */
export function findingsNote({ checks }: RunResult): string {
  const failed = checks.filter(hasAnomalies);
  const found = failed.reduce((sum, check) => sum + countAnomalies(check), 0);
  const listed = failed.reduce((sum, check) => sum + listedOf(check), 0);
  const cut = listed < found ? `, of which ${formatCount(listed)} are listed` : '';
  return `${formatCount(found)} from ${counted(failed.length, 'checker')}${cut}`;
}

/** `shown` findings of the checker come before this fold. */
function moreAnomalies(check: CheckResult, cards: readonly Html[], shown: number): Html {
  const [found, saved, listed] = [countAnomalies(check), check.anomalies.length, listedOf(check)];
  if (found === shown) return html``;
  const name = counted(found - shown, shown === 0 ? 'finding' : 'more finding');
  const others =
    saved > listed
      ? html` The timeline and <code>result.json</code> have ${formatCount(saved)}.`
      : ' The others were counted, but not saved.';
  const cut = html`<p class="quiet">This list has ${formatCount(listed)} of the checker's ${counted(found, 'finding')}.${others}</p>`;
  return html`<details class="more"><summary>${name} from the checker “${check.checker}”</summary>${listed < found ? cut : ''}${cards}</details>`;
}

/** A wide table scrolls sideways. The box takes the focus, so that the arrow keys can scroll it. */
export function scrollBox(name: string, table: Html): Html {
  return html`<div class="scroll" tabindex="0" role="group" aria-label="${name}">${table}</div>`;
}

function anomalyCard(
  check: CheckResult,
  anomaly: Anomaly,
  number: number,
  byEntry: ReadonlyMap<number, ReportOperation>,
  timeOf: (anomaly: Anomaly) => number,
  word: NodeWord,
  protocol: ProtocolView | undefined,
): Html {
  const position = positionOf(anomaly, protocol);
  const shown = new Set<ReportOperation>();
  for (const index of anomaly.entries) {
    const operation = byEntry.get(index);
    if (operation !== undefined) shown.add(operation);
  }
  const rows = [...shown].slice(0, OPERATIONS_PER_ANOMALY_MAX);
  const facts = [
    html`at <b>${formatTime(timeOf(anomaly))}</b>`,
    anomaly.path === undefined ? undefined : html`path <code>${anomaly.path}</code>`,
    position === undefined ? undefined : html`${protocol?.position ?? ''} <code>${position}</code>`,
    anomaly.nodes === undefined || anomaly.nodes.length === 0
      ? undefined
      : html`${word} <b>${anomaly.nodes.join(', ')}</b>`,
  ].filter((fact) => fact !== undefined);
  return html`<article class="anomaly" id="anomaly-${number + 1}">
<header><span class="flag">${number + 1}</span><h3>${anomaly.kind}</h3>
<span class="quiet">${check.checker}</span>
<a class="script" href="#finding=${number + 1}">Show in timeline</a></header>
<p class="message">${anomaly.message}</p>
<p class="facts">${facts.map((fact) => html`<span>${fact}</span>`)}</p>
${anomaly.story === undefined ? '' : html`<pre class="story">${anomaly.story.join('\n')}</pre>`}
${rows.length === 0 ? '' : operationTable(rows, word, protocol)}
${shown.size > rows.length ? html`<p class="quiet">… and ${counted(shown.size - rows.length, 'more operation')}.</p>` : ''}
</article>`;
}

function operationTable(
  operations: readonly ReportOperation[],
  word: NodeWord,
  protocol: ProtocolView | undefined,
): Html {
  const completions = operations.map(({ completion }) => completion);
  const heading = positionHeading(completions, protocol);
  const positionCell = ({ completion }: ReportOperation): Html | string =>
    heading === undefined
      ? ''
      : html`<td><code>${positionOf(completion, protocol) ?? '—'}</code></td>`;
  return scrollBox(
    'Operations of the finding',
    html`<table class="operations"><thead><tr><th class="number">Invoked</th>
<th class="number">Took</th><th class="number">Client</th><th>Operation</th><th>Outcome</th>
<th class="number">${sentenceCase(word)}</th>${heading === undefined ? '' : html`<th>${heading}</th>`}<th class="number">Index</th></tr></thead>
<tbody>${operations.map((operation) => operationRow(operation, positionCell(operation)))}</tbody></table>`,
  );
}

function operationRow(
  { invoke, completion, client, outcome }: ReportOperation,
  positionCell: Html | string,
): Html {
  const asked = valueText(invoke.value);
  const got = valueText(completion?.value);
  const answer = got === asked ? undefined : got;
  return html`<tr><td class="number">${formatTime(invoke.time)}</td>
<td class="number">${completion === undefined ? '—' : formatDuration(completion.time - invoke.time)}</td>
<td class="number">${clientLabel(client, invoke.op)}</td><td><b>${invoke.f}</b> ${keyCode(invoke)}
${asked === undefined ? '' : html`<code>${asked}</code>`}</td>
<td><span class="outcome ${outcome}">${outcome}</span> ${completion?.error ?? ''}
${answer === undefined ? '' : html`<code>${answer}</code>`}</td>
<td class="number">${completion?.node ?? '—'}</td>
${positionCell}
<td class="number"><a class="script" href="#op=${invoke.index}">${invoke.index}</a>
<noscript>${invoke.index}</noscript></td></tr>`;
}

function keyCode(entry: HistoryEntry): Html | string {
  return entry.key === undefined ? '' : html`<code>${entry.key}</code>`;
}

export function checkersSection(result: RunResult): Html {
  if (result.checks.length === 0) return html``;
  const times = result.checkMs ?? {};
  const hasTimes = result.checks.some(({ checker }) => times[checker] !== undefined);
  const rows = result.checks.map((check) => {
    const ms = times[check.checker];
    const { findings = {}, excused = {} } = check;
    const allowed = Object.entries(findings).filter(([name]) => !Object.hasOwn(excused, name));
    return html`<tr><th scope="row">${check.checker}${
      check.promise === undefined ? '' : html`<br><span class="quiet">${check.promise}</span>`
    }</th><td>${verdictBadge(check.verdict)}</td>
<td class="number">${formatCount(countAnomalies(check))}</td><td>${check.items}: ${formatCount(check.looked)}</td>
${hasTimes ? html`<td class="number">${ms === undefined ? '—' : (ms / 1000).toFixed(2)}</td>` : ''}</tr>
<tr class="continued"><td colspan="${hasTimes ? 5 : 4}">${check.summary}${countsLine('Allowed', allowed)}${countsLine('Not counted as violations', Object.entries(excused))}</td></tr>`;
  });
  const table = html`<table>
<thead><tr><th>Checker</th><th>Verdict</th><th class="number">Findings</th><th>What it checked</th>
${hasTimes ? html`<th class="number">Seconds</th>` : ''}</tr></thead>
<tbody>${rows}</tbody></table>`;
  return html`<section id="checkers"><h2>Checkers</h2>${scrollBox('Checkers', table)}${notJudgedList(result)}</section>`;
}

function countsLine(title: string, counts: readonly (readonly [string, number])[]): Html | string {
  if (counts.length === 0) return '';
  const text = counts.map(([name, count]) => `${formatCount(count)} ${name}`).join(', ');
  return html`<br><span class="quiet">${title}: ${text}</span>`;
}

function notJudgedList({ notJudged = {} }: RunResult): readonly Html[] {
  return [...new Set(Object.values(notJudged))].map((reason) => {
    const names = Object.keys(notJudged).filter((name) => notJudged[name] === reason);
    return html`<p class="quiet">Not checked (${reason}): ${names.join(', ')}.</p>`;
  });
}

function step(fault: FaultRecord, time: number | undefined, name: string): Html {
  if (time === undefined) return html`<td class="missing">not ${name}</td>`;
  const delay = time - fault.requested;
  const text = name === 'requested' ? formatTime(time) : `+${formatDuration(Math.max(0, delay))}`;
  return html`<td class="number" title="${formatTime(time)}">${text}</td>`;
}

export function faultsSection(result: RunResult): Html {
  const rows = result.faults.map(
    (fault) => html`<tr><th scope="row">${fault.kind} <span class="quiet">${fault.id}</span></th>
<td>${fault.nodes.join(', ') || '—'}</td>${step(fault, fault.requested, 'requested')}
${step(fault, fault.applied, 'applied')}${step(fault, fault.verified, 'verified')}
${step(fault, fault.healed, 'healed')}${step(fault, fault.healVerified, 'verified healed')}
<td class="number">${formatCount(fault.overlappedOperations)}</td></tr>
<tr class="continued"><td colspan="8">${fault.evidence === '' ? '' : `Evidence: ${fault.evidence}`}</td></tr>`,
  );
  return html`<section id="faults"><h2>Faults</h2>
${
  rows.length === 0
    ? html`<p class="quiet">No fault was injected in this run.</p>`
    : scrollBox(
        'Faults',
        html`<table><thead><tr><th>Fault</th><th>Nodes</th>
<th class="number">Requested</th><th class="number">Applied</th><th class="number">Verified</th>
<th class="number">Healed</th><th class="number">Heal verified</th>
<th class="number">Overlapping operations</th></tr></thead><tbody>${rows}</tbody></table>`,
      )
}
${notInjectedList(result.notInjected)}</section>`;
}

export function notInjectedList(reasons: RunResult['notInjected']): Html {
  const rows = Object.entries(reasons);
  if (rows.length === 0) return html``;
  return html`<h3>Faults that could not be injected</h3><dl class="facts-list">${rows.map(
    ([name, reason]) => html`<dt>${name}</dt><dd>${reason}</dd>`,
  )}</dl>`;
}

export function goalsSection(result: Pick<RunResult, 'verdict' | 'goals'>, id = 'goals'): Html {
  if (result.goals.length === 0) return html``;
  const required = new Set(requiredGoals(result));
  const rank = (goal: Goal): number => (goal.count > 0 ? 2 : required.has(goal) ? 0 : 1);
  const goals = [...result.goals].sort((a, b) => rank(a) - rank(b));
  const missed = goals.filter((goal) => goal.count === 0).length;
  const rows = goals.map((goal) => {
    const state = goal.count > 0 ? 'reached' : required.has(goal) ? 'required, missed' : 'not seen';
    return html`<tr class="${goal.count > 0 ? '' : 'absent'}"><th scope="row">${goal.name}</th>
<td><span class="goal ${goal.count > 0 ? 'reached' : required.has(goal) ? 'missed' : 'unseen'}">${state}</span></td>
<td class="number">${formatCount(goal.count)}</td></tr>`;
  });
  return html`<section id="${id}"><h2>Goals</h2><p>${
    missed === 0
      ? `All ${counted(goals.length, 'goal')} reached.`
      : `${formatCount(goals.length - missed)} of ${counted(goals.length, 'goal')} reached. The goals that were not reached are listed first.`
  }</p>${scrollBox(
    'Goals',
    html`<table class="compact"><thead><tr><th>Goal</th><th>State</th><th class="number">Times</th></tr>
</thead><tbody>${rows}</tbody></table>`,
  )}</section>`;
}

export function operationsSection(input: ReportInput): Html {
  const counts = Object.entries(input.result.counts);
  const { share, longestGapNs, gapStart } = availability(factsOf(input).operations);
  const rows = counts.map(
    ([f, { ok, fail, info }]) => html`<tr><th scope="row">${f}</th>
<td class="number">${formatCount(ok)}</td><td class="number">${formatCount(fail)}</td>
<td class="number">${formatCount(info)}</td></tr>`,
  );
  return html`<section id="operations"><h2>Operations</h2>${
    share === null
      ? html`<p class="quiet">No operation completed.</p>`
      : html`<p>${formatShare(share)} of the completed operations got a response. The longest time
without any response was ${formatDuration(longestGapNs)}, starting at ${formatTime(gapStart)}.</p>`
  }${scrollBox(
    'Operations',
    html`<table class="compact"><thead><tr><th>Operation</th><th class="number">ok</th>
<th class="number">fail <span class="quiet">did not happen</span></th>
<th class="number">info <span class="quiet">may have happened</span></th></tr></thead>
<tbody>${rows}</tbody></table>`,
  )}</section>`;
}

export function replaySection(commands: readonly string[]): Html {
  if (commands.length === 0) return html``;
  return html`<section id="replay"><h2>Run it again</h2>${commands.map(commandBox)}</section>`;
}

export function environmentSection(input: ReportInput): Html {
  const { result, plan } = input;
  const facts: [string, string][] = [
    ['seed', result.seed],
    ['plan hash', result.planHash],
    ['trace hash', result.traceHash ?? 'none (only simulated runs have a trace hash)'],
    ['commit', result.commit ?? 'unknown'],
    ['date', result.date],
    ['result version', String(result.v)],
    ...Object.entries(result.environment ?? {}),
  ];
  const planText = JSON.stringify(plan, null, 1);
  const listed = plan.clients.reduce((sum, { ops }) => sum + ops.length, 0);
  const operations = hasGeneratedOperations(plan)
    ? 'generated operations'
    : counted(listed, 'operation');
  const size =
    plan.behaviour === undefined
      ? `${counted(plan.clients.length, 'client')}, ${operations}, ${counted(plan.faults.length, 'fault')}`
      : counted(plan.behaviour.steps.length, 'step');
  return html`<section id="environment"><h2>Seed, plan and environment</h2>
<dl class="facts-list">${facts.map(([name, value]) => html`<dt>${name}</dt><dd><code>${value}</code></dd>`)}</dl>
<details><summary>Plan: ${plan.search?.name ?? size}, ${formatCount(planText.length)} bytes</summary>
${planExcerpt(planText)}</details></section>`;
}

const PLAN_TEXT_MAX = 200_000;

function planExcerpt(text: string): Html {
  const excerpt = html`<pre class="plan">${new Html(escapeText(text.slice(0, PLAN_TEXT_MAX)))}</pre>`;
  if (text.length <= PLAN_TEXT_MAX) return excerpt;
  return html`${excerpt}
<p class="quiet">The plan is truncated here. The complete plan is in <code>plan.json</code>, next to this report.</p>`;
}
