/** One word, one shape and one colour per verdict; the colour is never alone. */
import type { CheckVerdict } from '../checker/verdict.ts';
import type { Verdict } from '../harness/interfaces/result.ts';
import { Html, html } from './html.ts';

export type AnyVerdict = Verdict | CheckVerdict;

export const verdictWord: Readonly<Record<AnyVerdict, string>> = {
  pass: 'Pass',
  violation: 'Violation',
  unknown: 'Unknown',
  'not-exercised': 'Not exercised',
  'harness-error': 'Harness error',
};

/** Explains each verdict to a reader who sees it for the first time. */
export const verdictMeaning: Readonly<Record<AnyVerdict, string>> = {
  pass: 'Every checker had data to check and found no violation, and every required goal was reached.',
  violation: 'The system broke a property that this run checked.',
  unknown: 'The run ended before it could be checked completely. This is not a pass.',
  'not-exercised':
    'No violation was found, but something that the test requires never happened. This is not a pass.',
  'harness-error': 'The test itself cannot be trusted: a fault or a part of the harness failed.',
};

const shapes: Readonly<Record<AnyVerdict, string>> = {
  pass: '<circle cx="12" cy="12" r="10"/><path class="mark" d="M7 12.5l3.4 3.4L17 9"/>',
  violation:
    '<path d="M8 2h8l6 6v8l-6 6H8l-6-6V8z"/><path class="mark" d="M8.5 8.5l7 7m0-7l-7 7"/>',
  unknown:
    '<path d="M12 1l11 11-11 11L1 12z"/><path class="mark" ' +
    'd="M9.4 9.6a2.7 2.7 0 1 1 3.9 2.5c-.9.5-1.3.9-1.3 1.9M12 16.9v.2"/>',
  'not-exercised':
    '<circle cx="12" cy="12" r="9.5" class="hollow" stroke-dasharray="4 3"/>' +
    '<path class="bare" d="M8 12h8"/>',
  'harness-error': '<path d="M12 2l11 20H1z"/><path class="mark" d="M12 9v6m0 3.2v.2"/>',
};

export function verdictIcon(verdict: AnyVerdict): Html {
  return new Html(
    `<svg class="icon" viewBox="0 0 24 24" aria-hidden="true">${shapes[verdict]}</svg>`,
  );
}

export function verdictBadge(verdict: AnyVerdict): Html {
  return html`<span class="badge ${verdict}" title="${verdictMeaning[verdict]}">${verdictIcon(
    verdict,
  )}${verdictWord[verdict]}</span>`;
}

/** The verdict in the headline of a run. */
export function verdictTitle({
  verdict,
  plantedBugs = [],
}: {
  readonly verdict: AnyVerdict;
  readonly plantedBugs?: readonly string[];
}): string {
  return plantedBugs.length > 0
    ? `${verdictWord[verdict]}, with a planted bug`
    : verdictWord[verdict];
}

export const plantedMeaning =
  'A bug was added to the source code for this run, to test the harness. Its findings say nothing about the real servers.';

/** For a run with planted bugs, in which a violation is the expected result. */
export function plantedBadge(verdict: AnyVerdict): Html {
  const isFound = verdict === 'violation';
  return html`<span class="badge planted" title="${plantedMeaning}">${verdictIcon(
    isFound ? 'pass' : verdict,
  )}${isFound ? 'Planted bug found' : `${verdictWord[verdict]}, bug planted`}</span>`;
}
