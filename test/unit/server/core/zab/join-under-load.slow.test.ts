import { expect, test } from 'vitest';
import { readReply } from '../../../../../src/wire/client.ts';
import { FrameReader } from '../../../../../src/wire/frame-reader.ts';
import { CrashDisk } from '../../../../support/server/crash-disk.ts';
import { configOf, ScriptedEnsemble } from '../../../../support/server/scripted-ensemble.ts';
import { request } from '../../../../support/server/server-rig.ts';

const NEW = 3;
/** 4 MB: the leader sends a snapshot in pieces of 1 MB, and commits writes between them. */
const NODES = 40;
const NODE_BYTES = 100_000;
const WINDOW = 4;
const MAX_WRITES = 2000;

test('a new server joins while clients write to a tree of several MB', () => {
  const ensemble = new ScriptedEnsemble(0);
  const add = (sid: number): void =>
    ensemble.add({ ...configOf(sid, 20), isTraced: true }, new CrashDisk());
  const isServing = (sid: number): boolean => ensemble.core(sid).status().isServing;
  const lastToNew = (): string =>
    ensemble.transcript.findLast((line) => line.startsWith(`2 → ${NEW}`)) ?? '';
  add(1);
  add(2);
  ensemble.start();
  ensemble.run(20_000, () => isServing(1) && isServing(2));
  expect(ensemble.core(2).roleName).toBe('leading');

  const frames = new FrameReader(1 << 20);
  let sent = 0;
  let answered = 0;
  let answeredDuringSnapshot = 0;
  const write = (): void => {
    sent++;
    const data = new Uint8Array(sent <= NODES ? NODE_BYTES : 10);
    send(request.create(sent, `/n${sent}`, data));
  };
  const send = ensemble.connect(2, (bytes) => {
    frames.push(bytes);
    for (let frame = frames.next(); frame !== undefined; frame = frames.next()) {
      if (sent === 0) {
        // The answer to the handshake.
        for (let count = 0; count < WINDOW; count++) write();
        continue;
      }
      expect(readReply(frame).header).toMatchObject({ xid: ++answered, err: 0 });
      if (answered === NODES) {
        add(NEW);
        ensemble.start(NEW);
      }
      if (lastToNew().includes('SNAP')) answeredDuringSnapshot++;
      if (answered <= NODES || (!isServing(NEW) && sent < MAX_WRITES)) write();
    }
  });
  send(request.connect(20_000));
  ensemble.run(60_000, () => answered === sent && answered > NODES);

  expect(isServing(NEW)).toBe(true);
  expect(answered).toBe(sent);
  expect(answeredDuringSnapshot).toBeGreaterThan(0);
  const streams = ensemble.transcript.filter((line) => line.includes('snapshot stream'));
  expect(streams).toEqual([expect.stringMatching(/^2 → 3 .* \d{7} bytes, "BenWasHere"$/)]);
  const { digests } = ensemble;
  expect([digests.get(1), digests.get(NEW)]).toEqual([digests.get(2), digests.get(2)]);
});
