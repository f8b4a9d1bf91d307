import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ZooKeeper } from '../../../../src/api/client.ts';
import { createServer } from '../../../../src/api/server.ts';
import { serverSalvageCommand } from '../../../../src/cli/commands/server/salvage-command.ts';
import type { Shell } from '../../../../src/cli/shared/shell.ts';
import { defaultConfig } from '../../../../src/server/core/context/config.ts';
import { Database } from '../../../../src/server/core/tree/database.ts';
import { settingLine } from '../../../../src/server/runtime/config/config-entries.ts';
import { checkData, printFile } from '../../../../src/server/tools/data-files.ts';
import { OPEN_ACL, OpCode } from '../../../../src/wire/client.ts';
import { encodeSnapshotFile } from '../../../../src/wire/storage.ts';
import { freePorts } from '../../../support/real-servers/apache.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'umpire-data-'));
const files = join(dataDir, 'version-2');
const config = {
  ...defaultConfig,
  ...{ sid: 1, dataDir, dataLogDir: dataDir, clientPort: 0 },
  ...{ minSessionTimeoutMs: 1, maxSessionTimeoutMs: 1 },
};
const newest = (prefix: string): string =>
  join(
    files,
    readdirSync(files)
      .filter((name) => name.startsWith(prefix))
      .sort()
      .at(-1) ?? '',
  );

/** Names and hashes of all files. */
const contents = (): string[] =>
  readdirSync(files).map((name) => {
    const hash = createHash('sha256').update(readFileSync(join(files, name)));
    return `${name} ${hash.digest('hex')}`;
  });

beforeAll(async () => {
  const server = await createServer({ dataDir });
  const client = await ZooKeeper.connect(server.connectString);
  await client.create('/a', 'secret');
  for (let count = 0; count < 20; count++) await client.setData('/a', `secret ${count}`);
  await client.close();
  await server.close();
});
afterAll(() => rmSync(dataDir, { recursive: true, force: true }));

describe('the files of a stopped server', () => {
  test('are complete, and looking at them changes nothing', () => {
    const before = contents();
    expect(checkData(config)).toEqual({
      ...{
        isCut: false,
        isLoss: false,
        hasDamage: false,
        remarks: [],
        lastZxid: '0x17',
        nodeCount: 6,
        sessionCount: 0,
      },
    });
    expect(contents()).toEqual(before);
  });

  test('are printed without data', () => {
    const lines: string[] = [];
    printFile(newest('log.'), (line) => lines.push(line));
    expect(lines).toHaveLength(24);
    expect(lines[1]).toMatch(/^0x2 {2}\d{4}-.* {2}session 0x\w+ {2}cxid 0x1 {2}create2 \/a$/);
    printFile(newest('snapshot.'), (line) => lines.push(line));
    expect(lines.at(-1)).toMatch(/^\/zookeeper\/quota {2}0 bytes/);
    expect(lines.join()).not.toContain('secret');
    const packed = join(dataDir, 'snapshot.5.gz');
    writeFileSync(packed, gzipSync(readFileSync(newest('snapshot.'))));
    const again: string[] = [];
    printFile(packed, (line) => again.push(line));
    expect(again).toEqual(lines.slice(24));
  });

  test('are not printed as whole if a transaction is changed, zeroed or cut', () => {
    const good = readFileSync(newest('log.'));
    const at = good.indexOf('secret 5');
    const file = join(dataDir, 'damaged-log');
    const changed = [
      Buffer.from(good).fill(1, at, at + 1),
      Buffer.from(good).fill(0, at, at + 400),
    ];
    for (const bytes of [...changed, good.subarray(0, at)]) {
      writeFileSync(file, bytes);
      expect(() => printFile(file, () => {})).toThrow('damaged');
    }
  });

  test('have damage if a snapshot is skipped', () => {
    const file = join(files, 'snapshot.17');
    writeFileSync(file, readFileSync(newest('snapshot.')).fill(1, 40, 44));
    expect(checkData(config)).toMatchObject({ hasDamage: true, isLoss: false });
    rmSync(file);
  });

  test('are recognized by their header, whatever their name is', () => {
    const lines: string[] = [];
    const backup = join(dataDir, 'backup');
    writeFileSync(backup, readFileSync(newest('snapshot.')));
    printFile(backup, (line) => lines.push(line));
    expect(lines.at(-1)).toMatch(/^\/zookeeper\/quota/);
    writeFileSync(backup, '{"error": "too many requests"}');
    expect(() => printFile(backup, () => {})).toThrow('neither that of a log nor');
    writeFileSync(backup, '');
    expect(() => printFile(backup, () => {})).toThrow('neither that of a log nor');
  });

  test('are printed with nodes above the default of jute.maxbuffer', () => {
    const database = new Database();
    const data = new Uint8Array(3_000_000);
    const body = { path: '/a', data, acl: OPEN_ACL, isEphemeral: false, parentCversion: 1 };
    const header = { clientId: 7n, cxid: 1, zxid: 1n, time: 1n, type: OpCode.create };
    database.apply({ header, txn: { type: OpCode.create, body } });
    const file = join(dataDir, 'large');
    writeFileSync(file, Buffer.concat([...encodeSnapshotFile(database.openSnapshot())]));
    const lines: string[] = [];
    printFile(file, (line) => lines.push(line));
    expect(lines.join('\n')).toContain('/a  3000000 bytes');
  });

  test('are refused by the check as by the server, with the same reason', async () => {
    const log = newest('log.');
    const good = readFileSync(log);
    const isFirst = Buffer.from(good);
    isFirst.fill(0, 0, 4);
    writeFileSync(log, isFirst);
    const { refusal = 'none' } = checkData(config);
    expect(refusal).toContain(`${dataDir}/version-2/${basename(log)} is damaged at 0: bad-header`);
    await expect(createServer({ dataDir })).rejects.toThrow(refusal);
    // Zeros that are written ahead follow the last transaction.
    const end = good.findLastIndex((byte) => byte !== 0);
    writeFileSync(log, good.subarray(0, end - 10));
    expect(checkData(config).refusal).toContain('durable up to 0x17, but ends at 0x16');
    rmSync(join(files, 'witness'));
    expect(checkData(config)).toMatchObject({ isCut: true, lastZxid: '0x16' });
  });

  test('are salvaged up to the damage, but not under a running server', async () => {
    const damaged = readFileSync(newest('log.'));
    damaged.write('S', damaged.indexOf('secret 5'));
    await (await createServer({ dataDir })).close();
    writeFileSync(newest('log.'), damaged);
    const [port] = await freePorts(1);
    const cfg = join(dataDir, 'zoo.cfg');
    const lines = [
      settingLine('dataDir', dataDir),
      `clientPort=${port}`,
      'clientPortAddress=127.0.0.1',
    ];
    writeFileSync(cfg, lines.join('\n'));
    const printed: string[] = [];
    const shell = { print: (text: string) => printed.push(text), printJson() {} };
    const salvage = () => serverSalvageCommand(cfg, shell as unknown as Shell);
    await salvage();
    await salvage();
    expect(printed.join()).toMatch(/up to 0x7.*lost: .* 0x16.*is not damaged/s);
    expect(readFileSync(join(dataDir, 'aside.2.salvaged/log.1'))).toEqual(damaged);
    const server = await createServer({ dataDir, port });
    try {
      await expect(salvage()).rejects.toMatchObject({ next: 'Stop it first.' });
      const client = await ZooKeeper.connect(server.connectString);
      expect((await client.getData('/a')).stat.version).toBe(5);
      await client.close();
    } finally {
      await server.close();
    }
  });
});
