/**
 * How long the namespace world takes to start, to cut a link and to prove the cut: `npx tsx tools/bench/harness/namespaces.ts`.
 * Exit 1 where the median of the starts is above two seconds. Needs a host on which `umpire doctor` finds namespaces.
 */
import { loadavg } from 'node:os';
import type { Task } from '../../../src/base/task.ts';
import { promised } from '../../../src/harness/support/promised.ts';
import { enterNamespaces } from '../../../src/harness/world/namespace/enter.ts';
import { NamespaceWorld } from '../../../src/harness/world/namespace/namespace-world.ts';
import { zookeeper } from '../../../src/systems/zookeeper/system.ts';
import { isFullScale, scaled } from '../scale.ts';

const STARTED = 'UMPIRE_BENCH_STARTED_MS';
const START_GOAL_MS = 2000;
const TURNS = scaled(10);

const nowMs = (): number => Number(process.hrtime.bigint() / 1_000_000n);
process.env[STARTED] ??= `${nowMs()}`;
await enterNamespaces();
const enteredMs = nowMs() - Number(process.env[STARTED]);

type Figures = Record<'start' | 'cut' | 'proof' | 'stop', number>;

async function measure(nodes: number): Promise<Figures> {
  const world = new NamespaceWorld({
    cluster: zookeeper.planner.cluster(nodes),
    seed: '5eed',
    // Servers take as long as they like. Here only the world counts.
    system: {
      ...zookeeper,
      nodes: {
        kind: 'program',
        clock: { kind: 'traced' },
        program: () => ({ command: ['sleep', '60'] }),
      },
    },
  });
  const timed = async (task: Task<unknown>): Promise<number> => {
    const startMs = performance.now();
    await promised(task);
    return performance.now() - startMs;
  };
  return {
    start: await timed(world.start()),
    cut: await timed(world.inject({ action: 'cut', from: 1, to: 2 })),
    proof: await timed(world.probe({ probe: 'link', from: 1, to: 2 })),
    stop: await timed(world.stop()),
  };
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
}

console.log(
  `load ${loadavg()[0]?.toFixed(1)}; the command entered its namespaces after ${enteredMs} ms`,
);
for (const nodes of [3, 9]) {
  const turns: Figures[] = [];
  for (let turn = 0; turn < TURNS; turn++) turns.push(await measure(nodes));
  const all = Object.fromEntries(
    (['start', 'cut', 'proof', 'stop'] as const).map((name) => [
      name,
      Math.round(median(turns.map((figures) => figures[name]))),
    ]),
  );
  const worst = Math.round(Math.max(...turns.map(({ start }) => start)));
  console.log(
    `${nodes} nodes, median of ${TURNS} in ms: ${JSON.stringify(all)}; slowest start ${worst}`,
  );
  if (isFullScale && nodes === 3 && (all.start ?? 0) > START_GOAL_MS) process.exitCode = 1;
}
