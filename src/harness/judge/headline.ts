/** Divides a finding into its headline, which is one short sentence, and the data that follows below it. */

import { formatCount } from '../../base/counted.ts';
import { property } from '../../base/properties.ts';
import type { Finding } from '../../checker/findings.ts';
import { formatTime, serversOf } from '../../checker/report.ts';
import type { Loss } from '../../checker/verdict.ts';

const WORDS_MAX = 25;
/** A shorter beginning of a message is only a label. */
const WORDS_MIN = 4;
/** An object, a long list or a long value is data. */
const DATA = /[{}]|\[[^\]]{40}|\S{60}/;
/** A quotation or a pair of brackets is never divided. */
const WHOLE = /"[^"\n]*"|“[^”\n]*”|\([^()\n]*\)|\[[^[\]\n]*\]/.source;
const CLAUSE_END = new RegExp(`${WHOLE}|([:;.] |[:;.]?\\n|$)`, 'g');
/** A clause that is too long is divided before its last remark in brackets, or before a word that joins two parts. */
const PART_END = new RegExp(
  `${WHOLE}|( (?=\\([^()]*\\)$)|, (?=(?:but|although|though|and|which|for which|before|without) ))`,
  'g',
);

export interface Told {
  /** It begins with the broken property, such as `Split brain: server 4 led epoch 1 …`. */
  readonly headline: string;
  /** The rest of the message. Empty if the headline has all of it. */
  readonly detail: string;
}

/** A check may have found both, and the headline is about its first anomaly. */
export const lossOf = ({ check, property: broken }: Finding): Loss | undefined =>
  broken === property('Duplicate') ? undefined : check.loss;

export function amountOfLoss({ lost, acknowledged, isPartial }: Loss): string {
  const where = isPartial === true ? ' on at least one node' : '';
  return `${formatCount(lost)} of ${formatCount(acknowledged)} acknowledged writes ${lost === 1 ? 'is' : 'are'} lost${where}`;
}

/** The whole message of a finding. All checkers count a loss in the same words. */
export function evidenceOf(finding: Finding): string {
  const text = finding.message;
  const loss = lossOf(finding);
  if (loss === undefined) return text;
  const example = text.replace(/^[\d,]+ of [\d,]+ \w+ lost(?: (on .+?))?[;:] /, (_, where) =>
    where === undefined ? '' : `${where}, `,
  );
  return `${amountOfLoss(loss)}. ${example}`;
}

const wordsIn = (text: string): number => text.split(/\s+/).length;

/** The headline has as much of the first sentence as fits. If nothing does, it has the kind, the place and the time. */
export function tell(finding: Finding): Told {
  const text = evidenceOf(finding).trim();
  const head = `${finding.property}: `;
  const cutsOf = (part: string, pattern: RegExp): { first: string; end: string }[] =>
    [...part.matchAll(pattern)].flatMap(({ 1: end, index }) =>
      end === undefined ? [] : { first: part.slice(0, index), end },
    );
  const all = cutsOf(text, CLAUSE_END);
  const last = all.findIndex(({ end }) => end !== ': ' && end !== '; ');
  const clauses = all
    .slice(0, last + 1)
    .filter(({ first }, index) => index === last || wordsIn(first) >= WORDS_MIN);
  const parts = cutsOf(clauses[0]?.first ?? '', PART_END).filter(
    ({ first }) => wordsIn(first) >= WORDS_MIN,
  );
  const cut = [...parts, ...clauses].findLast(
    ({ first }) => first !== '' && wordsIn(head + first) <= WORDS_MAX && !DATA.test(first),
  );
  return cut === undefined
    ? { headline: head + whereFound(finding), detail: text }
    : { headline: head + cut.first, detail: text.slice(cut.first.length + cut.end.length) };
}

function whereFound({ check, anomaly }: Finding): string {
  const { kind, nodes = [], time } = anomaly ?? {};
  return [
    `the checker ${check.checker}`,
    kind === undefined ? 'failed' : `found “${kind.replaceAll('-', ' ')}”`,
    ...(nodes.length === 0 || nodes.length > 3 ? [] : [`on ${serversOf(nodes)}`]),
    ...(time === undefined ? [] : [`at ${formatTime(time)}`]),
  ].join(' ');
}
