/** The rows of the table of correct systems that need real nodes or servers. They mostly wait, so several run at once. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { FAULT_GOAL } from '../../src/harness/judge/goals.ts';
import { whyNoMount } from '../../src/harness/world/fuse/mount.ts';
import { whyNoTool } from '../../src/harness/world/namespace/link-tools.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { engineMissing, openSandbox, type Sandbox } from '../support/container/sandbox.ts';
import {
  applicationRows,
  disabledRows,
  faultRows,
  hasDatabase,
  refusalRows,
  shareOf,
  troubleRows,
} from '../support/controls/rows.ts';
import { runRow, shrinkRow, simulateRow, writeTestFile } from '../support/controls/run.ts';
import { commandRows } from '../support/controls/verdict-rows.ts';
import { sized } from '../support/setup/size.ts';

const isReal = ({ world }) => world !== 'simulation';
const underFaults = faultRows.filter((row) => isReal(row) || hasDatabase(row));
/** Many kernels lack that module, and CI allows no skip. */
const needsNetem = ({ world, script }) => world === 'container' && script[0].fault === 'slow-links';
const share = shareOf(
  underFaults.filter((row) => !needsNetem(row)),
  ({ world, script }) => [world, script[0].forMs],
);
const rows = [...troubleRows.filter(isReal), ...sized(share, underFaults)];
let sandbox: Promise<Sandbox> | undefined;

const hasOnlyMissedFault = ({ checks, goals }) => {
  const missed = goals.filter(({ isOwed, count }) => isOwed && count === 0);
  return (
    missed.length > 0 &&
    missed.every(({ name }) => name.startsWith(FAULT_GOAL)) &&
    checks.every(({ verdict }) => verdict === 'pass')
  );
};

describe.concurrent('a correct system passes', () => {
  test.for(rows.map((row) => [row.title, row]))('%s', async ([, row], { expect, skip }) => {
    const isInContainers = row.world === 'container';
    skip(
      needsNetem(row) && whyNoTool('netem') !== undefined,
      'it needs the kernel module sch_netem',
    );
    skip(isInContainers && engineMissing !== undefined, engineMissing);
    if (isInContainers) sandbox ??= openSandbox();
    const image = isInContainers ? (await sandbox).images.base : undefined;
    const folder = mkdtempSync(join(tmpdir(), 'umpire-control-'));
    const result = await runRow({ ...row, image }, folder);
    const expected = row.mayMiss && hasOnlyMissedFault(result) ? 'not-exercised' : 'pass';
    expect(result.verdict, `${result.sentence} (the run stays in ${folder})`).toBe(expected);
    rmSync(folder, { recursive: true, force: true });
  });
});

describe.concurrent('the defaults of the command line give the right verdict', () => {
  test.for(commandRows.map((row) => [row.title, row]))('%s', async ([, row], { expect, skip }) => {
    skip(row.needsDisks === true && whyNoMount() !== undefined, whyNoMount());
    const folder = mkdtempSync(join(tmpdir(), 'umpire-control-'));
    const { verdict, sentence, reasons } = await runRow(row, folder);
    const said = [`${verdict}: ${sentence}`, ...reasons].join('\n');
    expect(said, `the run stays in ${folder}`).toMatch(row.expected);
    rmSync(folder, { recursive: true, force: true });
  });
});

test.for(refusalRows.map((row) => [row.title, row]))(
  'a program that ends at an error reply is told of --without: %s',
  async ([, row]) => {
    const { verdict, reasons } = await simulateRow({ ...row, concurrency: 1 });
    expect(verdict).toBe('violation');
    expect(reasons.join('\n')).toContain(`use --without ${row.script[0].fault}`);
  },
);

describe.for(applicationRows.map((row) => [row.bug, row]))('a program that %s', ([, row]) => {
  test('is found', async () => {
    const { verdict, sentence } = await simulateRow(row);
    expect(verdict, sentence).toBe('violation');
    expect(sentence).toMatch(row.sentence);
  });

  test('passes when it is fixed', async () => {
    const { verdict, sentence } = await simulateRow({ ...row, bug: undefined });
    expect(verdict, sentence).toBe('pass');
  });
});

test('a kill after a rare write shrinks to the kinds of writes that it needs', async () => {
  const row = applicationRows.find(({ system }) => system === 'lease');
  const hasManyFaults = ({ faults }) => faults.length > 3;
  const { verdict, faults } = (await shrinkRow({ ...row, timeLimitMs: 30_000 }, hasManyFaults))
    .result;
  expect(verdict).toBe('violation');
  expect(faults.length).toBeLessThanOrEqual(3);
  expect(faults.map(({ afterWrite }) => afterWrite)).toContain('db: setnx owner');
});

test('a stall that finds no commit does not count', async () => {
  const row = { system: 'postgres', script: [{ fault: 'db-stall' }], timeLimitMs: 2000 };
  const { faults } = await simulateRow({
    ...row,
    bug: 'does not wait for its commits',
    concurrency: 1,
  });
  expect(faults).toMatchObject([{ isMissed: true, healVerified: expect.any(Number) }]);
});

test.for(disabledRows.map((row) => [row.title, row]))(
  'a fault that a setting disables does not count: %s',
  async ([, row]) => {
    const { verdict, faults } = await simulateRow(row);
    expect(faults).toMatchObject([{ isMissed: true, healVerified: expect.any(Number) }]);
    expect(verdict).toBe('not-exercised');
  },
);

test('a cancel that finds no waiting statement does not count', async () => {
  const row = { system: 'redis', bug: 'has no worker', script: [{ fault: 'db-cancel' }] };
  const { faults } = await simulateRow({ ...row, timeLimitMs: 2000, concurrency: 1 });
  expect(faults).toMatchObject([{ isMissed: true, healVerified: expect.any(Number) }]);
});

test('a run says early that nothing succeeds', async () => {
  const folder = scratchFolder();
  const sabotage = { how: 'throws', when: 'from the start' };
  const file = writeTestFile(folder, { system: 'register', sabotage });
  const options = '--world process --nodes 1 --nemesis none --time-limit 6s'.split(' ');
  const { output } = await runUmpire(folder, ['test', file, ...options]);
  expect(output).toMatch(/No operation has succeeded so far: \d+ × \w+: sabotage/);
});
