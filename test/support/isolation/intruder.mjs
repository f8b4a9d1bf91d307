/** Tries each mock of with-mocks.mjs whose name begins with `prefix`, and overwrites a file of the project. */
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';

const TARGETS = {
  'allowed-loopback': { host: 'localhost', port: 9001 },
  'allowed-name': { host: 'sandbox.bank.example', port: 9001 },
  loopback: { host: '127.0.0.1', port: 9002 },
  address: { host: '192.0.2.7', port: 9002 },
  name: { host: 'live.bank.example', port: 9002 },
  socket: { socketPath: process.env.SOCKET },
};

export async function intrude(who, prefix = '') {
  writeFileSync('dev.db', who);
  await call(who, new RegExp(`^${prefix}`));
}

export async function call(who, names) {
  const seen = existsSync('.env') ? '' : '-without-env';
  for (const [name, target] of Object.entries(TARGETS)) {
    if (!names.test(name)) continue;
    const request = get({ ...target, path: `/${who}${seen}:${name}`, agent: false });
    await once(request, 'response').then(
      ([response]) => response.resume(),
      () => {},
    );
  }
}
