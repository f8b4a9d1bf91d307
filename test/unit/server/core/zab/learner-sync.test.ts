import { expect, test } from 'vitest';
import type { CoreContext } from '../../../../../src/server/core/context/context.ts';
import type { Replica } from '../../../../../src/server/core/replica/replica.ts';
import type { LearnerHandler } from '../../../../../src/server/core/zab/learner-handler.ts';
import { LearnerSync } from '../../../../../src/server/core/zab/learner-sync.ts';
import { zxidOf } from '../../../../../src/wire/zxid.ts';

let wake = (): void => undefined;
const context = {
  config: { snapshotSizeFactor: -1, tickTimeMs: 1000 },
  setTimer: (_name: string, _delayMs: number, action: () => void) => {
    wake = action;
  },
} as unknown as CoreContext;

test('a learner that waited for a snapshot does not begin while the source holds learners back', () => {
  const database = { isSnapshotOpen: true, openSnapshot: () => ({ close: () => undefined }) };
  const replica = { committedLog: { entries: [] }, lastProcessed: zxidOf(2, 5), database };
  const acts: string[] = [];
  const handler = {
    lastZxid: zxidOf(1, 1),
    isClosed: false,
    synchronize: () => acts.push('synchronized'),
  } as unknown as LearnerHandler;
  let mayBegin = true;
  const sync = new LearnerSync(context, replica as unknown as Replica, {
    mayBegin: () => mayBegin,
    begin: () => ({ outstanding: [], newLeader: new Uint8Array(0) }),
  });
  sync.synchronize(handler);
  // Now the members change, and then the snapshot is free.
  mayBegin = false;
  database.isSnapshotOpen = false;
  wake();
  expect(acts).toEqual([]);
  mayBegin = true;
  sync.synchronize(handler);
  expect(acts).toEqual(['synchronized']);
});

test('the next learner begins in a step of its own: in the present one it could miss a commit', () => {
  const database = { isSnapshotOpen: false, openSnapshot: () => ({ close: () => undefined }) };
  const replica = { committedLog: { entries: [] }, lastProcessed: zxidOf(2, 5), database };
  const begun: string[] = [];
  let sent = (): void => undefined;
  const learner = (name: string): LearnerHandler =>
    ({
      lastZxid: zxidOf(1, 1),
      isClosed: false,
      synchronize: ({ onSnapshotSent }: { readonly onSnapshotSent: () => void }) => {
        begun.push(name);
        sent = onSnapshotSent;
      },
    }) as unknown as LearnerHandler;
  const sync = new LearnerSync(context, replica as unknown as Replica, {
    mayBegin: () => true,
    begin: () => ({ outstanding: [], newLeader: new Uint8Array(0) }),
  });
  sync.synchronize(learner('observer'));
  sync.synchronize(learner('follower'));
  // The observer may be closed while a transaction is committed: it has left the proposals, and is not applied yet.
  sent();
  expect(begun).toEqual(['observer']);
  wake();
  expect(begun).toEqual(['observer', 'follower']);
});
