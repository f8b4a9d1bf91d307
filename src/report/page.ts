/**
 * The frame that all pages share: head, style and masthead. A Content-Security-Policy without any source
 * makes sure that a page loads nothing from a network.
 */
import type { Verdict } from '../harness/interfaces/result.ts';
import { Html, html } from './html.ts';
import { pageAssets } from './page-assets.ts';
import { plantedMeaning, verdictIcon, verdictMeaning, verdictTitle } from './verdict-badge.ts';

export interface Page {
  readonly title: string;
  /** Beside the name in the masthead. */
  readonly about: readonly (Html | string)[];
  readonly nav?: Html;
  readonly body: Html;
  /** Rules that only this page needs. */
  readonly style?: string;
  /** Data and script elements. Without them the page needs no script. */
  readonly scripts?: Html;
}

export function renderPage({ title, about, nav, body, style = '', scripts }: Page): string {
  const mayRun = scripts === undefined ? '' : "script-src 'unsafe-inline'; ";
  const policy = `default-src 'none'; style-src 'unsafe-inline'; ${mayRun}img-src data:`;
  return html`<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="color-scheme" content="light dark"><title>${title}</title>
<link rel="icon" href="data:,"><style>${new Html(pageAssets().style + style)}</style></head>
<body><header class="masthead"><b>Umpire</b>${about.map((part) => html`<span>${part}</span>`)}
${nav}</header><main>${body}</main>
${scripts}</body></html>
`.text;
}

export interface Headline {
  readonly verdict: Verdict;
  readonly plantedBugs?: readonly string[];
  readonly sentence: Html | string;
  /** Default: the verdict. */
  readonly title?: string;
  /** Explains the verdict to a reader who does not know it. */
  readonly meaning?: string;
  readonly facts: readonly (readonly [name: string, value: Html | string])[];
  /** Commands that run it again. The first one is shown. */
  readonly replay?: readonly string[];
}

/** The verdict of the whole page, with the facts that identify it. */
export function headline(shown: Headline): Html {
  const { verdict, plantedBugs = [], sentence, facts, replay: [command] = [] } = shown;
  const isPlanted = plantedBugs.length > 0;
  const usual = isPlanted ? plantedMeaning : verdict === 'pass' ? '' : verdictMeaning[verdict];
  const { title = verdictTitle(shown), meaning = usual } = shown;
  return html`<div class="verdict ${isPlanted ? 'planted' : verdict}">${verdictIcon(verdict)}
<div><h1>${title}</h1><p class="sentence">${sentence}</p>
${meaning === '' ? '' : html`<p class="meaning">${meaning}</p>`}</div>
${factChips(facts)}${command === undefined ? '' : commandBox(command)}</div>`;
}

export function factChips(facts: Headline['facts']): Html {
  return html`<dl class="chips">${facts.map(
    ([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`,
  )}</dl>`;
}

export function commandBox(command: string): Html {
  return html`<div class="command"><code>${command}</code>
<button class="script">Copy</button></div>`;
}
