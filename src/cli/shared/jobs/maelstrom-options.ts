/** The options of `umpire maelstrom test`: Maelstrom's own, and some of ours. */
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { shellWord } from '../../../harness/support/shell-word.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { isTypeScript } from '../../../systems/maelstrom/node-testbed.ts';
import { defaultParams, NODES_MAX, type TestParams } from '../../../systems/maelstrom/params.ts';
import { topologyNames } from '../../../systems/maelstrom/protocol/topology.ts';
import { definitions } from '../../../systems/maelstrom/workloads/index.ts';
import { consistencyModels } from '../../../systems/maelstrom/workloads/transactions.ts';
import { parseCount, parseDuration, parseNames } from '../arguments.ts';
import { resolveNemesis } from '../run-options.ts';
import { parseSeed, randomSeed } from '../seed-argument.ts';
import { namedNodes } from './maelstrom-nodes.ts';

export interface MaelstromRequest {
  readonly workload: string;
  readonly nodes: number;
  readonly concurrency: number;
  readonly timeLimitMs: number;
  readonly nemesis: readonly string[];
  readonly namedFaults: readonly string[];
  readonly nemesisIntervalMs?: number;
  readonly seed: string;
  readonly params: TestParams;
  readonly testCount: number;
  readonly world: 'simulation' | 'process';
}

const workloadNames = [...definitions.keys()];
const distributions = ['constant', 'uniform', 'exponential'];

/** By the name that commander gives each. */
export const maelstromOptions = {
  workload: { flags: '-w, --workload <name>', about: workloadNames.join(', ') },
  bin: { flags: '--bin <file>', about: 'program that runs one node' },
  nodeCount: {
    flags: '--node-count <count>',
    about: 'number of nodes, named n0, n1 and so on; default: 5',
  },
  nodes: {
    flags: '--nodes <names>',
    about: 'comma-separated node names; --node-count overrides this option',
  },
  nodesFile: { flags: '--nodes-file <file>', about: 'file with one node name per line' },
  testCount: {
    flags: '--test-count <count>',
    about: 'number of tests to run; stops at the first test that does not pass',
  },
  timeLimit: { flags: '--time-limit <seconds>', about: 'how long requests are sent; default: 60' },
  rate: { flags: '--rate <number>', about: 'requests per second, or 0 to send none; default: 5' },
  concurrency: {
    flags: '--concurrency <count>',
    about: 'number of clients, or clients per node, such as 4n; default: 1n',
  },
  latency: { flags: '--latency <ms>', about: 'mean latency between nodes; default: 0' },
  latencyDist: { flags: '--latency-dist <name>', about: distributions.join(', ') },
  nemesis: {
    flags: '--nemesis <names>',
    about: 'faults, such as partition,kill,pause; default: none',
  },
  nemesisInterval: {
    flags: '--nemesis-interval <seconds>',
    about: 'average length of a fault, and average time between faults',
  },
  topology: { flags: '--topology <name>', about: `for broadcast: ${topologyNames.join(', ')}` },
  consistencyModels: {
    flags: '--consistency-models <names>',
    about: 'consistency models that transactions must satisfy; default: strict-serializable',
  },
  availability: {
    flags: '--availability <share>',
    about: 'fraction of requests that must succeed, from 0 to 1, or "total"',
  },
  keyCount: { flags: '--key-count <count>', about: 'number of keys in use at the same time' },
  maxTxnLength: {
    flags: '--max-txn-length <count>',
    about: 'maximum number of operations in a transaction; default: 4',
  },
  maxWritesPerKey: {
    flags: '--max-writes-per-key <count>',
    about: 'maximum number of writes to one key; default: 16',
  },
  seed: { flags: '--seed <hex>', about: 'random seed; default: random' },
  shard: {
    flags: '--shard <i/n>',
    about: 'run only shard i of n of the simulated tests; see `umpire merge`',
  },
  world: {
    flags: '--world <name>',
    about: 'process, or simulation if the node is a module written with umpire/node',
  },
} as const;

export type MaelstromOptions = { readonly [Name in keyof typeof maelstromOptions]?: string } & {
  readonly node?: readonly string[];
  readonly logStderr?: boolean;
  readonly logNetSend?: boolean;
  readonly logNetRecv?: boolean;
};

export function parseMaelstromOptions(
  options: MaelstromOptions,
  args: readonly string[],
): MaelstromRequest {
  const { workload = 'lin-kv', nemesis = 'none', nemesisInterval, seed } = options;
  const [name = ''] = parseNames(workload, '--workload', workloadNames);
  const names = options.nodeCount === undefined ? namedNodes(options) : undefined;
  const nodes = names?.length ?? countOf(options.nodeCount, '--node-count', 5, NODES_MAX);
  const faults = resolveNemesis(nemesis);
  const world = oneOf(options.world, '--world', ['process', 'simulation']);
  const isSimulated = world === 'simulation';
  return {
    workload: name,
    nodes,
    concurrency: concurrencyOf(options.concurrency, nodes),
    timeLimitMs: secondsOf(options.timeLimit ?? '60', '--time-limit'),
    nemesis: faults.names,
    namedFaults: faults.named,
    ...(nemesisInterval === undefined
      ? {}
      : { nemesisIntervalMs: secondsOf(nemesisInterval, '--nemesis-interval') }),
    seed: seed === undefined ? randomSeed() : parseSeed(seed),
    params: {
      ...paramsOf(options, args, isSimulated),
      ...(names === undefined ? {} : { nodeNames: names.join() }),
    },
    world: isSimulated ? 'simulation' : 'process',
    testCount: countOf(options.testCount, '--test-count', 1, 100_000),
  };
}

function paramsOf(
  options: MaelstromOptions,
  args: readonly string[],
  isSimulated: boolean,
): TestParams {
  const { latencyDist, topology, availability } = options;
  const { keyCount, maxTxnLength, maxWritesPerKey } = defaultParams;
  return {
    ...defaultParams,
    bin: programOf(options.bin, isSimulated),
    args: JSON.stringify(args),
    rate: /^0+(\.0*)?$/.test(options.rate ?? '')
      ? 0
      : numberOf(options.rate, '--rate', defaultParams.rate, 0.001, 100_000),
    latencyMs: numberOf(options.latency, '--latency', 0, 0, 60_000),
    latencyDist: oneOf(latencyDist, '--latency-dist', distributions) ?? defaultParams.latencyDist,
    topology: oneOf(topology, '--topology', topologyNames) ?? defaultParams.topology,
    consistencyModels: parseNames(
      options.consistencyModels ?? defaultParams.consistencyModels,
      '--consistency-models',
      [...consistencyModels.keys()],
    ).join(),
    keyCount: countOf(options.keyCount, '--key-count', keyCount, 10_000),
    maxTxnLength: countOf(options.maxTxnLength, '--max-txn-length', maxTxnLength, 1000),
    maxWritesPerKey: countOf(
      options.maxWritesPerKey,
      '--max-writes-per-key',
      maxWritesPerKey,
      100_000,
    ),
    availability: availability === 'total' ? 1 : numberOf(availability, '--availability', 0, 0, 1),
  };
}

function oneOf(
  text: string | undefined,
  option: string,
  known: readonly string[],
): string | undefined {
  return text === undefined ? undefined : parseNames(text, option, known)[0];
}

function countOf(text: string | undefined, option: string, usual: number, most: number): number {
  return text === undefined ? usual : parseCount(text, option, 1, most);
}

/** `10`, or `4n` for four times the number of nodes. */
function concurrencyOf(text: string | undefined, nodes: number): number {
  const each = /^(\d+)n$/.exec(text ?? '1n')?.[1];
  return each === undefined
    ? countOf(text, '--concurrency', nodes, 10_000)
    : nodes * parseCount(each, '--concurrency', 1, 1000);
}

/** Maelstrom counts in seconds; a unit is allowed too. */
function secondsOf(text: string, option: string): number {
  return parseDuration(/^[\d.]+$/.test(text) ? `${text}s` : text, option);
}

function numberOf(
  text: string | undefined,
  option: string,
  usual: number,
  least: number,
  most: number,
): number {
  if (text === undefined) return usual;
  const number = text.trim() === '' ? Number.NaN : Number(text);
  if (number >= least && number <= most) return number;
  throw new UsageError({
    code: 'bad-number',
    what: `${option} ${JSON.stringify(text)} does not fit.`,
    next: `Write a number from ${least} to ${most}.`,
  });
}

function programOf(bin: string | undefined, isModule: boolean): string {
  if (bin === undefined) {
    throw new UsageError({
      code: 'no-program',
      what: 'There is nothing to test.',
      next: 'Name the program that runs one node: --bin ./node',
    });
  }
  const path = resolve(bin);
  if (!existsSync(path) || !statSync(path).isFile()) {
    throw new UsageError({
      code: 'no-program',
      what: `--bin ${bin}: the file does not exist.`,
      next: 'Name the program that runs one node.',
    });
  }
  if (isModule || isTypeScript(path)) return path;
  try {
    accessSync(path, constants.X_OK);
  } catch {
    throw new UsageError({
      code: 'not-executable',
      what: `--bin ${bin}: the file is not executable.`,
      next: `Run: chmod +x ${shellWord(bin)}. A script also needs a first line such as #!/usr/bin/env python3`,
    });
  }
  return path;
}
