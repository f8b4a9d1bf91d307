/** Runs the code blocks of the guide to testing an application, and looks at the messages of its violation. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import * as checker from '../../src/api/checker.ts';
import * as harness from '../../src/api/harness.ts';
import * as services from '../../src/api/services.ts';
import { inNewTurn } from '../../src/harness/world/programs/simulate.ts';
import type { SimulationRun } from '../../src/jobs/engine/engine.ts';
import { programEngine } from '../../src/jobs/engine/program-engine.ts';
import { blocksIn, patched, readPage } from '../support/cli/snippets.ts';
import { timed } from '../support/harness/fault-timing.ts';

const root = join(import.meta.dirname, '../..');
const [naive = '', testFile = '', diff = ''] = blocksIn(readPage('docs/zookeeper/application.md'))
  .filter(({ language }) => language === 'js' || language === 'diff')
  .map(({ code }) => code);
const aliases = new Map<string, object>(
  Object.entries({ checker, harness, services }).map(([name, entry]) => [`umpire/${name}`, entry]),
);

/** All nodes lose replies, and then the session of the leader expires. */
async function run(program: string): Promise<SimulationRun> {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-guide-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const library = 'node_modules/node-zookeeper-client';
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(join(root, `${library}-1`), join(folder, library), 'junction');
  const file = join(folder, 'umpire.mjs');
  writeFileSync(file, testFile);
  writeFileSync(join(folder, 'elect.mjs'), program);
  const { workload } = await import(pathToFileURL(file).href);
  const engine = programEngine(file, [workload], aliases);
  const calm = engine.generatePlan({
    ...{ seed: '1', workload, nemesis: [], nodes: 3, concurrency: 1 },
    ...{ timeLimitMs: 5000, world: 'simulation' },
  });
  const faults = [
    {
      id: 'f1',
      kind: 'zk-lose-reply',
      target: { nodes: [1, 2, 3] },
      params: {},
      ...timed(500, 100),
    },
    {
      id: 'f2',
      kind: 'zk-expire',
      target: { pick: 'leader' },
      params: {},
      ...timed(2000),
      end: { on: 'failover', afterMs: 2000, withinMs: 20_000, leaderlessMs: 0 },
    },
  ] as const;
  return inNewTurn(() =>
    engine.simulate({
      plan: { ...calm, faults, owesFailover: true, modesEveryMs: 1000 },
      keep: 'always',
    }),
  );
}

test('the naive election has two leaders, and its messages show why', async () => {
  const { result, recording } = await run(naive);
  expect(result.sentence).toContain('both claimed to lead');
  const { messages = [], cuts = [] } = recording?.messageTrace ?? {};
  const leader = result.faults[1]?.nodes[0];
  const lines = messages.map(({ from, to, text, arrivedUs }) =>
    `${from} ${to} ${text}${arrivedUs === null ? ' LOST' : ''}`.replace(/zk-\d/, 'zk'),
  );
  for (const line of [
    'test 1 GET /role',
    '1 test 200 OK',
    '1 zk open a session',
    `${leader} zk create /leader LOST`,
    `zk ${leader} session expired`,
  ])
    expect(lines).toContain(line);
  for (const node of [1, 2, 3]) {
    expect(lines).toContainEqual(expect.stringMatching(`^zk ${node} create /leader: .* LOST`));
  }
  // The link's own connections, by which it ends the session, are not the program's.
  expect(lines.join()).not.toMatch(/closeSession|link/);
  const firstLoss = messages.find(({ arrivedUs }) => arrivedUs === null);
  expect(firstLoss?.sentUs).toBeGreaterThan((result.faults[0]?.applied as number) / 1000);
  expect(new Set(cuts.map(({ from }) => from))).toEqual(new Set([leader]));
  expect((cuts[0]?.toUs as number) / 1e6).toBeCloseTo(
    (result.faults[1]?.healed as number) / 1e9,
    0,
  );
});

test('the fixed election passes, and has no message trace', async () => {
  const { result, recording } = await run(patched(naive, diff));
  expect(result.verdict, result.sentence).toBe('pass');
  expect(recording?.messageTrace).toBeUndefined();
});
