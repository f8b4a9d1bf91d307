/** The parts of a report that lead from a finding to the program: its source lines, and the command for a debugger. */
import { printable } from '../base/plain-text.ts';
import { lacksDebugger, type RunResult } from '../harness/interfaces/result.ts';
import { isTimed } from '../harness/plan/plan.ts';
import { failureOf } from './failure.ts';
import { type Html, html } from './html.ts';
import type { ReportInput } from './input.ts';

export function sourceLines({ sources = [] }: RunResult): Html[] {
  return sources.map(({ file, line, first, lines, error }) => {
    const rows = lines.map((text, index) => {
      const row = `${String(first + index).padStart(5)}  ${printable(text.replaceAll('\t', '  '))}\n`;
      return first + index === line ? html`<mark>${row}</mark>` : html`${row}`;
    });
    const thrown = error === undefined ? '' : `: ${printable(error)}`;
    return html`<figure class="source"><figcaption>${file}:${line}${thrown}</figcaption><pre>${rows}</pre></figure>`;
  });
}

/**
 * Undefined if no debugger can stop the run. A finding of the nodes has its own moment. One of the clients shows only in an answer, so the command
 * stops where the node gets that request. For a write that was lost or repeated, that is the write and not the read that shows it.
 */
export function debugCommandOf(input: ReportInput): string | undefined {
  const { world, replay } = input.result;
  const failure = world === 'simulation' && isTimed(input.plan) ? failureOf(input) : undefined;
  // The last one names the stored run, which knows the line of the finding.
  const command = replay.findLast((one) => / replay /.test(one) && !one.includes(' --times '));
  if (failure === undefined || command === undefined || lacksDebugger(input.result))
    return undefined;
  const { anomaly, check, example, to } = failure;
  const operation = check.layer === 'protocol' ? undefined : example;
  const time = operation?.invoke.time ?? anomaly.time ?? to;
  const node = operation?.completion?.node ?? anomaly.nodes?.[0];
  const seconds = Math.floor(time / 1000) / 1e6;
  return `${command} --inspect --break-at ${seconds}s${node === undefined ? '' : ` --node ${node}`}`;
}
