/** Times the commands of a simulated test file as whole processes, beside another version of Umpire. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { markdownTable } from 'markdown-table';
import { projectRoot } from '../../../src/build/installation.ts';
import type { Summary } from '../../../src/jobs/summary/summary.ts';
import { isFullScale } from '../scale.ts';

const USAGE = 'Usage: main.ts --baseline PATH/dist/umpire.js [--command PATH] [--seed SEED] FILE…';
const [PASS, VIOLATION] = [0, 1];

const { values, positionals: files } = parseArgs({
  allowPositionals: true,
  options: {
    baseline: { type: 'string' },
    command: { type: 'string', default: join(projectRoot, 'tools/scripts/start.js') },
    seed: { type: 'string', default: '1' },
  },
});
if (values.baseline === undefined || files.length === 0) {
  console.error(USAGE);
  process.exit(64);
}

/** Runs the commands of one version in a folder of its own. Returns the figures by the names of their rows. */
function measure(command: string, file: string): Map<string, number> {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-bench-'));
  let lastOutput = '';
  const run = (words: readonly string[], exitCode: number, fixed = '1'): number => {
    const startMs = performance.now();
    const { status, stdout, stderr } = spawnSync(process.execPath, [command, ...words], {
      cwd: folder,
      encoding: 'utf8',
      env: { ...process.env, FIXED: fixed },
    });
    if (status !== exitCode)
      throw new Error(`${command} ${words.join(' ')} exited with ${status}:\n${stdout}${stderr}`);
    lastOutput = stdout;
    return (performance.now() - startMs) / 1000;
  };
  const summary = (): Summary => JSON.parse(lastOutput.trim().split('\n').at(-1) as string);
  const test = ['test', file, '--world=simulation', `--seed=${values.seed}`, '--json'];
  try {
    // The first start fills the caches of the bundle and of the servers.
    if (isFullScale) run([...test, '--time-limit=1s', '--nemesis=none'], PASS);
    const rows = new Map([['a passing test', run(test, PASS)]]);
    const { operations = 0, faultsVerified = 0 } = summary().counts;
    const planBytes = readFileSync(join(folder, 'store/latest/plan.json')).length;
    rows.set('its report', run(['report', 'store/latest'], PASS));
    rows.set('its replay', run(['replay', 'store/latest'], PASS));
    let seconds = run(test, VIOLATION, '');
    if (summary().paths.shrunk === undefined)
      seconds += run(['shrink', 'store/latest'], VIOLATION, '');
    rows.set('from test to the shrunk failure', seconds);
    rows.set('operations of the pass', operations);
    rows.set('faults of the pass', faultsVerified);
    rows.set('kilobytes of its plan', planBytes / 1000);
    return rows;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

for (const file of files) {
  const before = measure(resolve(values.baseline), resolve(file));
  const now = measure(resolve(values.command), resolve(file));
  const rows = Array.from(now, ([name, figure]) => {
    const baseline = before.get(name) as number;
    return [name, baseline.toFixed(1), figure.toFixed(1), (figure / baseline).toFixed(3)];
  });
  console.log(`\n${file}, with times in seconds\n`);
  console.log(markdownTable([['', 'baseline', 'this', 'ratio'], ...rows], { align: [...'lrrr'] }));
}
