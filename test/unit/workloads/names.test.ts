import { expect, test } from 'vitest';
import { workloads } from '../../../workloads/index.ts';
import { workloadNames } from '../../../workloads/names.ts';

test('the names for the command line are those of the workloads, in their order', () => {
  expect(workloadNames).toEqual([...workloads.keys()]);
});
