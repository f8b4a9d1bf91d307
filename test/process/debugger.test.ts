/** `replay` under a debugger and with logs. The test speaks the inspector's protocol, as Chrome and VS Code do. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { allGeneratedPositionsFor, originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { runUmpire } from '../support/cli/command-line.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { example, newFolder, runStack } from '../support/stacks/run.ts';

const SMALL =
  '--world simulation --seed 1 --time-limit 2s --nemesis none --nodes 2 --shrink-budget 0';

async function stored(line) {
  const folder = newFolder();
  cpSync(join(import.meta.dirname, '../support/programs/modules'), folder, { recursive: true });
  const { output } = await runUmpire(folder, `${line} ${SMALL}`.split(' '));
  const report = readFileSync(join(folder, 'store/latest/report.html'), 'utf8');
  return { folder, output, report };
}

/** `atStop` gets a function that asks the debugger, the frame of the stop, and the source map of its file. */
async function debugged(folder, words, atStop) {
  const argv = [...commandLineArguments, 'replay', ...words, '--inspect-port', '0'];
  const child = spawn(process.execPath, argv, { cwd: folder });
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const closed = once(child, 'close');
  await expect.poll(() => output).toContain('waiting for a debugger');
  const socket = new WebSocket(/ws:\S+/.exec(output)[0]);
  await once(socket, 'open');
  const [answers, maps, stops] = [[], new Map(), []];
  const ask = (method, params) =>
    new Promise((answered) =>
      socket.send(JSON.stringify({ id: answers.push(answered), method, params })),
    );
  socket.on('message', async (data) => {
    const { id, result, method, params } = JSON.parse(data);
    if (id !== undefined) answers[id - 1](result);
    if (method === 'Debugger.scriptParsed') maps.set(params.scriptId, params);
    if (method !== 'Debugger.paused') return;
    const [frame] = params.callFrames;
    const read = async (expression) =>
      (await ask('Debugger.evaluateOnCallFrame', { callFrameId: frame.callFrameId, expression }))
        .result.value;
    stops.push(
      await atStop({ child, ask, read, frame, script: maps.get(frame.location.scriptId) }),
    );
    await ask('Debugger.resume');
  });
  await ask('Debugger.enable');
  await ask('Runtime.runIfWaitingForDebugger');
  const [, signal] = await closed;
  return { output, stops, signal };
}

const mapOf = (script) => new TraceMap(atob(script.sourceMapURL.split(',')[1]));

/** The line that a debugger shows. */
function lineOf({ location: { lineNumber, columnNumber } }, script) {
  return originalPositionFor(mapOf(script), { line: lineNumber + 1, column: columnNumber }).line;
}

test('the command of the report stops at the broken assertion, and the trace stays the same', async () => {
  const { folder, report } = await stored('test umpire.mjs --workload assert');
  expect(report).toMatch(/<mark> +20 +always\(MODE/);
  const words = /replay (?:-- )?([^<"]* --inspect --break-at [^<"]*)/.exec(report)[1].split(' ');
  const { output, stops } = await debugged(folder, words, async ({ read, frame, script }) => ({
    line: lineOf(frame, script),
    values: [await read('count'), await read('own.id'), await read('typeof always')],
    source: mapOf(script).sourcesContent[0],
  }));
  const source = readFileSync(join(folder, 'counter.ts'), 'utf8');
  expect(stops).toEqual([{ line: 20, values: [5, Number(words.at(-1)), 'function'], source }]);
  expect(output).toContain('REPLAYED bit by bit');
});

test('--break-at stops once in one node, a breakpoint follows, and --logs prints all nodes', async () => {
  const { folder } = await stored('test umpire.mjs --workload crash');
  const words = ['store/latest', '--break-at', '500ms', '--node', '2', '--logs'];
  const { output, stops } = await debugged(folder, words, async ({ ask, read, frame, script }) => {
    const condition = 'count === 4 && own.id === 1';
    const [at] = allGeneratedPositionsFor(mapOf(script), {
      source: script.url,
      line: 28,
      column: 0,
    });
    await ask('Debugger.setBreakpointByUrl', {
      url: script.url,
      lineNumber: at.line - 1,
      condition,
    });
    const ms = await read('Date.now() - Date.UTC(2026, 0, 1)');
    return { line: lineOf(frame, script), node: await read('own.id'), ms };
  });
  // Node 1 is restarted after its crash, and reaches the breakpoint again.
  const places = stops.map(({ line, node }) => `${line} of node ${node}`);
  expect(places[0]).toBe('19 of node 2');
  expect(new Set(places.slice(1))).toEqual(new Set(['28 of node 1']));
  expect(stops[0].ms).toBeGreaterThanOrEqual(500);
  expect(stops[0].ms).toBeLessThan(750);
  for (const node of [1, 2])
    expect(output).toMatch(new RegExp(`^ +[\\d.]+ s  node ${node}  node ${node} has three$`, 'm'));
  expect(output).toContain('REPLAYED bit by bit');
});

test('beside PostgreSQL, the command of the report stops in the request that charges twice', async () => {
  const { folder, output, run } = await runStack(
    example('payments/double-charge.ts'),
    '--world simulation --nodes 1 --nemesis db-lose-reply --shrink-budget 0',
  );
  const report = readFileSync(run.file('report.html'), 'utf8');
  const words = /replay (?:-- )?([^<"]* --inspect --break-at [^<"]*)/.exec(report)[1].split(' ');
  const replayed = await debugged(folder, words, ({ script }) => script.url);
  expect(replayed.stops, replayed.output).toEqual([
    expect.stringContaining('/examples/stacks/payments/'),
  ]);
  expect(replayed.output).toContain('REPLAYED bit by bit');
  // It is the write that was repeated, and not the final read that shows it.
  const [, stoppedAt] = /stopped in node 1 at ([\d.]+) s/.exec(replayed.output);
  expect(Number(stoppedAt)).toBeLessThan(Number(/at ([\d.]+) s took effect/.exec(output)[1]));
});

test('Ctrl-C ends a run that the debugger holds', async () => {
  const { folder } = await stored('test umpire.mjs --workload slow');
  const hold = ({ child }) => new Promise(() => child.kill('SIGINT'));
  expect((await debugged(folder, ['--break-at', '0s'], hold)).signal).toBe('SIGINT');
});

test("Umpire's server stops in its step, and prints its log", async () => {
  const { folder } = await stored('run --workload register');
  const words = ['store/latest', '--break-at', '1s', '--node', '2', '--logs'];
  const { output, stops } = await debugged(folder, words, ({ frame }) => frame.functionName);
  expect(stops).toEqual(['step']);
  expect(output).toMatch(/stopped in node 2 at 1\.\d+ s/);
  expect(output).toMatch(/^ +[\d.]+ s {2}node 1 {2}info: /m);
  expect(output).toContain('REPLAYED bit by bit');
});
