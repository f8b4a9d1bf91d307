/** The report of many runs: their verdicts, what was tested, and the most important run in full. */

import { counted, formatCount } from '../base/counted.ts';
import { nodeWordOf } from '../base/node-word.ts';
import { verdicts } from '../checker/verdict.ts';
import { hasCounted } from '../harness/interfaces/result.ts';
import type { FailureGroup } from '../harness/judge/failure-groups.ts';
import type { JobDetails } from '../harness/judge/job-result.ts';
import { searchNameOf } from '../harness/judge/search.ts';
import { printedSeed } from '../harness/plan/printed-seed.ts';
import { coverageSection, coverageStyle } from './coverage-grid.ts';
import { failureOf } from './failure.ts';
import { formatDuration } from './format.ts';
import { type Html, html } from './html.ts';
import type { PortfolioReportInput, PortfolioRow, ReportInput } from './input.ts';
import {
  claimCards,
  jobStyle,
  lockstepSection,
  modelsSection,
  searchesSection,
  timesSection,
  toleranceSection,
} from './job-sections.ts';
import { factChips, type Headline, headline } from './page.ts';
import {
  countOperations,
  folded,
  footer,
  page,
  runBody,
  runFacts,
  runSections,
  runSubtitle,
  runTables,
  timelineSection,
} from './render.ts';
import { goalsSection, notInjectedList, replaySection, whySection } from './sections.ts';
import { triageList } from './triage-list.ts';
import { verdictBadge, verdictIcon, verdictTitle } from './verdict-badge.ts';

export function renderPortfolioReport(input: PortfolioReportInput): string {
  const { focus, rows, job, name } = input;
  return page(
    `${decisiveGroup(input)?.property ?? verdictTitle(input)}: ${name}`,
    [name, counted(rows.length, 'run'), input.date, jobLinks(input)],
    html`${job === undefined ? portfolioBody(input) : jobBody(input, job)}${footer()}`,
    focus,
    coverageStyle + jobStyle,
  );
}

/** The other links in the page header lead to the one run that the page shows in detail. `jobStyle` labels them accordingly. */
function jobLinks({ goals }: PortfolioReportInput): Html {
  return html`<span id="job-links" role="navigation" aria-label="Sections about all runs">Whole job: <a href="#tested">What was tested</a>
<a href="#runs">Runs</a>${goals.length === 0 ? '' : html` <a href="#all-goals">Goals</a>`}</span>`;
}

/** Returns undefined if no run has decided the verdict: the runs passed, or something else is worse than their failures. */
function decisiveGroup({ failures, verdict }: PortfolioReportInput): FailureGroup | undefined {
  return failures?.find((group) => group.verdict === verdict);
}

/** The verdict of all runs, and their failures by property. */
function triageBanner(input: PortfolioReportInput, isTold = false): Html {
  const { failures = [], rows, verdict, sentence } = input;
  const failed = failures.reduce((sum, { count }) => sum + count, 0);
  const tally = `${formatCount(failed)} of ${counted(rows.length, 'run')} failed.`;
  return html`<div class="verdict failure ${verdict}"><h1 class="whole-job">${verdictIcon(verdict)}
<b>${verdictTitle(input)}.</b> ${decisiveGroup(input) === undefined ? sentence : tally}</h1>${triageList(failures, isTold ? decisiveGroup(input) : undefined)}</div>`;
}

/** Returns the run that shows the violation, as in the report of one run. */
function failingRun(input: PortfolioReportInput): Html | undefined {
  const { focus, verdict } = input;
  if (verdict !== 'violation' || focus === undefined || failureOf(focus) === undefined)
    return undefined;
  const shrunk = decisiveGroup(input)?.shrunk;
  const { workload, nodes, world } = focus.result;
  const subject = searchNameOf(focus.result) ?? counted(nodes, nodeWordOf(focus.plan));
  const which = `The first failure (${workload}, ${subject}, ${world})`;
  const how = shrunk && `, shrunk to ${shrunk.size}`;
  const note = html`<span>${which}${how}</span>`;
  return html`${runBody(focus, note)}<h2 class="focus-title">All runs together</h2>`;
}

/** The failures come first. Without any, the page begins with what was tested. */
function portfolioBody(input: PortfolioReportInput): Html {
  const { focus, rows, claims, failures = [] } = input;
  const failure = failingRun(input);
  if (failure !== undefined) {
    return html`${triageBanner(input, true)}${failure}${claimCards(claims)}${folded('What was tested', '', coverageSection(rows))}
${portfolioSections(input)}`;
  }
  const top =
    failures.length > 0
      ? triageBanner(input)
      : headline({ ...input, facts: portfolioFacts(input) });
  return html`${top}${claimCards(claims)}${reasonsInSight(input)}${coverageSection(rows)}
${portfolioSections(input)}${oneRun(focus, runSections)}`;
}

/** The failures come first, then the claims. The timeline, the tolerance chart and the coverage follow without a click. */
function jobBody(input: PortfolioReportInput, job: JobDetails): Html {
  const { focus, rows, claims } = input;
  const failure = failingRun(input);
  const together = html`${toleranceSection(job)}${coverageSection(rows)}${lockstepSection(job)}${searchesSection(job)}<section id="facts"><h2>This job</h2>
${factChips(portfolioFacts(input))}</section>${portfolioSections(input)}
${folded('What the models contributed', counted(job.models.length, 'model'), modelsSection(job))}
${folded('Where the time went', formatDuration(input.durationMs * 1e6), timesSection(job))}
${job.whyNoContainers === undefined ? '' : folded('Why no containers were used', '', html`<section><p>${job.whyNoContainers}</p></section>`)}`;
  if (failure !== undefined)
    return html`${triageBanner(input, true)}${failure}${claimCards(claims)}${together}`;
  const timeline =
    focus === undefined
      ? ''
      : timelineSection(
          focus,
          undefined,
          html`<p class="quiet caption"><b>One of ${counted(rows.length, 'run')}:</b> ${runSubtitle(focus)}. ${focus.result.sentence}</p>`,
        );
  return html`${triageBanner(input)}${claimCards(claims)}${reasonsInSight(input)}${timeline}${together}
${oneRun(focus, (run) => html`${whySection(run)}${runTables(run)}`)}`;
}

/** The reasons explain the verdict only if the job did not pass and no run has decided it. Otherwise they are notes. */
function areReasonsDecisive(input: PortfolioReportInput): boolean {
  const isExplained = decisiveGroup(input) !== undefined || input.verdict === 'violation';
  return input.verdict !== 'pass' && !isExplained;
}

function reasonsInSight(input: PortfolioReportInput): Html {
  return listSection('all-reasons', 'Why', areReasonsDecisive(input) ? input.reasons : []);
}

function portfolioSections(input: PortfolioReportInput): Html {
  const { rows, goals, selfCheck, reasons, replay, job } = input;
  const reached = goals.filter(({ count }) => count > 0).length;
  const noticed = selfCheck.filter(({ passed }) => passed).length;
  const notes = [
    ...new Set([...(areReasonsDecisive(input) ? [] : reasons), ...(job?.notes ?? [])]),
  ];
  return html`${folded('Notes', formatCount(notes.length), listSection('notes', 'Notes', notes))}
${folded('Runs', runTally(rows), runsSection(input))}
${folded('Goals of all runs', `${reached} of ${goals.length} reached`, goalsSection(input, 'all-goals'))}
${folded('Self-check', `${noticed} of ${selfCheck.length} passed`, selfCheckSection(input))}
${folded('Commands to repeat the runs', counted(replay.length, 'command'), replaySection(replay))}`;
}

function oneRun(focus: ReportInput | undefined, sections: (run: ReportInput) => Html): Html {
  if (focus === undefined) return html``;
  const { name, sentence } = focus.result;
  const run = html`<div class="whole one-run"><p>${sentence}</p>${sections(focus)}</div>`;
  return folded('One run in full', name, run, runFacts(focus));
}

function runTally(rows: readonly PortfolioRow[]): string {
  return verdicts
    .map((name) => [name, rows.filter(({ result }) => result.verdict === name).length] as const)
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${formatCount(count)} × ${name}`)
    .join(', ');
}

function portfolioFacts(input: PortfolioReportInput): Headline['facts'] {
  const { rows } = input;
  const operations = rows.reduce((sum, { result }) => sum + countOperations(result), 0);
  const faults = rows.flatMap(({ result }) => result.faults);
  return [
    ['runs', runTally(rows)],
    ['operations', formatCount(operations)],
    [
      'faults verified',
      `${formatCount(faults.filter(hasCounted).length)} of ${formatCount(faults.length)}`,
    ],
    ['duration', formatDuration(input.durationMs * 1e6)],
    ['seed', html`<code>${input.seed}</code>`],
    ['commit', html`<code>${input.commit?.slice(0, 12) ?? 'unknown'}</code>`],
  ];
}

function listSection(id: string, title: string, items: readonly string[]): Html {
  if (items.length === 0) return html``;
  return html`<section id="${id}"><h2>${title}</h2>
<ul class="reasons">${items.map((item) => html`<li>${item}</li>`)}</ul></section>`;
}

function selfCheckSection({ selfCheck }: PortfolioReportInput): Html {
  if (selfCheck.length === 0) return html``;
  return html`<section id="self-check"><h2>Self-check: does Umpire detect known bugs?</h2>
<ul class="self-check">${selfCheck.map(
    ({ name, passed, text }) =>
      html`<li><span class="mark-${passed ? 'pass' : 'fail'}">${
        passed ? '✓' : '✕'
      }</span><b>${name}</b><span>${text}</span></li>`,
  )}</ul></section>`;
}

/** A browser takes seconds for a table of tens of thousands of rows. */
const OTHERS_MAX = 1_000;

function runsSection({ rows, notInjected }: PortfolioReportInput): Html {
  const rank = (row: PortfolioRow) => verdicts.indexOf(row.result.verdict);
  const ordered = [...rows].sort((a, b) => rank(a) - rank(b));
  const isNotable = ({ result, link }: PortfolioRow) =>
    result.verdict !== 'pass' || link !== undefined || result.world !== 'simulation';
  const notable = ordered.filter(isNotable);
  const others = ordered.filter((row) => !isNotable(row));
  return html`<section id="runs"><h2>Runs</h2>
${notable.length === 0 ? '' : html`<h3>Saved runs, runs on real nodes, and runs that did not pass</h3>${runsTable(notable)}`}
${
  others.length === 0
    ? ''
    : html`<details><summary>${counted(others.length, 'more run')}, all passed</summary>
${runsTable(others.slice(0, OTHERS_MAX))}${
  others.length > OTHERS_MAX
    ? html`<p class="quiet">… and ${counted(others.length - OTHERS_MAX, 'more run')}, in result.json.</p>`
    : ''
}</details>`
}${notInjectedList(notInjected)}</section>`;
}

function runsTable(rows: readonly PortfolioRow[]): Html {
  return html`<div class="scroll"><table class="runs"><thead><tr><th>Verdict</th><th>Workload</th>
<th>Faults</th><th>World</th><th class="number">Operations</th><th class="number">Faults verified</th>
<th>Seed</th><th>Command and finding</th></tr></thead><tbody>${rows.map(runRow)}</tbody></table></div>`;
}

function runRow({ result, link }: PortfolioRow): Html {
  const operations = countOperations(result);
  const verified = result.faults.filter(hasCounted).length;
  const seed = html`<code>${printedSeed(result)}</code>`;
  return html`<tr><td>${verdictBadge(result.verdict)}</td><td>${result.workload}</td>
<td>${result.nemesis.join(', ') || '—'}</td><td>${result.world}</td>
<td class="number">${formatCount(operations)}</td>
<td class="number">${verified} of ${result.faults.length}</td>
<td class="again">${link === undefined ? seed : html`<a href="${link}">${seed}</a>`}</td>
<td><code>${result.replay[0]}</code>${result.verdict === 'pass' ? '' : html`<br>${result.sentence}`}</td></tr>`;
}
