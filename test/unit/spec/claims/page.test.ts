import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { chapters, claims, judgeClaim, ModelRunner } from '../../../../spec/claims/index.ts';
import { claimsPageInput } from '../../../../src/cli/commands/claims/claims-page.ts';
import {
  claimDetails,
  claimLines,
  differenceOf,
} from '../../../../src/cli/commands/claims/claims-text.ts';
import { questionOf } from '../../../../src/report/claims/finding-row.ts';
import type { PageFinding } from '../../../../src/report/claims/input.ts';
import { leads } from '../../../../src/report/claims/leads.ts';
import { renderClaimsPage } from '../../../../src/report/claims/page.ts';
import { plainWords } from '../../../../src/report/claims/plain-words.ts';
import { sceneOf } from '../../../../src/report/claims/scenes.ts';
import { stories } from '../../../../src/report/claims/stories.ts';
import { verdictWords } from '../../../../src/report/claims/words.ts';

const judgements = claims
  .filter(({ id }) => ['G5', 'R11'].includes(id))
  .map((claim) => judgeClaim(claim, new ModelRunner(), []));

const parts = {
  date: '2026-01-01T00:00:00.000Z',
  commit: 'abc',
  chapters,
  judgements,
  problems: ['R11: qualified <b>so far</b>'],
  isBesidePlayground: false,
};
const page = renderClaimsPage(claimsPageInput(parts));

test('the page has the claims in both languages, their verdicts and their traces', () => {
  expect(page).toContain('id="G5"');
  expect(page).toContain('实时性');
  expect(page).toContain('So far true only if');
  expect(page).toContain('Evidence from measurement is still missing.');
  expect(page.match(/<svg /g)).toHaveLength(2);
  expect(page).toContain('stops for a long garbage collection');
  expect(page).not.toContain('id="P1"');
});

test('the page needs nothing from outside and escapes what it shows', () => {
  expect(page).toContain('default-src &#39;none&#39;');
  expect(page).not.toMatch(/(src|href)="(https?:)?\/\//);
  expect(page).toContain('R11: qualified &lt;b&gt;so far&lt;/b&gt;');
});

test('the words for readers are about claims that exist', () => {
  const ids = new Set(claims.map(({ id }) => id));
  const named = [
    ...Object.keys(plainWords),
    ...Object.keys(sceneOf),
    ...leads.map((one) => one.claim),
  ];
  expect(named.filter((id) => !ids.has(id))).toEqual([]);
});

test('every saved question has a Chinese text, and every story describes one saved counterexample', () => {
  const folder = new URL('../../../../evidence/models/', import.meta.url);
  const traces: string[] = [];
  for (const file of readdirSync(folder)) {
    const saved = JSON.parse(readFileSync(new URL(file, folder), 'utf8'));
    for (const { check, answer, trace } of Object.values<PageFinding[]>(saved.findings).flat()) {
      expect(questionOf(check).zh.replace(/Master|observer/g, ''), check).not.toMatch(/[a-z]{3}/);
      if (answer === 'no' && trace !== undefined)
        traces.push(`${file.replace('.json', '')} ${trace.steps.length}`);
    }
  }
  for (const key of Object.keys(stories)) {
    expect(traces.filter((one) => one === key)).toEqual([key]);
  }
});

test('words that were written for another verdict are not used', () => {
  const [claim] = claimsPageInput({ ...parts, problems: [] }).chapters.flatMap((one) => one.claims);
  if (claim === undefined) throw new Error('no claim');
  const { label, rest } = verdictWords({ ...claim, verdict: 'refuted' });
  expect(label.en).toBe('False.');
  expect(rest).toBe(claim.remark);
});

test('the table says what is missing and what differs', () => {
  const [timely] = judgements;
  if (timely === undefined) throw new Error('no judgement');
  const text = claimLines(timely).join('\n');
  expect(text).toContain('no evidence yet from measurements; so far: qualified');
  expect(text).not.toContain('…');
  expect(claimLines({ ...timely, isAsExpected: false }).join('\n')).toContain(
    'EXPECTED: qualified, but it is: qualified',
  );
  expect(differenceOf(timely)).toContain('G5: qualified so far, expected qualified');
  expect(claimDetails(timely).join('\n')).toContain('as stated: NO');
});
