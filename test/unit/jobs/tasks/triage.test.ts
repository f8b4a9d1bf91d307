import { expect, test } from 'vitest';
import { INTERRUPTED } from '../../../../src/harness/judge/judge.ts';
import { Triage } from '../../../../src/jobs/tasks/triage.ts';

test('an undecided run is printed with its command, unless it was only interrupted', () => {
  const lines = [];
  const progress = { line: (text) => lines.push(text) };
  const given = { progress, triage: {}, signal: new AbortController().signal };
  const { context } = new Triage(({ seed }) => seed, given);
  context.onResult({ verdict: 'unknown', seed: '1-01', sentence: INTERRUPTED });
  context.onResult({ verdict: 'unknown', seed: '1-02', sentence: 'The host stood still.' });
  expect(lines).toEqual([expect.stringMatching(/1-02 {2}# Undecided$/), '  The host stood still.']);
});
