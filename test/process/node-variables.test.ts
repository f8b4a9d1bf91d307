/** No program under test gets a variable of the shell that the test did not name. `typescript-forms.test.ts` has the modules. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { NAMED_VARIABLES } from '../../src/harness/support/node-variables.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { scratchFolder } from '../support/cli/releases.ts';

const SHELL = { TOKEN: 'secret', LC_TIME: 'C', NAMED: 'named', [NAMED_VARIABLES]: 'NAMED' };

/** A line of shell that notes what a program has. */
const noting = (folder: string, who: string): string =>
  `echo "$TOKEN,$LC_TIME,$NAMED,$OWN" >${join(folder, who)}`;

test('nodes, services and clients get only the harmless and the named variables', async () => {
  const folder = scratchFolder();
  // The programs cannot change the project.
  const notes = scratchFolder();
  const listen = `exec node -e "require('net').createServer().listen(process.argv[2], process.argv[1])" "$0" "$1"`;
  const answer = `while read line; do echo '{"type":"ok","value":1}'; done`;
  const sh = (who: string, rest: string): string =>
    `'sh', '-c', ${JSON.stringify(`${noting(notes, who)}; ${rest}`)}`;
  writeFileSync(
    join(folder, 'umpire.mjs'),
    `import { defineSystem, defineWorkload } from 'umpire/harness';
    import { service } from 'umpire/services';
    const environment = { OWN: 'own' };
    const system = defineSystem({
      name: 'variables',
      ports: { main: 7000 },
      uses: { db: service({ program: ({ host, port }) => ({ command: [${sh('service', listen)}, host, \`\${port}\`], environment }) }) },
      program: ({ host, ports }) => ({ command: [${sh('node', listen)}, host, \`\${ports.main}\`], environment }),
      client: { command: [${sh('client', answer)}], environment },
    });
    export const workload = defineWorkload(system, { name: 'ping', pauseMs: 200, draw: () => ({ f: 'ping' }), check() {} });`,
  );
  const line = 'test umpire.mjs --world process --nodes 1 --nemesis none --time-limit 1s';
  const { exitCode, output } = await runUmpire(folder, line.split(' '), SHELL);
  expect(exitCode, output).toBe(0);
  for (const who of ['service', 'node', 'client'])
    expect(readFileSync(join(notes, who), 'utf8'), who).toBe(',C,named,own\n');
});

test("Maelstrom's nodes get only the harmless and the named variables", async () => {
  const folder = scratchFolder();
  writeFileSync(join(folder, 'node.sh'), `#!/bin/sh\n${noting(folder, 'node')}\n`, { mode: 0o755 });
  const line = 'maelstrom test -w echo --bin ./node.sh --node-count 1 --time-limit 1';
  await runUmpire(folder, line.split(' '), SHELL);
  expect(readFileSync(join(folder, 'node'), 'utf8')).toBe(',C,named,\n');
});

test("Maelstrom's simulated nodes get the same variables", async () => {
  const folder = scratchFolder();
  writeFileSync(
    join(folder, 'node.mjs'),
    `import { defineNode } from 'umpire/node';
    export const node = defineNode((self) => {
      self.on('echo', () => ({ echo: [process.env.TOKEN, process.env.NAMED].join() }));
    });`,
  );
  const line = 'maelstrom test -w echo --bin ./node.mjs --world simulation --time-limit 1';
  await runUmpire(folder, line.split(' '), SHELL);
  const history = readFileSync(join(folder, 'store/latest/history.ndjson'), 'utf8');
  expect(history).toContain(',named');
  expect(history).not.toContain('secret');
});
