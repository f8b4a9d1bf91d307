/** The failures of many runs, with one entry for each broken property. */

import { counted } from '../base/counted.ts';
import type { FailureGroup } from '../harness/judge/failure-groups.ts';
import { type Html, html } from './html.ts';
import { commandBox } from './page.ts';

/** The group `toldBelow` gets only its property, because the page goes on with its first failure. */
export function triageList(failures: readonly FailureGroup[], toldBelow?: FailureGroup): Html {
  if (failures.length === 0) return html``;
  return html`<ul id="groups">${failures.map((group) => groupItem(group, group === toldBelow ? '' : (group.statement ?? group.sentence)))}</ul>`;
}

function groupItem(group: FailureGroup, statement: string): Html {
  const { verdict, property, count, command, run, shrunk } = group;
  const link = (path: string, text: string): Html =>
    html`<a href="${path}/report.html">${text}</a>`;
  const limit = shrunk?.isMinimal === false ? ', as far as the budget allowed' : '';
  const other = shrunk?.property === undefined ? '' : `; there it shows as “${shrunk.property}”`;
  return html`<li class="${verdict}"><b>${counted(count, 'run')}</b><p>${statement === '' ? html`<b>${property}</b>` : propertySentence(property, statement)}</p>
<div class="next">${commandBox(command)}${run === undefined ? '' : link(run, 'report of this run')}
${shrunk === undefined ? '' : link(shrunk.run, `shrunk to ${shrunk.size}${limit}${other}`)}</div></li>`;
}

/** The property stands first, in bold. */
export function propertySentence(property: string, statement: string): Html {
  return html`<b>${property}:</b> ${statement}`;
}
