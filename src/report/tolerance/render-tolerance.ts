/** Tolerance results → one self-contained HTML file that needs no script. */
import { formatDuration } from '../format.ts';
import { html } from '../html.ts';
import type { ToleranceReportInput } from '../input.ts';
import { type Headline, headline, renderPage } from '../page.ts';
import { triageList } from '../triage-list.ts';
import { verdictBadge, verdictWord } from '../verdict-badge.ts';
import { cutPictures, pictureStyle, staircases } from './picture.ts';

export function renderToleranceReport(input: ToleranceReportInput): string {
  const { verdict, sentence, tables, checks, reasons, failures = [] } = input;
  const facts: Headline['facts'] = [
    ['sizes', input.sizes.join(', ')],
    ['took', formatDuration(input.durationMs * 1e6)],
    ['seed', input.seed],
    ['commit', input.commit?.slice(0, 12) ?? 'unknown'],
    ...(input.zoo.length === 0 ? [] : [['bugs put in', input.zoo.join(', ')] as const]),
    ...Object.entries(input.environment),
  ];
  return renderPage({
    title: `${failures[0]?.property ?? verdictWord[verdict]}: tolerance`,
    about: ['tolerance', input.date],
    style: pictureStyle,
    body: html`${headline({ verdict, sentence, facts })}
${failures.length === 0 ? '' : html`<section><h2>Failures</h2>${triageList(failures)}</section>`}
<section id="tolerance"><h2>How many servers can fail?</h2>
<p>Each square is a number of crashed servers. <b>Served</b> means that a client wrote a value and read it back.
<b>Refused</b> means that every running server kept responding that it was not serving, although the same client was served before
the fault and after the heal. The line shows the number of crashes at which the cluster stops serving. Clusters of 2n − 1 and 2n
servers share a band and have the same line, so the extra server adds no fault tolerance.</p>
${staircases(tables)}${cutPictures(tables)}</section>
${reasons.length === 0 ? '' : html`<section id="why"><h2>Why</h2><ul class="reasons">${reasons.map((reason) => html`<li>${reason}</li>`)}</ul></section>`}
<section id="checkers"><h2>Compared with the model</h2><div class="scroll"><table><thead><tr><th>World</th>
<th>Verdict</th><th class="number">Looked at</th><th>Items</th><th>Summary</th></tr></thead><tbody>${checks.map(
      (
        check,
      ) => html`<tr><th scope="row">${check.checker}</th><td>${verdictBadge(check.verdict)}</td>
<td class="number">${check.looked}</td><td>${check.items}</td><td>${check.summary}</td></tr>`,
    )}</tbody></table></div></section>
<section id="replay"><h2>Run it again</h2>${input.replay.map(
      (command) => html`<div class="command"><code>${command}</code></div>`,
    )}<p class="quiet"><code>observations.ndjson</code> beside this file holds every pattern with its evidence.</p></section>
<footer>Written by Umpire. One file, no network, no script.</footer>`,
  });
}
