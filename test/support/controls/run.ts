/** Runs a row of the tables of controls, and returns its result. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseRunOptions } from '../../../src/cli/shared/run-options.ts';
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import { faultKindsOf } from '../../../src/harness/nemesis/faults.ts';
import { runSimulated } from '../../../src/harness/run/one-run.ts';
import { shrinkPlan, signatureOf } from '../../../src/harness/shrink/shrink.ts';
import { RunDirectory } from '../../../src/harness/store/store.ts';
import { inNewTurn } from '../../../src/harness/world/programs/simulate.ts';
import { prepareServices } from '../../../src/jobs/test-file/prepare-services.ts';
import { runDecided } from '../cli/command-line.ts';
import { scratchFolder } from '../cli/releases.ts';
import { simulatedWorkload } from '../programs/test-files.ts';

export function writeTestFile(folder, row) {
  const file = join(folder, 'umpire.mjs');
  const usual = row.test === undefined ? 'control.mjs' : 'cases.mjs';
  const source = join(import.meta.dirname, row.source ?? usual);
  const text = `import { control } from ${JSON.stringify(source)};\nexport const workload = control(${JSON.stringify(row)});`;
  writeFileSync(file, text);
  return file;
}

async function planRow(row) {
  const file = writeTestFile(scratchFolder(), row);
  const workload = await simulatedWorkload(file);
  await prepareServices(file, [workload], { isSimulated: true });
  const { timeLimitMs = 90_000, hasNoFaults = false, concurrency = 3, nodes = 3 } = row;
  const isOfSystem = (kind) =>
    !/^client|slow-disk|blackhole/.test(kind) &&
    (workload.system.nodes.clock.kind === 'asked' || !kind.startsWith('clock'));
  const usual = parseRunOptions({}, faultKindsOf(workload.system), true).nemesis.filter(isOfSystem);
  const plan = generatePlan({
    ...{ workload, file, seed: '1', world: 'simulation', nodes, concurrency, timeLimitMs },
    nemesis: row.nemesis ?? row.mayUse ?? (hasNoFaults ? [] : usual),
    hasPhases: !hasNoFaults && row.nemesis === undefined,
  });
  const settings = { now: Date.now, commit: null };
  return { plan, run: (one) => runSimulated(one, workload, settings) };
}

export async function simulateRow(row) {
  const { plan, run } = await planRow(row);
  return (await inNewTurn(() => run(plan))).result;
}

/** Shrinks while `mayGoOn` accepts the smallest result and the number of tries. It has no budget, so the speed of the host does not matter. */
export async function shrinkRow(row, mayGoOn) {
  const { plan, run } = await planRow(row);
  return await inNewTurn(() => {
    const failed = (one) => {
      const { result, recording } = run(one);
      return { result, history: recording.history };
    };
    let smallest = failed(plan);
    const signature = signatureOf(smallest.result);
    const fails = (candidate) => {
      const next = failed(candidate);
      if (signatureOf(next.result) !== signature) return undefined;
      smallest = next;
      return next;
    };
    let tries = 0;
    const shrunk = shrinkPlan(plan, smallest, fails, () => mayGoOn(smallest.result, tries++));
    return { plan: shrunk.plan, result: smallest.result };
  });
}

/** `folder` gets the test file and the store. */
export async function runRow(row, folder) {
  const argv = ['test', writeTestFile(folder, row), '--world', row.world, '--seed', '1'];
  argv.push('--concurrency', '3', '--time-limit', `${row.timeLimitMs}ms`, ...(row.argv ?? []));
  // The result is that of the whole run, so shrinking would only cost time.
  if (row.world === 'simulation') argv.push('--shrink-budget', '0');
  const { output } = await runDecided(folder, [
    ...argv,
    ...(row.hasNoFaults ? ['--nemesis', 'none'] : []),
  ]);
  try {
    return new RunDirectory(join(folder, 'store/latest')).readResult();
  } catch (cause) {
    throw new Error(`The run has stored no result:\n${output}`, { cause });
  }
}
