/**
 * Checks the progress of clients that keep their registration: a client that lives and is answered is listed again soon
 * after its node has gone. The client itself reports how long it was missing (`workloads/registration/keep-registered.ts`).
 *
 *  - `provider-not-listed-again`: the client had a session, and no server listed it for the whole bound.
 *  - `provider-refused`: the client could not register, because the name was still held by its earlier session.
 */

import type { Operation } from '../../src/checker/history.ts';
import { clientOf, Findings, field, whenAndWhere } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { inClauses } from '../../src/checker/wording.ts';

export function checkKeptRegistration(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  for (const { f, invoke, completion } of operations) {
    if (f !== 'keep' || completion === undefined) continue;
    if (completion.type === 'ok') findings.looked++;
    const entries = [invoke.index, completion.index];
    const client = `${clientOf(completion)} (${whenAndWhere(completion)})`;
    const { time } = completion;
    const unlistedMs = field(completion.value, 'unlistedMs');
    if (typeof unlistedMs === 'number') {
      const wording = inClauses(
        `${client} had a session and kept its registration`,
        `, but its node was missing for ${Math.round(unlistedMs)} ms and was not created again`,
      );
      findings.add({ kind: 'provider-not-listed-again', ...wording, entries, time });
    } else if (completion.error === 'NodeExists') {
      const message = `${client} was refused its own name, which its earlier session still held`;
      findings.add({ kind: 'provider-refused', message, entries, time });
    }
  }
  return findings.result(
    'kept-registration',
    'kept registrations',
    'Every client that kept its registration was listed',
  );
}
