/** A server whose disk fills up, by a limit on the size of its files, and that starts again with more space. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import { findFreePorts } from '../../src/server/runtime/net/free-ports.ts';
import { openServerBundle, type ServerBundle } from '../support/process/server-bundle.ts';
import { untilMode } from '../support/real-servers/umpire.ts';

let bundle: ServerBundle;
beforeEach(async () => {
  bundle = await openServerBundle();
});
afterEach(() => bundle.remove());

test.skipIf(process.platform === 'win32')(
  'a full disk ends the server with advice, and everything acknowledged is there later',
  async () => {
    const directory = bundle.directory();
    const [port = 0] = await findFreePorts('127.0.0.1', 1);
    const lines = [
      ...['dataDir=data', 'preAllocSize=0', `clientPort=${port}`, 'clientPortAddress=127.0.0.1'],
      'admin.enableServer=false',
    ];
    writeFileSync(join(directory, 'zoo.cfg'), lines.join('\n'));
    const start = (limit: string) => {
      // Without the trap the kernel would end the process, which it does not do when a disk is full.
      const script = `trap '' XFSZ; ulimit -f ${limit}; exec "$0" "$1" zoo.cfg`;
      const child = spawn('bash', ['-c', script, process.execPath, bundle.serverFile], {
        cwd: directory,
        stdio: ['ignore', 'ignore', 'pipe'],
      });
      return { child, errors: text(child.stderr), ended: once(child, 'exit') };
    };

    const small = start('300');
    await untilMode(port);
    const writer = await ZooKeeper.connect(`127.0.0.1:${port}`);
    const acknowledged: string[] = [];
    const data = 'x'.repeat(20_000);
    for (let count = 0; small.child.exitCode === null; count++) {
      const path = `/node-${count}`;
      const isDone = await Promise.race([
        writer.create(path, data).then(
          () => true,
          () => false,
        ),
        small.ended.then(() => false),
      ]);
      if (isDone) acknowledged.push(path);
      else break;
    }
    expect((await small.ended)[0]).toBe(1);
    expect(await small.errors).toContain('the server stops, because the disk is full');
    expect(acknowledged.length).toBeGreaterThan(5);

    const large = start('unlimited');
    try {
      await untilMode(port);
      const reader = await ZooKeeper.connect(`127.0.0.1:${port}`);
      for (const path of acknowledged)
        expect((await reader.getData(path)).data).toHaveLength(20_000);
      await Promise.all([reader.close(), writer.close()]);
    } finally {
      large.child.kill('SIGTERM');
      await large.ended;
    }
  },
);
