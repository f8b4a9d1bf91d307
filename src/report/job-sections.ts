/** The parts of a report that show the claims, the tolerance and the models of a job. */

import { counted } from '../base/counted.ts';
import { sentenceCase } from '../checker/report.ts';
import type { Claim } from '../harness/interfaces/result.ts';
import type { JobDetails, ModelRun } from '../harness/judge/job-result.ts';
import { formatDuration } from './format.ts';
import { type Html, html } from './html.ts';
import { stepTable } from './step-table.ts';
import { pictureStyle, staircases } from './tolerance/picture.ts';
import { verdictBadge } from './verdict-badge.ts';

export function claimCards(claims: readonly Claim[] = []): Html {
  if (claims.length === 0) return html``;
  return html`<div id="claims">${claims.map(
    ({ id, title, verdict, sentence }) =>
      html`<article id="claim-${id}" class="${verdict}"><header><h2>${title}</h2>${verdictBadge(verdict)}</header>
<p>${sentence}</p></article>`,
  )}</div>`;
}

export function toleranceSection({ tolerance }: JobDetails): Html {
  if (tolerance.every(({ cells }) => cells.length === 0)) return html``;
  return html`<section id="tolerance"><h2>How many servers can fail?</h2>
<p class="quiet caption">Each square is a number of crashed servers. It is filled if the remaining servers accepted a write, and dashed if
they refused requests. The vertical line marks the limit, and a red border marks a result that differs from the model.</p>${staircases(tolerance)}</section>`;
}

export function searchesSection({ searches }: JobDetails): Html {
  if (searches === undefined) return html``;
  const { verdict, sentence } = searches;
  return html`<section id="searches"><h2>Searches ${verdictBadge(verdict)}</h2>
<p class="quiet caption">${sentence}</p></section>`;
}

/** The runs in lockstep that the job has kept, each folded. */
export function lockstepSection({ lockstep, modelRuns }: JobDetails): Html {
  if (lockstep === undefined) return html``;
  const runs = modelRuns.filter(({ title }) => title !== undefined);
  return html`<section id="lockstep"><h2>Servers compared with the models, step by step ${verdictBadge(lockstep.verdict)}</h2>
<p class="quiet caption">${lockstep.sentence}</p>${runs.map(
    (run) =>
      html`<details><summary>${runTitle(run)}</summary>${stepTable(run.steps, run.nodes)}</details>`,
  )}</section>`;
}

export function modelsSection({ models, modelRuns }: JobDetails): Html {
  const runs = modelRuns.filter(({ title }) => title === undefined);
  // Each model has one run in sight: one that failed, or else the first.
  const ranked = [...runs.filter(({ verdict }) => verdict === 'violation'), ...runs];
  const shown = runs.filter((run) => run === ranked.find(({ model }) => model === run.model));
  const others = runs.filter((run) => !shown.includes(run));
  return html`<section id="models"><h2>What the models contributed</h2>
<dl class="facts-list">${models.map(({ model, sentence }) => html`<dt>${model}</dt><dd>${sentence}</dd>`)}</dl>
<div class="model-runs">${shown.map(modelRun)}</div>
<p class="quiet">≠ marks a step at which the servers behaved differently from the model. The checkers still check the whole run.</p>${
    others.length === 0
      ? ''
      : html`<details><summary>${counted(others.length, 'more run')} from models</summary>
<div class="model-runs">${others.map(modelRun)}</div></details>`
  }</section>`;
}

function runTitle({ model, title = model, world, nodes, seed, verdict }: ModelRun): Html {
  return html`${sentenceCase(title)} · ${counted(nodes, 'server')} · ${world} ${verdictBadge(verdict)}
<code class="quiet">${seed}</code>`;
}

function modelRun(run: ModelRun): Html {
  return html`<div><h3>${runTitle(run)}</h3>${stepTable(run.steps, run.nodes)}</div>`;
}

export function timesSection({ times, notes, fullAdds }: JobDetails): Html {
  return html`<section id="times"><h2>Where the time went</h2>
<p class="quiet caption">The simulation and the real servers run at the same time, as do several simulated runs, so these times overlap.</p>
${[...notes, fullAdds ?? []].flat().map((text) => html`<p>${text}</p>`)}
<div class="scroll"><table class="compact"><tbody>${times.map(
    ({ lane, part, durationMs }) =>
      html`<tr><td>${lane}</td><td>${part}</td><td class="number">${formatDuration(durationMs * 1e6)}</td></tr>`,
  )}</tbody></table></div></section>`;
}

export const jobStyle = `${pictureStyle}
.masthead nav:not(:empty)::before{content:"The run shown:"}
.masthead span:has(>#job-links){margin-left:auto}
.masthead nav{margin-left:0}
#job-links a{margin-left:10px;color:var(--quiet);text-decoration:none}
#job-links a:hover{color:var(--accent);text-decoration:underline}
#job-links,.masthead nav::before{color:var(--ink)}
.one-run>section>h2::after{content:" (this run only)";color:var(--quiet);font-weight:400}
.whole-job b{color:var(--tone)}
.whole-job .icon{vertical-align:-3px}
.verdict .meaning{overflow-wrap:anywhere}
#claims{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(280px,100%),1fr));gap:10px;margin:10px 0}
#claims article{padding:12px 18px;background:var(--panel);border:1px solid var(--line);border-top:4px solid var(--tone);border-radius:10px}
#claims header{display:flex;justify-content:space-between;align-items:center;gap:10px}
#claims h2{margin:0;font-size:19px}
#claims p{margin:6px 0 0;font-size:14px;overflow-wrap:anywhere}
#claims+section{margin-top:10px}
#facts .chips{margin:0;padding:0}
.model-runs{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(460px,100%),1fr));gap:0 32px}
.model-runs code{display:inline-block}
@media (max-width:700px){#models dl{display:block}#models dd{margin:0 0 8px}}
`;
