/** Whole runs whose nodes, services and clients are Python programs. */
import { spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { newFolder, runStack } from '../support/stacks/run.ts';

const TICKETS = join(import.meta.dirname, '../support/stepped/tickets.mjs');
const SIMULATED = '--world simulation --nodes 1 --concurrency 2';
const FAULTS =
  'kill,sigterm,pause,power-loss,clock-bump,counter-power-loss,counter-pause,counter-cut';

test('they get the faults of processes, disks and clocks, and repeat exactly', async () => {
  const options = `${SIMULATED} --nemesis ${FAULTS} --nemesis-interval 500ms --time-limit 12s`;
  const { output, folder, verified } = await runStack(TICKETS, options);
  expect(output).toContain('✓ PASS');
  expect(new Set(verified().map(({ kind }) => kind))).toEqual(new Set(FAULTS.split(',')));
  const replayed = await runUmpire(folder, ['replay', 'store/latest']);
  expect(replayed.output).toContain('REPLAYED bit by bit');
});

test('an assertion is a violation, and a replay stops in pdb while time stands still', async () => {
  const options = `${SIMULATED} --nemesis none --shrink-budget 0`;
  const { output, folder } = await runStack(TICKETS, options, { MOST: '5' });
  expect(output).toContain('always("the number is small") is false');

  const words = ['replay', 'store/latest', '--break-at', '0.3s', '--node', '1'];
  const { stdout, status } = spawnSync(process.execPath, [...commandLineArguments, ...words], {
    cwd: folder,
    env: { ...process.env, MOST: '5' },
    input: 'p os.environ["ROLE"]\np __import__("time").time() - 1767225600 < 1\nquit\n',
    encoding: 'utf8',
  });
  expect(stdout).toMatch(
    /stopped in node 1.*\n> .*tickets\.py\(\d+\).*\n.*\n\(Pdb\) 'node'\n\(Pdb\) True/,
  );
  expect(status).toBe(1);
});

test('--twice without a batch is refused, because nothing would be repeated', async () => {
  const { output } = await runUmpire(newFolder(), [
    'test',
    TICKETS,
    '--twice',
    '100',
    ...SIMULATED.split(' '),
  ]);
  expect(output).toContain('Add --runs 1.');
});

test('a replay says that the project has other files than it had', async () => {
  const project = newFolder();
  cpSync(dirname(TICKETS), project, { recursive: true });
  const { folder } = await runStack(join(project, 'tickets.mjs'), `${SIMULATED} --nemesis none`);
  writeFileSync(join(project, 'notes.txt'), '');
  const { output } = await runUmpire(folder, ['replay', 'store/latest']);
  expect(output).toContain('not as in the stored run: the path or the file names of the project');
});
