/** The claims ledger as a table on the terminal. */

import wrapAnsi from 'wrap-ansi';
import type { ClaimJudgement } from '../../../../spec/claims/index.ts';
import { renderWords } from '../../../../spec/kernel/explain.ts';

const signs: Readonly<Record<string, string>> = {
  holds: '✓',
  qualified: '◐',
  refuted: '✕',
  undecided: '?',
  'not yet shown': '○',
};

const WIDTH = 100;
const INDENT = 7;

/** The statement, and below it what limits it, what is missing and what differs. */
export function claimLines(judgement: ClaimJudgement): readonly string[] {
  const { claim, verdict, soFar, isAsExpected, missing } = judgement;
  const partial = soFar === 'not yet shown' ? '' : `; so far: ${soFar}`;
  const notes = [
    ...(claim.remark === undefined ? [] : [`${verdict}: ${claim.remark.en}`]),
    ...(missing.length === 0 ? [] : [`no evidence yet from ${namesOf(missing)}${partial}`]),
    ...(isAsExpected ? [] : [`✕ EXPECTED: ${claim.expected}, but it is: ${soFar}`]),
  ];
  const [first = '', ...rest] = wrap(claim.says.en);
  return [
    `${signs[verdict]} ${claim.id.padEnd(INDENT - 2)}${first}`,
    ...[...rest, ...notes.flatMap(wrap)].map((line) => ' '.repeat(INDENT) + line),
  ];
}

const evidenceNames: Readonly<Record<string, string>> = {
  model: 'a model',
  sim: 'simulation',
  cluster: 'real servers',
  measure: 'measurements',
};

function namesOf(missing: readonly string[]): string {
  return missing.map((kind) => evidenceNames[kind] ?? kind).join(' and ');
}

const wrap = (text: string): string[] => wrapAnsi(text, WIDTH - INDENT).split('\n');

/** Lists each check of one claim and its result. */
export function claimDetails({ model, recorded }: ClaimJudgement): readonly string[] {
  const groups = [
    ['as stated', model?.asStated ?? []],
    ['only if', model?.onlyIf ?? []],
    ['instead', model?.instead ?? []],
  ] as const;
  return [
    ...groups.flatMap(([title, findings]) =>
      findings.flatMap(({ answer, check, detail, scope, trace }) => [
        `       ${title}: ${answer.toUpperCase()}  ${check} — ${detail}`,
        `         ${scope}`,
        ...(trace === undefined
          ? []
          : renderWords(trace)
              .split('\n')
              .map((line) => `         ${line}`)),
      ]),
    ),
    ...recorded.map(
      ({ world, verdict, command, seed }) =>
        `       recorded in ${world}: ${verdict} — ${command}, seed ${seed}`,
    ),
  ];
}

/** Describes why the command fails: the verdict is not the expected one. */
export function differenceOf({ claim, verdict, soFar, missing }: ClaimJudgement): string {
  const shown = missing.length === 0 ? verdict : `${soFar} so far`;
  return `${claim.id}: ${shown}, expected ${claim.expected} — ${claim.says.en}`;
}
