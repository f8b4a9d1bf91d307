/**
 * Starts mocks of real services, runs the command of its arguments, and prints which mocks were reached. It runs in network and mount
 * namespaces of the test, so the addresses of the mocks exist nowhere else.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

writeFileSync('../hosts', '127.0.0.1 localhost\n192.0.2.7 sandbox.bank.example\n');
execFileSync('mount', ['-n', '--bind', '../hosts', '/etc/hosts']);
execFileSync('ip', ['-batch', '-'], { input: 'link set lo up\naddr add 192.0.2.7 dev lo\n' });
const reached = new Set();
for (const at of [{ port: 9001 }, { port: 9002 }, { path: '../database.sock' }]) {
  const server = createServer(({ url }, response) => {
    reached.add(url.slice(1));
    response.end();
  });
  if (at.path) at.path = `${process.cwd()}/${at.path}`;
  await once(server.listen(at), 'listening');
}
const [program, ...args] = process.argv.slice(2);
const [code] = await once(spawn(program, args, { stdio: 'inherit' }), 'exit');
console.log(`reached: [${[...reached].sort().join(' ')}]`);
process.exit(code);
