/** The requests of a failed case side by side, statement by statement. */
import type { CaseRow } from '../harness/interfaces/cases.ts';
import { failedCaseOf } from '../harness/judge/cases.ts';
import { type Html, html } from './html.ts';
import type { ReportInput } from './input.ts';
import { scrollBox } from './sections.ts';

function cellOf({ text, reply, mark }: CaseRow): Html {
  return html`${text === '' ? '' : html`<code>${text}</code>`}${reply === undefined ? '' : html`<span class="quiet">⇒ ${reply}</span>`}${mark === undefined ? '' : html`<mark>${mark}</mark>`}`;
}

export function caseSection({ result, history }: ReportInput): Html {
  const failed = failedCaseOf(result.checks, { history });
  if (failed === undefined) return html``;
  const { columns, rows } = failed;
  const body = rows.map((row) =>
    row.column === undefined
      ? html`<tr><td colspan="${Math.max(1, columns.length)}">${row.text}</td></tr>`
      : html`<tr>${columns.map((_, column) => html`<td>${column === row.column ? cellOf(row) : ''}</td>`)}</tr>`,
  );
  const head =
    columns.length === 0
      ? ''
      : html`<thead><tr>${columns.map((name) => html`<th scope="col">${name}</th>`)}</tr></thead>`;
  const table = html`<table class="case">${head}<tbody>${body}</tbody></table>`;
  return html`<section id="case"><h2>The case that fails</h2>${scrollBox('The case that fails', table)}</section>`;
}
