/** Three servers of a release are upgraded one by one under load, and all checkers judge the run. */

import { execFileSync, spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import { projectRoot } from '../../src/build/installation.ts';
import { defineFault } from '../../src/harness/define/define-fault.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { System } from '../../src/harness/interfaces/system.ts';
import { judge } from '../../src/harness/judge/judge.ts';
import { interpret } from '../../src/harness/run/interpreter.ts';
import { ProcessWorld } from '../../src/harness/world/process/process-world.ts';
import { askText } from '../../src/harness/world/real/probes.ts';
import { umpireProcesses, umpireProgram } from '../../src/systems/zookeeper/system.ts';
import { mixed } from '../../workloads/mixed/workload.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { decidedResult } from '../support/harness/decided.ts';

const RELEASE = 'ca8249e8';
const hasRelease = spawnSync('git', ['cat-file', '-e', RELEASE], { cwd: projectRoot }).status === 0;
if (!hasRelease) console.log(`rolling-upgrade: skipped, this checkout lacks the commit ${RELEASE}`);

/** Builds the server with the release's own sources and bundler. */
function releasedServer(folder: string): string {
  const archive = join(folder, 'release.tar');
  execFileSync('git', ['archive', '-o', archive, RELEASE, 'src', 'package.json'], {
    cwd: projectRoot,
  });
  execFileSync('tar', ['-xf', archive], { cwd: folder });
  symlinkSync(join(projectRoot, 'node_modules'), join(folder, 'node_modules'));
  const outputFile = join(folder, 'old.mjs');
  const build = `import('./src/harness/bundle.ts').then((one) => one.bundleServer(${JSON.stringify({ outputFile })}))`;
  execFileSync(process.execPath, ['--import', 'tsx', '-e', build], { cwd: folder });
  return outputFile;
}

const processesOf = (file: string): number =>
  execFileSync('ps', ['-A', '-ww', '-o', 'args='], { encoding: 'utf8' }).split(file).length - 1;

test.skipIf(!hasRelease)(
  `an ensemble of ${RELEASE} is upgraded under load, with elections between the versions`,
  async () => {
    const folder = scratchFolder();
    const oldFile = releasedServer(folder);
    const newFile = await bundleServer({ outputFile: join(folder, 'new.mjs') });
    const upgrade = defineFault<'client'>({
      name: 'upgrade',
      async start({ node, stopNode, startNode }) {
        await stopNode(node);
        await startNode(node, newFile);
      },
      // Both servers report the same version, so the table of processes shows which code runs.
      verify: async ({ node: { id, host, ports } }) =>
        /^Mode: /m.test(await askText(host, ports.client, 'srvr')) &&
        processesOf(newFile) === id &&
        processesOf(oldFile) === 3 - id,
    });
    const system: System = {
      ...umpireProcesses(oldFile),
      faults: [upgrade],
      nodes: {
        ...umpireProcesses(oldFile).nodes,
        program: (self, all, cluster, start) =>
          umpireProgram(start?.variant ?? oldFile)(self, all, cluster),
      },
    };
    const script = [1, 2, 3].flatMap((target) => [
      { fault: 'upgrade', target },
      { fault: 'kill', target: 'leader' } as const,
    ]);
    const workload = { ...mixed, system, script };
    const plan = generatePlan({
      seed: '5eed',
      workload,
      nemesis: [],
      nodes: 3,
      concurrency: 2,
      timeLimitMs: 1000,
      world: 'process',
    });
    const result = await decidedResult(
      () =>
        new Promise((done) => {
          const world = new ProcessWorld({ cluster: plan.cluster, seed: plan.seed, system });
          interpret(plan, world, workload, (recording) => {
            // The released servers write their events in the format of that release.
            const upgraded = { ...recording, ...system.traits.upgrade(recording) };
            done(judge(plan, workload, upgraded, Date.now));
          });
        }),
    );
    expect(result.verdict, result.reasons.join('\n')).toBe('pass');
    const met = result.faults.filter(
      ({ kind, overlappedOperations }) => kind === 'upgrade' && overlappedOperations > 0,
    );
    expect(met.map(({ nodes }) => nodes)).toEqual([[1], [2], [3]]);
  },
);
