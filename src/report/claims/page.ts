/**
 * What people say about ZooKeeper, Paxos and CAP as one HTML file that loads nothing: first what surprises most,
 * then every claim with its verdict, the questions to the models, and drawings of the decisive behaviours. It has both
 * languages and shows one; without JavaScript that is English.
 */
import { type Html, html } from '../html.ts';
import { renderPage } from '../page.ts';
import type {
  ClaimsPageInput,
  PageChapter,
  PageClaim,
  PageFinding,
  PageGroup,
  PageSentence,
} from './input.ts';
import { type Lead, leads } from './leads.ts';
import { recordedList } from './recorded-list.ts';
import { sceneOf } from './scenes.ts';
import { languageScript } from './script.ts';
import { claimsStyle } from './style.ts';
import { traceChart } from './trace-chart.ts';
import { both, labels, listOf, verdictWords } from './words.ts';

const classOf = (verdict: string): string => (verdict === 'not yet shown' ? 'open' : verdict);

export function renderClaimsPage(input: ClaimsPageInput): string {
  const { chapters, isBesidePlayground, date, commit } = input;
  const claims = chapters.flatMap((chapter) => chapter.claims);
  const ids = new Set(claims.map(({ id }) => id));
  const shown = leads.filter(({ claim }) => ids.has(claim));
  return renderPage({
    title: 'What people say about ZooKeeper, Paxos and CAP',
    about: [],
    nav: html`<nav>${
      isBesidePlayground
        ? html`<a href="index.html">${both({ en: 'Playground', zh: '动手试试' })}</a>`
        : ''
    }
<button id="language" type="button" hidden>${both({ en: '中文', zh: 'English' })}</button></nav>`,
    style: claimsStyle,
    body: html`<header><h1>${both({
      en: 'What people say about ZooKeeper, Paxos and CAP',
      zh: '人们怎么说 ZooKeeper、Paxos 和 CAP',
    })}</h1>
<p>${both({
      en: `Here are ${claims.length} common claims that can be checked. Models of the protocols, simulations and real servers decide which of them are true.`,
      zh: `这里有 ${claims.length} 个可以检验的说法。哪些正确，由协议的模型、模拟和真实服务器决定。`,
    })}</p></header>
${problems(input.problems)}
${shown.length === 0 ? '' : leadList(shown, isBesidePlayground)}
<section id="claims"><h2>${both({ en: 'All claims', zh: '全部说法' })}</h2>
${filter(claims)}${chapters.map((one) => chapter(one, isBesidePlayground))}</section>
<footer>${date.slice(0, 10)}${commit === null ? '' : ` · ${commit}`}</footer>`,
    scripts: languageScript,
  });
}

function leadList(list: readonly Lead[], isBesidePlayground: boolean): Html {
  return html`<section id="leads"><h2>${both({
    en: 'What many engineers believe, and what is true',
    zh: '常见的误解，以及事实',
  })}</h2>
<ol>${list.map(({ claim, scene = sceneOf[claim], belief, truth }) => {
    const evidence = html`<a href="#${claim}">${both({ en: 'See the evidence', zh: '查看证据' })}</a>`;
    return html`<li class="row"><h3>${both({ en: `“${belief.en}”`, zh: `“${belief.zh}”` })}</h3>
<p>${both(truth)} ${isBesidePlayground && scene !== undefined ? sceneLink(scene) : evidence}</p></li>`;
  })}</ol></section>`;
}

const sceneLink = (scene: string): Html =>
  html`<a class="scene" href="index.html#${scene}">${both({ en: 'See it happen', zh: '亲眼看看' })}</a>`;

/** Radio buttons that hide the other claims by style alone. */
function filter(claims: readonly PageClaim[]): Html {
  const choice = (kind: string, label: PageSentence, count: number): Html =>
    html`<label><input type="radio" name="show" value="${kind}"${kind === 'all' ? html` checked` : ''}>
<span>${both(label)} <b>${count}</b></span></label>`;
  return html`<fieldset><legend>${both({ en: 'Show', zh: '显示' })}</legend>
${choice('all', { en: 'All', zh: '全部' }, claims.length)}
${Object.entries(labels).map(([verdict, label]) => {
  const count = claims.filter((claim) => claim.verdict === verdict).length;
  return count === 0 ? '' : choice(classOf(verdict), label, count);
})}</fieldset>`;
}

function problems(list: readonly string[]): Html {
  if (list.length === 0) return html``;
  return html`<section><h2>${both({ en: 'Not as expected', zh: '与预期不符' })}</h2>
<ul class="reasons">${list.map((problem) => html`<li>${problem}</li>`)}</ul></section>`;
}

function chapter({ title, claims }: PageChapter, isBesidePlayground: boolean): Html {
  return html`<section class="chapter"><h3>${both(title)}</h3>
${claims.map((claim) => claimRow(claim, isBesidePlayground))}</section>`;
}

function claimRow(claim: PageClaim, isBesidePlayground: boolean): Html {
  const { id, says, verdict, isAsExpected, expected, remark } = claim;
  const { label, rest } = verdictWords(claim);
  const scene = sceneOf[id];
  return html`<article class="claim row ${classOf(verdict)}" id="${id}"><h4>${both(says)}</h4>
<p><b>${both(label)}</b>${both({ en: ` ${rest.en}`, zh: rest.zh })}${isAsExpected ? '' : html` <b class="bad">Expected: ${expected}.</b>`}
${isBesidePlayground && scene !== undefined ? sceneLink(scene) : ''}</p>
<details><summary>${evidenceWords(claim)}</summary>
${remark === undefined || remark === rest ? '' : html`<p>${both(remark)}</p>`}
<p class="quiet">${both({ en: `Claim ${id} is from:`, zh: `说法 ${id} 出自：` })} ${sourceLine(claim)}</p>
${claim.groups.map(group)}${recordedList(claim.recorded)}</details></article>`;
}

function evidenceWords({ groups, recorded }: PageClaim): Html {
  const isModelled = groups.some(({ findings }) => findings.length > 0);
  const worlds = recorded.map(({ world }) => world);
  const { en, zh } = listOf(isModelled ? ['model', ...worlds] : worlds);
  if (en === '') return both({ en: 'Source', zh: '出处' });
  return both({ en: `Evidence: ${en}`, zh: `证据：${zh}` });
}

function sourceLine({ sources, sourceNote }: PageClaim): string {
  const named = sources.map(({ title }) => title).join('; ');
  return [named, sourceNote]
    .filter((part) => part !== '')
    .join('; ')
    .concat('.');
}

function group({ title, says, findings }: PageGroup): Html {
  if (findings.length === 0) return html``;
  return html`<div><h5>${both(title)}</h5>
${says === undefined ? '' : html`<p>${both(says)}</p>`}
${findings.map(findingRow)}</div>`;
}

const marks = {
  yes: ['✓', 'holds'],
  no: ['✕', 'refuted'],
  unknown: ['?', 'undecided'],
  missing: ['○', 'open'],
} as const;

/** `oneBelievesThatItHolds` as words. */
const spoken = (text: string): string =>
  text.replace(/\b[a-z]+(?:[A-Z][a-z]*)+\b/g, (name) =>
    name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`),
  );

function findingRow({ check, answer, scope, detail, trace }: PageFinding): Html {
  const [mark, kind] = marks[answer];
  return html`<div class="finding"><span class="mark ${kind}" title="${answer}">${mark}</span>
<div>${spoken(check)} <span class="quiet">— ${detail}</span><br><code class="quiet">${scope}</code>
${
  trace === undefined
    ? ''
    : html`<details><summary>${spoken(trace.title)}, in ${trace.steps.length} steps</summary>
${traceChart(trace)}</details>`
}</div></div>`;
}
