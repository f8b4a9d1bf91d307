/** The faults of `simulate`, as the programs see them, and its failures. */
import { expect, test } from 'vitest';
import { launchOf } from '../../../src/harness/world/programs/command.ts';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';
import { outputOf, written } from '../../support/programs/written.ts';

test.each([
  ['kill', false, true],
  ['losePower', false, false],
  ['losePower', true, true],
] as const)('after %s with flush %s, a write is always kept: %s', async (fault, flush, isKept) => {
  const file = written(`const fs = require('fs');
    console.log(fs.readFileSync('a', 'utf8'));
    fs.appendFileSync('a', 'new', { flush: ${flush} });
    setInterval(() => {}, 1000);`);
  const runs = await simulate({ runs: 15 }, async (sim) => {
    const app = sim.spawn(file, [], { files: { a: 'old' } });
    await sim.sleep(10);
    await app[fault]();
    app.start();
    await sim.sleep(10);
    return app.output[1];
  });
  expect(runs.every(({ value }) => value === 'oldnew')).toBe(isKept);
});

test('a program is reached by its host name, and shows a pause, a cut and a skew', async () => {
  const file = written(
    "require('http').createServer((_, r) => r.end(String(Date.now()))).listen(80)",
  );
  await simulate({}, async (sim) => {
    const app = sim.spawn(file, [], { host: 'clock' });
    const offset = (): Promise<unknown> =>
      fetch(`http://${app.host}`, { signal: AbortSignal.timeout(1000) }).then(
        async (response) => Math.ceil((Number(await response.text()) - Date.now()) / 1000),
        (error: Error) => error.name,
      );
    app.skew(5000);
    await sim.sleep(10);
    for (const [fault, end] of [
      ['pause', 'resume'],
      ['cut', 'heal'],
    ] as const) {
      app[fault]();
      expect(await offset()).toBe('TimeoutError');
      app[end]();
      await sim.sleep(5000);
      expect(await offset()).toBe(5);
    }
  });
});

test('the seed decides randomness', async () => {
  const file = written('console.log(Math.random(), crypto.randomUUID())');
  const outputs = await outputOf(file, { runs: 3 });
  expect(new Set(outputs).size).toBe(3);
  expect(await outputOf(file, { seed: '1-2' })).toEqual([outputs[2]]);
});

test('a crash of TypeScript fails with its seed and line', async () => {
  const file = written(
    "import { ok } from 'node:assert';\nconst n: number = await 0;\nok(n, 'zero');",
    'app.ts',
  );
  await expect(outputOf(file)).rejects.toThrow(/seed 1: n1 crashed: .*zero\n.*app.ts:3/);
});

test('refuses a script that never ends, and no runs', async () => {
  await expect(simulate({}, () => new Promise(() => {}))).rejects.toThrow('did not end');
  await expect(simulate({ runs: 0 }, () => {})).rejects.toThrow('runs must be');
});

test('reads a shell script only if it just starts Node', () => {
  const file = written('');
  const launch = (script: string) => launchOf({ command: ['sh', '-c', script] });
  expect(launch(`exec node ${file} 'a b' \\\n --c="d"`).argv).toEqual([file, 'a b', '--c=d']);
  for (const script of [
    `node ${file} $A`,
    `node ${file}; true`,
    `node -r a ${file}`,
    'node a.js',
    'etcd',
  ])
    expect(() => launch(script)).toThrow('cannot be simulated');
});

test('the example of a store keeps its writes, and starts from a torn log', async () => {
  const file = new URL('../../../examples/key-value-store/kv-server.mjs', import.meta.url);
  for (const files of [{}, { 'data/log': '["/y","1"]\n["/x",' }]) {
    await simulate({ runs: 5 }, async (sim) => {
      const store = sim.spawn(file, ['n1:80', 'n1:80'], { files, disk: 'strict' });
      await sim.sleep(10);
      await fetch('http://n1/x', { method: 'PUT', body: '7' });
      await store.losePower();
      store.start();
      await sim.sleep(10_000);
      expect(await (await fetch('http://n1/x')).text()).toBe('7');
    });
  }
});
