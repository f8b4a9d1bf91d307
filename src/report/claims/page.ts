/**
 * What people say about ZooKeeper, Paxos and CAP as one HTML file that loads nothing: first what surprises most,
 * then every claim with its verdict, the questions to the models, and drawings of the decisive behaviours. It has both
 * languages and shows one; without JavaScript that is English.
 */
import { type Html, html } from '../html.ts';
import { renderPage } from '../page.ts';
import { findingRow } from './finding-row.ts';
import type { ClaimsPageInput, PageChapter, PageClaim, PageGroup, PageSentence } from './input.ts';
import { type Lead, leads } from './leads.ts';
import { recordedList } from './recorded-list.ts';
import { sceneOf } from './scenes.ts';
import { languageScript } from './script.ts';
import { claimsStyle } from './style.ts';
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
      en: `Here are ${claims.length} common claims that can be checked. Each verdict comes from a model of the protocol, from simulations, or from real servers.`,
      zh: `这里有 ${claims.length} 个可以检验的说法。哪些正确，由协议的模型、模拟和真实服务器决定。`,
    })}</p></header>
${problems(input.problems)}
${shown.length === 0 ? '' : leadList(shown, isBesidePlayground)}
<section id="claims"><h2>${both({ en: 'All claims', zh: '全部说法' })}</h2>
<p class="zh quiet" lang="zh-CN">证据中的图示、模型参数和运行记录直接取自程序的输出，因此保留英文。</p>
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
<ol>${list.map(({ claim, scene = sceneOf[claim], belief, isSometimesTrue, truth }) => {
    const verdict = isSometimesTrue
      ? html`<b class="qualified">${both({ en: 'Not always.', zh: '不一定。' })}</b>`
      : html`<b class="refuted">${both({ en: 'False.', zh: '错误。' })}</b>`;
    const evidence = { en: `See the evidence (claim ${claim})`, zh: `查看证据（说法 ${claim}）` };
    return html`<li class="row"><h3>${both({ en: `“${belief.en}”`, zh: `“${belief.zh}”` })}</h3>
<p>${verdict}${both({ en: ` ${truth.en}`, zh: truth.zh })}
<span class="links">${isBesidePlayground && scene !== undefined ? sceneLink(scene) : ''}
<a href="#${claim}">${both(evidence)}</a></span></p></li>`;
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
  return html`<article class="claim row ${classOf(verdict)}" id="${id}"><h4><span class="quiet">${id}</span> ${both(says)}</h4>
<p><b>${both(label)}</b>${both({ en: ` ${rest.en}`, zh: rest.zh })}${isAsExpected ? '' : html` <b class="bad">Expected: ${expected}.</b>`}
${isBesidePlayground && scene !== undefined ? sceneLink(scene) : ''}</p>
<details><summary>${evidenceWords(claim)}</summary>
${remark === undefined || remark === rest ? '' : html`<p>${both(remark)}</p>`}
<p class="quiet">${both({ en: `Claim ${id} is from:`, zh: `说法 ${id} 出自：` })} ${sourceLine(claim)}</p>
${claim.groups.map((one) => group(id, one))}${recordedList(claim.recorded)}</details></article>`;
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

function group(claim: string, { title, says, findings }: PageGroup): Html {
  if (findings.length === 0) return html``;
  return html`<div><h5>${both(title)}</h5>
${says === undefined ? '' : html`<p>${both(says)}</p>`}
${findings.map((finding) => findingRow(claim, finding))}</div>`;
}
