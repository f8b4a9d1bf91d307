/**
 * How many reads of one Redis the harness's clients do, compared with a plain loop over the same client library:
 * `npx tsx tools/bench/harness/throughput.ts`. Both take turns in one process. Exit 1 where the median of the ratios is below
 * a half. Needs `redis-server`.
 */

import { loadavg } from 'node:os';
import { Redis } from 'ioredis';
import { registerModel } from '../../../src/api/checker.ts';
import { defineSystem } from '../../../src/harness/define/define-system.ts';
import { defineWorkload } from '../../../src/harness/define/define-workload.ts';
import { systemIn, workloadIn } from '../../../src/harness/define/opaque.ts';
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import { operationsOf } from '../../../src/harness/interfaces/workload.ts';
import type { Recording } from '../../../src/harness/recording/recording.ts';
import { interpret } from '../../../src/harness/run/interpreter.ts';
import { ProcessWorld } from '../../../src/harness/world/process/process-world.ts';
import { isFullScale, scaled } from '../scale.ts';

const GOAL = 0.5;
const ROUNDS = scaled(7);
const TURN_MS = 1000;
const LOOP_MS = scaled(TURN_MS, 100);

const connect = (host: string, port: number): Redis => {
  const redis = new Redis(port, host, { maxRetriesPerRequest: 0 });
  return redis.on('error', () => {});
};

let concurrency = 1;
/** Of the plain loop in the current round. */
let plainRate = 0;
/** Where the server of the current round listens. */
let address: { readonly host: string; readonly port: number } | undefined;

const defined = defineSystem({
  name: 'redis',
  ports: { redis: 6379 },
  program: ({ host, ports }) => ({
    command: ['redis-server', '--port', `${ports.redis}`, '--bind', host, '--save', ''],
  }),
  open: ({ host, ports }) => {
    address = { host, port: ports.redis };
    return connect(host, ports.redis);
  },
  close: (client) => client.disconnect(),
});

const reading = defineWorkload(defined, {
  name: 'reads',
  draw: () => ({ f: 'read', key: 'x' }),
  pauseMs: 0,
  setup: async (client) => {
    await client.set('x', '1');
    plainRate = await measureLoop();
  },
  operations: { read: (client, { key }) => client.get(key) },
  check: registerModel(),
});

const system = systemIn(defined);
const workload = workloadIn(reading);

/** Reads per second of clients that do nothing else. */
async function measureLoop(): Promise<number> {
  if (address === undefined) throw new Error('no client was opened');
  const { host, port } = address;
  const clients = Array.from({ length: concurrency }, () => connect(host, port));
  await Promise.all(clients.map((client) => client.ping()));
  const startMs = performance.now();
  let reads = 0;
  const loop = async (client: Redis): Promise<void> => {
    while (performance.now() - startMs < LOOP_MS) {
      await client.get('x');
      reads++;
    }
  };
  await Promise.all(clients.map(loop));
  const rate = (reads * 1000) / (performance.now() - startMs);
  for (const client of clients) client.disconnect();
  return rate;
}

/** Reads per second from the moment at which all clients are connected, as in the plain loop. */
function rateOf({ history, workloadNs: [startNs, endNs], problems }: Recording): number {
  if (problems.length > 0) throw new Error(problems.join('\n'));
  const reads = history.filter(
    ({ type, f, time }) => type === 'ok' && f === 'read' && time >= startNs && time <= endNs,
  );
  const firsts = new Map(reads.toReversed().map(({ process, time }) => [process, time]));
  const connectedNs = Math.max(...firsts.values());
  const counted = reads.filter(({ time }) => time > connectedNs);
  return (counted.length * 1e9) / ((counted.at(-1)?.time ?? endNs) - connectedNs);
}

async function measure(seed: string): Promise<number> {
  const drawn = generatePlan({
    ...{ seed, workload, concurrency, nodes: 1, nemesis: [], world: 'process' },
    timeLimitMs: TURN_MS,
  });
  // A plan slows down clients that would run out of operations. Here they may.
  const clients = drawn.clients.map((client) => ({
    id: client.id,
    ops: Array.from(operationsOf(drawn, client, workload), ({ id, f }) => ({
      id,
      f,
      key: 'x',
      after: 0,
    })),
  }));
  const plan = { ...drawn, clients };
  const world = new ProcessWorld({ system, cluster: plan.cluster, seed });
  return rateOf(await new Promise<Recording>((done) => interpret(plan, world, workload, done)));
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
}

console.log(`load ${loadavg()[0]?.toFixed(1)}; reads per second, median of ${ROUNDS} rounds`);
for (concurrency of [1, 5, 20]) {
  const rounds: { plain: number; harness: number }[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const harness = await measure(`${round + 1}`);
    rounds.push({ plain: plainRate, harness });
  }
  const plain = Math.round(median(rounds.map((round) => round.plain)));
  const harness = Math.round(median(rounds.map((round) => round.harness)));
  const ratio = median(rounds.map((round) => round.harness / round.plain));
  console.log(
    `${concurrency} clients: plain loop ${plain}, harness ${harness}, ratio ${ratio.toFixed(2)}`,
  );
  if (isFullScale && ratio < GOAL) process.exitCode = 1;
}
