/** Nodes that speak Maelstrom's protocol, as processes. Each is a few lines of JavaScript. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { RunResult } from '../../src/api/harness.ts';
import { namedNodes } from '../../src/cli/shared/jobs/maelstrom-nodes.ts';
import { contextFor } from '../../src/jobs/engine/run-context.ts';
import { planRun } from '../../src/jobs/plans/plan-run.ts';
import { carryOut } from '../../src/jobs/runs/carry-out.ts';
import { defaultParams } from '../../src/systems/maelstrom/params.ts';
import { maelstromTestbed } from '../../src/systems/maelstrom/testbed.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { decidedResult } from '../support/harness/decided.ts';

const directory = mkdtempSync(join(tmpdir(), 'umpire-nodes-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** `answer`: the body of a function that gets the `body` of a request and returns that of the reply. */
function nodeThat(name: string, answer: string, atStart = ''): string {
  const file = join(directory, `${name}.cjs`);
  const program = `#!/usr/bin/env node
    ${atStart}
    let id;
    const answer = (body) => { ${answer} };
    require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, body } = JSON.parse(line);
      if (body.type === 'init') id = body.node_id;
      const reply = body.type === 'init' ? { type: 'init_ok' } : answer(body);
      if (reply === undefined) return;
      const message = { src: id, dest: src, body: { ...reply, in_reply_to: body.msg_id } };
      console.log(JSON.stringify(message));
    });`;
  writeFileSync(file, program, { mode: 0o755 });
  return file;
}

interface Asked {
  readonly workload?: string;
  readonly nemesis?: readonly string[];
  readonly timeLimitMs?: number;
}

async function testOf(bin: string, asked: Asked = {}): Promise<RunResult> {
  const { workload = 'echo', nemesis = [], timeLimitMs = 1000 } = asked;
  const params = { ...defaultParams, bin, rate: 30, quietMs: 500 };
  const context = contextFor(maelstromTestbed({ workload, params }));
  const request = {
    ...{ seed: '5eed', nodes: 2, concurrency: 2, timeLimitMs, nemesis },
    ...{ workloads: [workload], namedFaults: nemesis },
  };
  const plan = await planRun(request, workload, 'process', context);
  return await decidedResult(async () => (await carryOut(plan, 'process', context)).result);
}

const echo = "return { type: 'echo_ok', echo: body.echo }";

describe('a test of a node', () => {
  test('passes, also when it is killed and paused', async () => {
    const result = await testOf(nodeThat('echo', echo), {
      nemesis: ['partition-one', 'kill', 'pause'],
      timeLimitMs: 5000,
    });
    expect(result.reasons).toEqual([]);
    expect(result.verdict).toBe('pass');
    expect(result.faults.map(({ kind }) => kind).sort()).toContain('kill');
  });

  test.each([
    ['a field is missing', "return { type: 'echo_ok' }", '"echo" is missing. It sent {'],
    ['the type is wrong', "return { type: 'echo' }", 'its type is "echo", and not "echo_ok"'],
    [
      'the value is another',
      "return { type: 'echo_ok', echo: 1 }",
      /n\d replied to echo "Please .* with 1 at/,
    ],
  ])('names the reply if %s', async (name, answer, sentence) => {
    const result = await testOf(nodeThat(name.replaceAll(' ', '-'), answer));
    expect(result.verdict).toBe('violation');
    expect(result.reasons.slice(0, 2).join('. ')).toMatch(sentence);
  });

  test('names a node that crashes later, with its last words', async () => {
    const crashing = nodeThat(
      'crashing',
      `if (++count === 5) throw new Error('boom'); ${echo}`,
      'let count = 0;',
    );
    const result = await testOf(crashing);
    expect(result.sentence).toMatch(/^Crash: n\d crashed at .*last words: Error: boom/);
  });

  test.each([
    ['writes no JSON', echo, "console.log('Hello')", /n\d wrote a line .* is not JSON: Hello/],
    ['dies at once', echo, "throw new Error('no config')", /n\d exited before .*no config/],
    ['writes no JSON later', "console.log('debug')", '', /n\d wrote a line .* is not JSON: debug/],
    [
      'writes to a node that does not exist',
      "console.log(JSON.stringify({ src: id, dest: 'lin_kv', body: { type: 'read' } }))",
      '',
      /n\d sent a message to lin_kv, which does not exist/,
    ],
  ])('is no violation if the node %s', async (name, answer, atStart, sentence) => {
    const result = await testOf(nodeThat(name.replaceAll(' ', '-'), answer, atStart));
    expect(result.sentence).toMatch(sentence);
    expect(result.verdict).toBe('harness-error');
  });

  test('names a node that never answers init, with its last words', async () => {
    const mute = nodeThat(
      'mute',
      echo,
      "console.error('thinking'); setInterval(() => {}, 1000); return;",
    );
    const result = await testOf(mute);
    expect(result.sentence).toMatch(/n\d did not reply to init within 10 s; last words: thinking/);
    expect(result.verdict).toBe('harness-error');
  });
});

test.each([
  ['is nested deeper than the limit', "'['.repeat(20000) + ']'.repeat(20000) + '\\n'"],
  ['is longer than the limit', "'x'.repeat(33e6)"],
  ['is not UTF-8', 'Buffer.from([34, 0xe9, 34, 10])'],
])('a line that %s ends the test', async (problem, line) => {
  const result = await testOf(nodeThat('odd', `process.stdout.write(${line})`));
  expect(result.verdict).toBe('harness-error');
  expect(result.sentence).toContain(problem);
});

describe("Maelstrom's options", () => {
  const run = (options: string) =>
    runUmpire('.', [
      ...`maelstrom test -w broadcast --bin examples/maelstrom/broadcast.ts --world simulation --seed 5eed --time-limit 3 ${options}`.split(
        ' ',
      ),
      '--out',
      directory,
    ]);

  test('name the nodes, repeat the test and show the messages', async () => {
    const { exitCode, output: text } = await run('--nodes n1 -n n7 --test-count 2 --log-net-recv');
    expect(text.match(/^recv .*"node_id":"n7","node_ids":\["n1","n7"\]/gm)).toHaveLength(2);
    expect(text).not.toMatch(/^send /m);
    expect(exitCode).toBe(0);
  });

  test('--rate 0 sends no requests, and the tests stop after the first', async () => {
    const { exitCode, output: text } = await run(
      '--node-count 1 --rate 0 --test-count 2 --log-net-send',
    );
    expect(text.match(/^send .*"type":"init"/gm)).toHaveLength(1);
    expect(text).not.toContain('"type":"broadcast"');
    expect(exitCode).toBe(3);
  });

  test.each(['3', 'a,a', 'c1', 'lin-kv', '../a', ','])('--nodes %s is refused', (nodes) => {
    expect(() => namedNodes({ nodes })).toThrow('cannot be used');
  });
});
