/** On real processes, the proxy between a node and its database holds the statements of a case. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runStack } from '../support/stacks/run.ts';

const FILE = join(import.meta.dirname, '../support/cases/umpire.mjs');

test('a held statement shows a race between two real nodes', async () => {
  const { output, run } = await runStack(
    FILE,
    '--workload late-race --world process --nodes 2 --time-limit 90s',
  );
  expect(run.readResult().sentence).toMatch(/^Invariant broken: a parcel belongs to a shipped/);
  expect(output).toMatch(/refund waits before UPDATE orders .*, while ship runs/);
  expect(output).toMatch(/\[refund on node 1\] +\[ship on node 2\]/);
});
