/** One small round of each benchmark, started as a user starts it. It must end well and print figures. No speed is judged. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { whyNoMount } from '../../src/harness/world/fuse/mount.ts';
import { whyNoNamespaces } from '../../src/harness/world/namespace/enter.ts';
import { families } from '../../tools/bench/checkers/families.ts';
import { sections } from '../../tools/bench/load/plan.ts';
import { rows as serverRows } from '../../tools/bench/server/rows.ts';
import { commandLineArguments, typeScriptArguments } from '../support/cli/programs.ts';
import { applications } from '../support/harness/zookeeper-applications.ts';
import { apacheMissing } from '../support/real-servers/apache.ts';
import { sized } from '../support/setup/size.ts';
import { readSources, resolveImport } from '../unit/tidy/imports.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-bench-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A number above 0. NaN and Infinity do not match. */
const FIGURE = String.raw`(?:[1-9][\d,]*(?:\.\d+)?|0\.\d*[1-9]\d*)`;
/** A time so short that it may be rounded to 0. */
const TIME = String.raw`\d+(?:\.\d+)?`;

interface Round {
  readonly file: string;
  /** Returns the arguments, and writes the files that they name. */
  readonly words?: () => readonly string[];
  /** Default: the arguments of `npx tsx`. */
  readonly nodeArguments?: readonly string[];
  /** Why this host cannot run it. */
  readonly missing?: string | undefined;
  /** Patterns that the output must match. */
  readonly prints: readonly string[];
}

const lacks = (program: string): string | undefined =>
  spawnSync(program, ['--version']).status === 0 ? undefined : `${program} is not installed`;

/** The sections `recorded`, `cores` and `generated` of the checkers read their histories from such a folder. */
function writeHistories(): string {
  const history = (read: number): string =>
    [
      { process: 0, type: 'invoke', f: 'write', value: 1 },
      { process: 0, type: 'ok', f: 'write', value: 1 },
      { process: 1, type: 'invoke', f: 'read', value: null },
      { process: 1, type: 'ok', f: 'read', value: read },
    ]
      .map((event) => JSON.stringify(event))
      .join('\n');
  const index = [
    { file: 'good.ndjson', model: 'cas-register', expected: 'linearizable', porcupineCpuMs: 1 },
    { file: 'bad.ndjson', model: 'cas-register', expected: 'non-linearizable', porcupineCpuMs: 1 },
  ];
  for (const [part, name] of [
    ['histories', 'index.json'],
    ['synthetic', 'manifest.json'],
  ] as const) {
    mkdirSync(join(folder, part));
    writeFileSync(join(folder, part, 'good.ndjson'), history(1));
    writeFileSync(join(folder, part, 'bad.ndjson'), history(2));
    writeFileSync(join(folder, part, name), JSON.stringify(index));
  }
  return folder;
}

const loadData = join(folder, 'load');
mkdirSync(loadData);
const loadMissing = apacheMissing() ?? lacks('cc');
const loadRows = sized(
  [
    ...['solo/mix90.L3', 'solo/create100.L3', 'solo/churn.c24', 'solo/watch1000'],
    ...['startup/solo_ms', 'failover/leader_kill_ms'],
  ],
  sections.flatMap(({ rows }) => rows),
);

const rounds: readonly Round[] = [
  {
    file: 'tools/bench/checkers/main.ts',
    words: () => ['--data', writeHistories()],
    prints: [
      ...Object.keys(families).map((name) => `\`${name}\` \\| ${TIME} s, ${FIGURE} MB`),
      `good.ndjson( +${TIME}){3} +${FIGURE}× \\S+ linearizable`,
      `cores of 1 violations: median ${FIGURE} operations`,
      '2 generated histories: 0 unknown, 0 wrong',
      `${FIGURE} operations, 95 % reads, hidden: long-fork .* at most ${FIGURE} MB`,
      'met +transactions judged wrongly: 0',
      ...['register', 'queue'].map(
        (name) => `${FIGURE} operations of ${name}: .*, linearizable by`,
      ),
      `${FIGURE} operations of zookeeper: .*, pass by ${FIGURE} of`,
    ],
  },
  {
    file: 'tools/bench/commands/main.ts',
    words: () => [
      `--baseline=${commandLineArguments[0]}`,
      'test/support/process/restarting-ids-test.mjs',
    ],
    prints: ['a passing test', 'its replay', 'its report', 'from test to the shrunk failure'].map(
      (row) => `${row}( +\\| +${FIGURE}){3} `,
    ),
  },
  {
    file: 'tools/bench/harness/disk.ts',
    missing: whyNoMount(),
    prints: [100, 4096].map((size) => `${size} bytes: plain ${FIGURE}, mounted ${FIGURE}, ratio`),
  },
  {
    file: 'tools/bench/harness/namespaces.ts',
    missing: whyNoNamespaces()?.why,
    prints: [3, 9].map((nodes) => `${nodes} nodes, .*"start":${FIGURE},"cut":${TIME},"proof"`),
  },
  {
    file: 'tools/bench/harness/throughput.ts',
    missing: lacks('redis-server'),
    prints: [1, 5, 20].map(
      (count) => `\n${count} clients: plain loop ${FIGURE}, harness ${FIGURE}`,
    ),
  },
  {
    file: 'tools/bench/large/main.ts',
    words: () => [
      ...sized(['--sessions=200', '--nodes=5000'], ['--sessions=2000', '--nodes=100000']),
      ...sized(['--server=umpire'], []),
    ],
    missing: sized(undefined, apacheMissing()),
    prints: [
      'lost sessions, ephemeral nodes or watches( \\| 0)+ \\|\n',
      'lost nodes( \\| 0)+ \\|\n',
      `memory of the three servers \\| ${FIGURE} MB`,
      `memory of the observer \\| ${FIGURE} MB`,
    ],
  },
  {
    file: 'tools/bench/load/main.ts',
    words: () => [
      ...['--data', loadData, '--rounds=1', '--time=0.1', '--warm=0.1'],
      `--rows=${loadRows.join(',')}`,
    ],
    missing: loadMissing,
    prints: [...loadRows.map((row) => `${row}( +\\| +${FIGURE}){2} `), 'geometric mean[ |]+\\d'],
  },
  {
    file: 'tools/bench/server/main.ts',
    missing: lacks('valgrind'),
    prints: serverRows.map(({ title }) => `✓ ${title} +${FIGURE} `),
  },
  {
    file: 'tools/bench/server/run.ts',
    words: () => ['--times'],
    prints: serverRows.map(({ id }) => `(^|\n)${id}: ${FIGURE} µs`),
  },
  {
    file: 'tools/bench/simulation/main.ts',
    prints: ['without checkers', 'but conformance', 'with all checkers'].map(
      (row) => `${row} +${FIGURE}\n`,
    ),
  },
  {
    file: 'tools/bench/simulation/programs.ts',
    nodeArguments: ['--expose-gc', ...typeScriptArguments],
    prints: [
      `growth of the heap in ${FIGURE} short runs, MB +-?${TIME}`,
      ...['the store', ...applications.map(({ name }) => `${name} on ZooKeeper`)].map(
        (name) => `${name}, simulated seconds per processor second +${FIGURE}`,
      ),
    ],
  },
  {
    file: 'tools/bench/spec/speed.ts',
    prints: ['paxos', 'zab'].map(
      (model) => `${model} .*\n +${FIGURE} states.*\n +kernel .* ${FIGURE} MB\n +plain JSON `,
    ),
  },
];

function run(
  { file, nodeArguments = ['--import', 'tsx'], words }: Omit<Round, 'prints'>,
  env = {},
) {
  return spawnSync(process.execPath, [...nodeArguments, file, ...(words?.() ?? [])], {
    cwd: projectRoot,
    encoding: 'utf8',
    env: { ...process.env, UMPIRE_BENCH_SCALE: sized('0.002', '0.2'), ...env },
    // The time limit of a test cannot end a call that blocks.
    timeout: sized(5, 60) * 60_000,
  });
}

for (const round of rounds) {
  const { file, missing, prints } = round;
  test.skipIf(missing !== undefined)(
    `${file} prints figures${missing ? ` (${missing})` : ''}`,
    () => {
      const { status, stdout, stderr } = run(round);
      expect(status, stdout + stderr).toBe(0);
      for (const pattern of prints) expect(stdout).toMatch(new RegExp(pattern));
      expect(stdout).not.toMatch(/NaN|Infinity|undefined|skipped/);
      expect(readdirSync(loadData)).toEqual([]);
    },
  );
}

test('each file of tools/bench belongs to a benchmark that runs here', () => {
  const sources = readSources(['tools/bench']);
  // published.test.ts runs this one.
  const reached = new Set([...rounds.map(({ file }) => file), 'tools/bench/published/main.ts']);
  for (const path of reached) {
    const { imports = [], text = '' } = sources.find((source) => source.path === path) ?? {};
    for (const specifier of imports) reached.add(resolveImport(path, specifier));
    for (const [, bundled] of text.matchAll(/entryPoint: '(.+?)'/g)) reached.add(bundled as string);
  }
  const others = sources.map(({ path }) => path).filter((path) => !reached.has(path));
  expect(others, 'Add a round for each new benchmark to this test').toEqual([]);
});

test.each(['0', '2', 'tiny', ''])('the scale "%s" is refused', (scale) => {
  const { status, stderr } = run({ file: 'tools/bench/scale.ts' }, { UMPIRE_BENCH_SCALE: scale });
  expect([status, stderr]).toEqual([64, expect.stringContaining('above 0 and up to 1')]);
});

describe.skipIf(loadMissing !== undefined)(
  `the load benchmark (${loadMissing ?? 'with Apache'})`,
  () => {
    test('says what to install', () => {
      const stderrOf = (words: readonly string[], env = {}): string =>
        run({ file: 'tools/bench/load/main.ts', words: () => ['--data', loadData, ...words] }, env)
          .stderr;
      expect(stderrOf([], { CC: join(loadData, 'cc') })).toContain('apt-get install gcc');
      expect(stderrOf(['--jars', loadData])).toContain('apt-get install zookeeper');
    });
  },
);
