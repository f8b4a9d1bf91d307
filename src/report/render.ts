/**
 * Results → one self-contained HTML file. The verdict and its reasons are readable without JavaScript. The
 * script adds the timeline. A Content-Security-Policy forbids all network access.
 */

import { gzipSync } from 'node:zlib';
import { counted, formatCount } from '../base/counted.ts';
import { type NodeWord, nodeWordOf } from '../base/node-word.ts';
import { sentenceCase } from '../checker/report.ts';
import { factsOf } from '../harness/facts/facts.ts';
import { hasCounted, type RunResult, requiredGoals } from '../harness/interfaces/result.ts';
import { propertyOf } from '../harness/judge/failure-groups.ts';
import { searchNameOf } from '../harness/judge/search.ts';
import { isTimed } from '../harness/plan/plan.ts';
import { buildPayload } from './build-payload.ts';
import { caseSection } from './case-table.ts';
import { debugCommandOf, sourceLines } from './debugging.ts';
import { describeShrunkRun, type Failure, failureOf, reasonsOf, SHRUNK_REPORT } from './failure.ts';
import { formatDuration, formatTime } from './format.ts';
import { Html, html, scriptJson } from './html.ts';
import type { ReportInput } from './input.ts';
import { commandBox, factChips, type Headline, headline, type Page, renderPage } from './page.ts';
import { pageAssets } from './page-assets.ts';
import { positionHeading } from './positions.ts';
import {
  checkersSection,
  environmentSection,
  faultsSection,
  findingsNote,
  goalsSection,
  operationsSection,
  replaySection,
  scrollBox,
  whySection,
} from './sections.ts';
import { stepStyle, stepTable } from './step-table.ts';
import { endOfRun } from './times.ts';
import { propertySentence } from './triage-list.ts';
import { plantedMeaning, verdictIcon, verdictTitle } from './verdict-badge.ts';

/** Below this size, compressing the data has no noticeable effect. */
const PLAIN_DATA_MAX = 48_000;

export function renderReport(input: ReportInput): string {
  const { result } = input;
  return page(
    `${result.verdict === 'violation' ? propertyOf(result) : verdictTitle(result)}: ${result.name}`,
    [runSubtitle(input), result.date],
    html`${runBody(input)}${footer()}`,
    input,
  );
}

/** `input`: the run that the timeline shows. */
export function page(
  title: string,
  about: Page['about'],
  body: Html,
  input: ReportInput | undefined,
  style = '',
): string {
  const script = new Html(pageAssets().script.replaceAll('</script', '<\\/script'));
  const timed = input !== undefined && isTimed(input.plan) ? input : undefined;
  return renderPage({
    title,
    about,
    body,
    style: `${style}${stepStyle}#case li{overflow-wrap:anywhere}`,
    nav: html`<nav aria-label="Sections">${timed === undefined ? '' : sectionLinks}</nav>`,
    scripts: html`${timed === undefined ? '' : dataElement(timed)}<script>${script}</script>`,
  });
}

function dataElement(input: ReportInput): Html {
  const payload = buildPayload(input);
  const json = scriptJson(payload);
  if (json.text.length <= PLAIN_DATA_MAX) {
    return html`<script id="data" type="application/json" data-encoding="json">${json}</script>`;
  }
  const packed = gzipSync(JSON.stringify(payload), { level: 6 }).toString('base64');
  return html`<script id="data" type="text/plain" data-encoding="gzip">${new Html(packed)}</script>`;
}

const sectionLinks = [
  ['timeline', 'Timeline'],
  ['faults', 'Faults'],
  ['checkers', 'Checkers'],
  ['goals', 'Goals'],
  ['environment', 'Plan'],
].map(([id, name]) => html`<a href="#${id}">${name}</a>`);

const SUBTITLE_FAULTS_MAX = 6;

export function runSubtitle({ plan, result }: ReportInput): string {
  const search = searchNameOf(result);
  if (search !== undefined) return `${result.workload} · ${search} · ${result.world}`;
  const fits = (names: readonly string[]): boolean => names.length <= SUBTITLE_FAULTS_MAX;
  const ran = [...new Set(result.faults.map(({ kind }) => kind))];
  const named = [result.nemesis, ran].find(fits)?.join(', ');
  const faults = named === '' ? 'no faults' : (named ?? `${ran.length} kinds of faults`);
  return `${result.workload} · ${faults} · ${counted(result.nodes, nodeWordOf(plan))} · ${result.world}`;
}

/** A violation is told first in words, and then by the timeline and the logs. Everything else is folded below them. */
export function runBody(input: ReportInput, note = html``): Html {
  const failure = failureOf(input);
  if (!isTimed(input.plan) && failure !== undefined)
    return html`${failureHeadline(input, failure, note)}${timelineSection(input)}${folded('All findings', '', whySection(input))}
${folded('Checkers, commands and plan', `seed ${input.result.seed}`, html`<div>${runTables(input)}</div>`)}`;
  if (failure === undefined) {
    return html`${headline({ ...input.result, facts: runFacts(input) })}${sourceLines(input.result)}${runSections(input)}`;
  }
  const { result } = input;
  const { checks, faults, goals, replay } = result;
  const reached = goals.filter(({ count }) => count > 0).length;
  return html`${failureHeadline(input, failure, note)}${caseSection(input)}${timelineSection(input, failure)}
${folded('All findings', findingsNote(result), whySection(input))}
${folded('Faults', formatCount(faults.length), faultsSection(result))}
${folded('Checkers', formatCount(checks.length), checkersSection(result))}
${folded('Goals', `${reached} of ${goals.length} reached`, goalsSection(result))}
${folded('Operations', formatCount(countOperations(result)), operationsSection(input))}
${folded('Run it again', counted(replay.length, 'command'), replaySection(replay))}
${folded('Seed, plan and environment', `seed ${result.seed}`, environmentSection(input), runFacts(input))}`;
}

function failureHeadline(input: ReportInput, failure: Failure, note: Html): Html {
  const { result } = input;
  const { verdict, plantedBugs = [] } = result;
  const isPlanted = plantedBugs.length > 0;
  return html`<div id="story" class="verdict failure ${isPlanted ? 'planted' : verdict}">
<p class="kind">${verdictIcon(verdict)}<b>${verdictTitle(result)}</b>
${isPlanted ? html`<span title="${plantedMeaning}">${plantedBugs.join(', ')}</span>` : ''}${note}</p>
<h1>${propertySentence(propertyOf(result), failure.statement)}</h1>
${failure.detail === '' ? '' : html`<p id="detail">${sentenceCase(failure.detail)}</p>`}
<ul id="reasons">${shrunkItem(input)}${reasonsOf(input).map((reason) => html`<li>${reason}</li>`)}</ul>
${sourceLines(result)}${[result.replay.slice(0, 1), debugCommandOf(input) ?? []].flat().map(commandBox)}</div>`;
}

function shrunkItem({ plan, shrunk }: ReportInput): Html {
  if (shrunk === undefined) return html``;
  return html`<li><a href="${SHRUNK_REPORT}">The shrunk run</a> ${describeShrunkRun(shrunk, nodeWordOf(plan))}</li>`;
}

export function folded(
  title: string,
  note: string,
  section: Html,
  facts: Headline['facts'] = [],
): Html {
  if (section.text === '') return section;
  return html`<details class="folded"><summary><h2>${title}</h2><span class="quiet">${note}</span></summary>
${facts.length === 0 ? '' : factChips(facts)}${section}</details>`;
}

export function runFacts(input: ReportInput): Headline['facts'] {
  const { result } = input;
  const totals = { ok: 0, fail: 0, info: 0 };
  for (const { ok, fail, info } of Object.values(result.counts)) {
    totals.ok += ok;
    totals.fail += fail;
    totals.info += info;
  }
  const verified = result.faults.filter(hasCounted).length;
  const owed = requiredGoals(result);
  const end = endOfRun(input);
  // These show how much a run tested. A violation stands without them: even a fault between two operations can cause it.
  const tested: Headline['facts'] = [
    ['faults verified', `${verified} of ${result.faults.length}`],
    ['required goals reached', `${owed.filter(({ count }) => count > 0).length} of ${owed.length}`],
  ];
  const work: Headline['facts'] = [
    [
      'operations',
      `${formatCount(totals.ok)} ok, ${formatCount(totals.fail)} fail, ${formatCount(totals.info)} info`,
    ],
    ...(result.verdict === 'violation' ? [] : tested),
  ];
  return [
    ...(isTimed(input.plan) ? work : []),
    ['length of the run', `${formatTime(end)} in ${formatDuration(result.durationMs * 1e6)}`],
    ['seed', html`<code>${result.seed}</code>`],
    ['plan', html`<code>${result.planHash.slice(0, 16)}</code>`],
    ['trace', html`<code>${result.traceHash?.slice(0, 16) ?? 'only in simulation'}</code>`],
  ];
}

export function runSections(input: ReportInput): Html {
  return html`${whySection(input)}${timelineSection(input)}${runTables(input)}`;
}

export function runTables(input: ReportInput): Html {
  const { result } = input;
  if (!isTimed(input.plan))
    return html`${checkersSection(result)}${replaySection(result.replay)}${environmentSection(input)}`;
  return html`${faultsSection(result)}
${checkersSection(result)}${goalsSection(result)}${operationsSection(input)}
${replaySection(result.replay)}${environmentSection(input)}`;
}

function messagesPart({ messageTrace }: ReportInput): Html {
  if (messageTrace === undefined) return html``;
  const { omitted } = messageTrace;
  return html`<details id="messages" class="script"><summary>See it happen: an animation of the network messages</summary>
<div class="canvas-box"><canvas role="img" aria-label="Nodes, clients and the messages between them; the list below has the same messages"></canvas></div>
<div class="toolbar"><button>Play</button><input type="range" step="any" aria-label="Time"><output aria-live="off"></output></div>
<div class="toolbar"><button name="earlier">← Fault or loss</button><button name="later">Fault or loss →</button>
<button name="earlier" value="any">← Step</button><button name="later" value="any">Step →</button>
<select name="messages" autocomplete="off" aria-label="Show the messages of"><option>all nodes</option></select>
<label><input name="calls" autocomplete="off" type="checkbox"> requests from the test</label></div>
<p class="caption"></p><div id="example-messages" class="logs"></div><div id="traffic" class="logs"></div>
<p class="quiet">A dotted line is a broken link, and ✕ is a message that never arrives.${omitted === 0 ? '' : ` The report omits ${counted(omitted, 'message')} far from the faults and the violation, so the search does not cover all messages.`}</p></details>`;
}

const overviewPart = html`<div class="script"><h3>The whole run <span class="quiet">click to show that time in the timeline above</span></h3>
<div class="canvas-box"><canvas id="overview" role="img" aria-label="Faults, lost writes, latency and rate over the whole run"></canvas></div></div>`;

const logsPart = (
  word: NodeWord,
): Html => html`<div id="logs" class="script"><div class="toolbar"><h3>Logs at <output></output> <span class="quiet">click the timeline to choose a moment</span></h3>
<select name="logs" autocomplete="off" aria-label="Show the logs of"><option value="">all ${word}s</option></select><label><input name="debug" autocomplete="off" type="checkbox"> debug lines</label></div>
<div class="logs"><div class="mono" tabindex="0"></div></div></div>`;

function nodesPart({ plan, output = [], result: { nodeFiles } }: ReportInput): Html {
  const logs =
    output.length === 0
      ? ''
      : html`. The complete log of node N is <code>servers/N/server.log</code>, next to that folder`;
  const files =
    nodeFiles === undefined
      ? ''
      : html`<p id="node-files" class="quiet">The data directories of the nodes are saved in <code>${nodeFiles}</code>${logs}.</p>`;
  return html`${logsPart(nodeWordOf(plan))}${files}`;
}

/** With a failure, the timeline shows a part of the run, and an overview follows. A behaviour has steps instead of a time axis. */
export function timelineSection(input: ReportInput, failure?: Failure, caption = html``): Html {
  const { history, plan } = input;
  if (plan.search !== undefined) {
    const { story = [], faults = [], failure } = factsOf(input).notes('search')[0]?.value ?? {};
    const { program } = factsOf(input);
    if (program !== undefined && failure === undefined) return html``;
    if (program !== undefined)
      return html`<section id="case"><h2>The smallest program that fails</h2><pre class="story">${program.join('\n')}</pre></section>`;
    return html`<section id="case"><h2>The ${failure === undefined ? 'last' : 'failed'} case of ${plan.search.name}</h2>${caption}
<ol>${story.map((line) => html`<li>${faults.includes(line) ? html`<b>${line}</b>` : line}</li>`)}
${failure === undefined ? '' : html`<li><b>✕ ${failure}</b></li>`}</ol></section>`;
  }
  if (plan.behaviour !== undefined) {
    const steps = factsOf(input)
      .notes('step')
      .map(({ value }) => value);
    return html`<section id="steps"><h2>The steps of ${plan.behaviour.title}</h2>${caption}
<p class="quiet caption">An arrow is a message that Umpire delivers. After each step, Umpire compares the state of every server, and all
undelivered messages, with the model. ${input.protocol?.stepLegend ?? ''}</p>${stepTable(steps, plan.cluster.nodes)}</section>`;
  }
  const position = positionHeading(history, input.protocol);
  const isLead = failure !== undefined;
  const canvas = html`<p class="unscripted">The timeline of ${counted(history.length, 'history entry', 'history entries')}
is drawn with JavaScript. The rest of the report works without JavaScript.</p>
<p id="timeline-error" role="alert"></p>
<div class="canvas-box script"><canvas id="timeline-canvas" role="img"
 aria-label="Faults, servers, operations per client, availability, latency and rate on one time axis; the tables below have the same data"></canvas><div id="marks"></div></div>
<div class="canvas-box script"><canvas id="minimap" aria-hidden="true"></canvas></div>
<div id="chosen" aria-live="polite"></div>
<p class="hint script"><kbd>wheel</kbd> zoom · <kbd>drag</kbd> zoom to a range · <kbd>shift</kbd> <kbd>drag</kbd> or <kbd>←</kbd> <kbd>→</kbd> move ·
<kbd>n</kbd> <kbd>p</kbd> next or previous finding · <kbd>f</kbd> whole run · <kbd>/</kbd> search · <kbd>enter</kbd> next match
${isLead ? html`· <label><input id="plots" name="plots" autocomplete="off" type="checkbox"> show latency and rate</label>` : ''}</p>`;
  const table = html`<table><thead><tr><th class="number">Invoked</th><th class="number">Took</th><th class="number">Client</th><th>Operation</th>
<th>Outcome</th><th>Response</th><th class="number">${sentenceCase(nodeWordOf(plan))}</th>${position === undefined ? '' : html`<th>${position}</th>`}</tr></thead><tbody id="list-body"></tbody></table>`;
  return html`<section id="timeline"${isLead ? html` class="lead"` : ''}>${toolbar(input)}${caption}${canvas}${nodesPart(input)}${messagesPart(input)}
<details class="script"><summary id="list-caption">Operations in the window</summary>${scrollBox('Operations in the window', table)}</details>
${isLead ? overviewPart : ''}<div id="tip" hidden></div></section>`;
}

function toolbar({ result, history, protocol }: ReportInput): Html {
  const hasAnomalies = result.checks.some(({ anomalies }) => anomalies.length > 0);
  const hasPositions = protocol !== undefined && positionHeading(history, protocol) !== undefined;
  const example = hasPositions
    ? protocol.searchExample
    : 'key:x client:4 node:2 f:write err:timeout outcome:info';
  const button = (key: string, text: string, name = text): Html =>
    html`<button data-key="${key}" title="${name} (key: ${key})" aria-label="${name}">${text}</button> `;
  const findings = [
    button('p', '← Finding', 'Previous finding'),
    button('n', 'Finding →', 'Next finding'),
  ];
  return html`<div class="toolbar"><h2>Timeline</h2>
<span class="script">${button('f', 'Whole run')}${button('+', '+', 'Zoom in')}${button('-', '−', 'Zoom out')}${hasAnomalies ? findings : ''}</span>
<input class="script" id="search" name="search" type="search" spellcheck="false" autocomplete="off" aria-label="Search"
 placeholder="Search operations, logs and messages" title="Type any words, or filters such as ${example}"></div>
<output id="search-result" for="search"></output><div id="matches" class="mono"></div>`;
}

export function countOperations({ counts }: RunResult): number {
  return Object.values(counts).reduce((all, { ok, fail, info }) => all + ok + fail + info, 0);
}

export function footer(): Html {
  return html`<footer>Written by Umpire. This report is a single file that works offline.
An operation with the outcome <b>ok</b> took effect, one with <b>fail</b> did not, and one with <b>info</b> may have.</footer>`;
}
