import { expect, test } from 'vitest';
import { projectRoot } from '../../../../src/build/installation.ts';
import { differences } from '../../../../tools/same-runs/compare.ts';
import { recordCheckout } from '../../../../tools/same-runs/record.ts';

test('two records of one checkout are equal, and each change of a run is listed', () => {
  const record = () => recordCheckout(projectRoot, ['maelstrom/forgetful-broadcast.ts']);
  const before = record();
  expect(differences(before, record())).toEqual([]);

  const [[name, run]] = Object.entries(before);
  expect(run.findings).not.toEqual([]);
  const changed = { [name]: { ...run, traceHash: '0', findings: [] }, other: run };
  expect(differences(before, changed)).toEqual([
    `${name}: traceHash "${run.traceHash}" → "0"`,
    expect.stringMatching(/: findings \[".*"\] → \[\]$/),
    'other: this run is new',
  ]);
  expect(differences(before, {})).toEqual([`${name}: this run is gone`]);
});
