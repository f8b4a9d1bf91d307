/** The files of a simulated machine are in memory, so their size has a limit. */
import { expect, test } from 'vitest';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';
import { runUmpire } from '../../support/cli/command-line.ts';
import { project, written } from '../../support/programs/written.ts';

/** Each write gets a step of its own. On a busy host, all of them together could exceed the real time that one step may take. */
const HEAD = `import fs from 'fs'; import { setTimeout } from 'timers/promises'; const chunk = Buffer.alloc(2 ** 24);
  async function repeat(count, write) { for (let n = 0; n < count; n++) await setTimeout(1, write(n)); }`;
const LIMIT = "has reached the simulator's limit of 256 MiB, in a write to";

function run(code: string) {
  const file = written(`${HEAD}\n${code}`, 'app.mjs');
  return simulate({}, async (sim) => {
    const program = sim.spawn(file);
    await sim.until(() => program.exit);
    return program.exit?.code;
  });
}

test.each([
  ['/simulated/data/16', "await repeat(20, (n) => fs.writeFileSync('data/' + n, chunk))"],
  [
    'a deleted file',
    "const fd = fs.openSync('a', 'w'); fs.unlinkSync('a'); await repeat(20, () => fs.writeSync(fd, chunk))",
  ],
])('the limit counts all files of a machine, and names %s', async (target, code) => {
  await expect(run(code)).rejects.toThrow(`the disk of n1 ${LIMIT} ${target}`);
});

test('holes, overwritten bytes and deleted files take no space', async () => {
  const [ended] = await run(`
    const fd = fs.openSync('sparse', 'w');
    await repeat(17, () => {
      fs.writeSync(fd, chunk, 0, chunk.length, 2 ** 40);
      fs.writeFileSync('a', chunk);
      fs.unlinkSync('a');
    })`);
  expect(ended?.value).toBe(0);
});

test('a full disk is a harness error, also if the node catches errors', async () => {
  const folder = project(`${HEAD}
    export const ping = () => {};
    for (let n = 0; n < 20; n++) await fs.promises.appendFile('data/log', chunk).catch(() => {});`);
  const options = '--world simulation --nemesis none --nodes 1 --time-limit 1s --seed 1';
  const { output, exitCode } = await runUmpire(folder, [
    'test',
    'umpire.mjs',
    ...options.split(' '),
  ]);
  expect(output.replace(/\s+/g, ' ')).toContain(`the disk of node 1 ${LIMIT} /simulated/data/log`);
  expect(exitCode).toBe(5);
});
