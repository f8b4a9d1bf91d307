/** The failures of many runs, with one entry for each broken property. */

import { counted } from '../base/counted.ts';
import type { FailureGroup } from '../harness/judge/failure-groups.ts';
import { withoutPlantedBugs } from '../harness/judge/planted-bugs.ts';
import { type Html, html } from './html.ts';
import { commandBox } from './page.ts';

/** The group `toldBelow` gets only its property, because the page goes on with its first failure. */
export function triageList(
  failures: readonly FailureGroup[],
  plantedBugs?: readonly string[],
  toldBelow?: FailureGroup,
): Html {
  if (failures.length === 0) return html``;
  return html`<ul id="groups">${failures.map((group) => groupItem(group, group === toldBelow ? '' : withoutPlantedBugs(group, plantedBugs)))}</ul>`;
}

function groupItem(group: FailureGroup, sentence: string): Html {
  const { verdict, property, count, command, run, shrunk } = group;
  const link = (path: string, text: string): Html =>
    html`<a href="${path}/report.html">${text}</a>`;
  const limit = shrunk?.isMinimal === false ? ', as far as the budget allowed' : '';
  const other = shrunk?.property === undefined ? '' : `; there it shows as “${shrunk.property}”`;
  return html`<li class="${verdict}"><b>${counted(count, 'run')}</b><p>${sentence === '' ? html`<b>${property}</b>` : propertySentence(property, sentence)}</p>
<div class="next">${commandBox(command)}${run === undefined ? '' : link(run, 'report of this run')}
${shrunk === undefined ? '' : link(shrunk.run, `shrunk to ${shrunk.size}${limit}${other}`)}</div></li>`;
}

/** The property stands first, in bold, also if the sentence does not begin with it. */
export function propertySentence(property: string, sentence: string): Html {
  const head = `${property}: `;
  return html`<b>${property}:</b> ${sentence.startsWith(head) ? sentence.slice(head.length) : sentence}`;
}
