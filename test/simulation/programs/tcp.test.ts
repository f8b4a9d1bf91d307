/** TCP between two machines, under faults. */
import { expect, test } from 'vitest';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';
import { written } from '../../support/programs/written.ts';

/** Returns the different outputs of a reader in 20 seeds. Its peer writes twice at 100 ms, and once more at 150 ms. */
async function seen(atFirst, later) {
  const writer = written(`require('net').createServer((socket) => {
    for (const [text, ms] of [['a', 100], ['b', 100], ['c', 150]]) setTimeout(() => socket.write(text), ms);
  }).listen(80)`);
  const reader =
    written(`require('net').connect({ host: 'n1', port: 80, keepAlive: true, keepAliveInitialDelay: 1000 })
    .on('data', (chunk) => console.log(String(chunk))).on('end', () => console.log('end')).on('error', ({ code }) => console.log(code))`);
  const runs = await simulate({ runs: 20 }, async (sim) => {
    const programs = { writer: sim.spawn(writer), reader: sim.spawn(reader) };
    await sim.sleep(50);
    await atFirst?.(programs);
    await sim.sleep(200);
    later?.(programs);
    await sim.sleep(20_000);
    return programs.reader.output.join();
  });
  return [...new Set(runs.map(({ value }) => value))].sort();
}

test('the seed decides whether two writes come as one chunk', async () => {
  expect(await seen()).toEqual(['a,b,c', 'ab,c']);
});

test.each([
  ['pause', 'resume'],
  ['cut', 'heal'],
])('all waiting bytes come as one chunk after a %s', async (fault, end) => {
  expect(
    await seen(
      ({ reader }) => reader[fault](),
      ({ reader }) => reader[end](),
    ),
  ).toEqual(['abc']);
});

test('a kill closes a connection that has no unread bytes', async () => {
  expect(await seen(({ writer }) => writer.kill())).toEqual(['end']);
});

test('keep-alive finds a machine that has lost its power', async () => {
  const losePower = ({ writer }) => writer.losePower();
  expect(await seen(losePower)).toEqual(['ETIMEDOUT']);
  expect(await seen(losePower, ({ writer }) => writer.start())).toEqual(['ECONNRESET']);
});

test('reconnects that multiply end the run at the limit of open connections', async () => {
  const storm = written(
    `import { connect } from 'node:net';
    function dial() {
      connect(1, '127.0.0.1').on('error', () => [dial(), dial(), dial()]);
    }
    dial();`,
    'storm.mjs',
  );
  const run = simulate({}, async (sim) => {
    sim.spawn(storm);
    await sim.sleep(1000);
  });
  await expect(run).rejects.toThrow(
    "n1 has reached the simulator's limit of 4,096 open connections",
  );
});
