/** A test file with a fault of its own and a script, on real processes; and the worlds that errors advise. */

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunResult } from '../../src/api/harness.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { formatPlan } from '../../src/harness/store/plan-file.ts';
import { workloads } from '../../workloads/index.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { decidedResult } from '../support/harness/decided.ts';

const source = `
import { registerModel } from 'umpire/checker';
import { defineFault, defineSystem, defineWorkload } from 'umpire/harness';
const server = 'for (const port of process.argv.slice(2)) http.createServer((_, out) => out.end(process.argv[1])).listen(port, "127.0.0.1")';
const ask = async ({ host, ports }) => (await fetch('http://' + host + ':' + ports.client)).text();
const upgrade = defineFault({
  name: 'upgrade',
  title: 'the next version',
  start: ({ node, stopNode, startNode }) => stopNode(node).then(() => startNode(node, 'new')),
  verify: async ({ node }) => (await ask(node)) === 'new 2',
});
const system = defineSystem({
  name: 'echo',
  ports: { client: 1, peer: 2 },
  linkProbe: { port: 'peer', text: 'x\\r\\n\\r\\n' },
  faults: [upgrade],
  program: ({ ports }, _, { count, variant = 'old' }) => ({
    command: [process.execPath, '-e', server, variant + ' ' + count, '' + ports.client, '' + ports.peer],
  }),
  open: (node) => node,
});
const brief = { afterMs: 100, forMs: 300, target: 1, awaitsService: false };
export const workload = defineWorkload(system, {
  name: 'ask',
  draw: (_, id) => ({ f: 'write', key: 'k' + id, value: id }),
  operations: { write: async (node) => void (await ask(node)) },
  check: registerModel(),
  script: ['upgrade', 'slow-links', 'cut-clients'].map((fault) => ({ ...brief, fault })),
});
export const options = { nodes: 2, concurrency: 2, timeLimit: '1s', world: 'process', seed: '1' };
`;

function project(text = source): { folder: string; umpire(...argv: string[]): string } {
  const folder = scratchFolder();
  writeFileSync(join(folder, 'umpire.ts'), text);
  const umpire = (...argv: string[]): string =>
    spawnSync(process.execPath, [...commandLineArguments, ...argv], {
      cwd: folder,
      encoding: 'utf8',
      timeout: 100_000,
    }).output.join('');
  return { folder, umpire };
}

test('a script restarts a node as another variant, slows its links and cuts off its clients', async () => {
  const { folder, umpire } = project();
  const stored = (name: string): string => readFileSync(join(folder, 'store/latest', name), 'utf8');
  const result = await decidedResult(async () => {
    umpire('test');
    return JSON.parse(stored('result.json')) as RunResult;
  });
  expect(result.verdict, result.sentence).toBe('pass');
  expect(result.faults.map(({ kind }) => kind)).toEqual(['upgrade', 'slow-links', 'cut-clients']);
  expect(result.reasons).toContain(
    'slow-links was not tested: there was no traffic between the nodes',
  );
  const { applied = 0, healRequested = 0 } = result.faults[2] ?? {};
  const answers = stored('history.ndjson')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .filter(({ type, time }) => type === 'ok' && time > applied && time < healRequested);
  // One answer may have passed before the cut.
  expect(answers.filter(({ node }) => node === 1).length).toBeLessThanOrEqual(1);
  expect(answers.some(({ node }) => node === 2)).toBe(true);
}, 200_000);

test('list shows the faults of a test file', () => {
  expect(project().umpire('list', 'nemeses', 'umpire.ts')).toMatch(/upgrade +the next version/);
});

test('a file cannot have a script that its own options replace', () => {
  const { umpire } = project(source.replace('nodes: 2', "nemesis: 'kill'"));
  expect(umpire('test')).toContain('has a script');
});

test('no world is advised for a fault that the system has in none', () => {
  const text = project().umpire('test', '--nemesis', 'members', '--nodes', '3');
  expect(text).toContain('members cannot be injected');
  expect(text).not.toContain('--world');
});

test('a replay in a world that lacks a fault names the world that has it', () => {
  const { folder, umpire } = project();
  const workload = workloads.get('register') as Workload;
  const plan = generatePlan({
    seed: '1',
    workload,
    nemesis: ['members'],
    nodes: 3,
    concurrency: 1,
    timeLimitMs: 1000,
    world: 'simulation',
  });
  writeFileSync(join(folder, 'my-plan.json'), formatPlan(plan, null));
  expect(umpire('replay', 'my-plan.json', '--world', 'process')).toContain(
    'use --world simulation',
  );
});
