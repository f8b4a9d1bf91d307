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
<p>A square is a number of crashed servers: <b>served</b> means that a client wrote, was acknowledged and read
it back; <b>refused</b> that every living server kept answering that it is not serving, and that the same
client was served before and again after the heal. The line is where service ends. 2n − 1 servers and 2n
share a band, and the same line: the even one gains nothing.</p>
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
