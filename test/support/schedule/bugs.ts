/**
 * The mutants of the model as mistakes in the server's sources. A mistake lives in a copy of the text only;
 * `find` stands there exactly once.
 */
import type { SourcePatch } from '../../../src/build/bundle.ts';
import type * as ServerModule from '../../../src/server/core/server.ts';
import { CoreWorld } from '../../../src/systems/zookeeper/lockstep/core-world.ts';
import { lockstep } from '../../../src/systems/zookeeper/lockstep/workload.ts';
import { importWith } from '../planted/patched-modules.ts';

const LEADER = 'src/server/core/zab/leader.ts';
const FOLLOWER = 'src/server/core/zab/follower.ts';

const notFlushed: SourcePatch = {
  file: FOLLOWER,
  find: '    if (storage.lastFlushed >= zxid) {',
  replacement: '    storage.flush();\n    if (zxid >= 0n) {',
};

/** This assertion would stop the server before its mistake does the harm that the model predicts. */
const notAsserted: SourcePatch = {
  file: FOLLOWER,
  find: 'this.#assertSynchronized();',
  replacement: '',
};

/** By the name of the mutant. */
export const serverBugs: Readonly<Record<string, readonly SourcePatch[]>> = {
  acceptedEpochForgotten: [
    {
      file: 'src/server/core/storage/recovery.ts',
      find: '      acceptedEpoch: epochs.accepted,',
      replacement: '      acceptedEpoch: epochs.current,',
    },
  ],
  knownEpochCounts: [{ file: LEADER, find: 'if (currentEpoch !== -1) {', replacement: '{' }],
  aheadLearnerKept: [
    { file: LEADER, find: 'if (isAhead) {', replacement: 'if (isAhead && this.#isEnded) {' },
  ],
  retainedUnflushed: [
    // An assertion would stop the server before the mistake does harm.
    {
      file: 'src/server/core/zab/peer.ts',
      find: 'isReady && lastFlushed === lastLogged',
      replacement: 'isReady',
    },
    {
      file: 'src/server/core/replica/replica.ts',
      find: '    this.storage.whenDurable(() => {',
      replacement: '    [0].forEach(() => {',
    },
  ],
  // At the grain of turns these two are one: the learner answers before its disk has the transactions.
  zk3911LoggedAfterUpToDate: [notFlushed, notAsserted],
  zk4646AckBeforeFlush: [notFlushed, notAsserted],
  zk4643EpochBeforeLog: [
    {
      file: FOLLOWER,
      find: `    this.#whenFlushed(last, () => {
      storage.saveCurrentEpoch(this.#epoch, () => {
        if (this.#isEnded) return;
        this.#context.trace('CurrentEpochSaved', { epoch: this.#epoch });
`,
      replacement: `    storage.flush();
    storage.saveCurrentEpoch(this.#epoch, () => {
      this.#context.trace('CurrentEpochSaved', { epoch: this.#epoch });
      this.#whenFlushed(last, () => {
        if (this.#isEnded) return;
`,
    },
  ],
  zk4785DiffNotLogged: [
    notAsserted,
    {
      file: FOLLOWER,
      find: `      storage.append(decided.zxid, decided.bytes);
      this.#replica.apply(decided);
      last = decided.zxid;
`,
      replacement: '      this.#replica.apply(decided);\n',
    },
  ],
  zk4394CommitForgotten: [
    {
      file: FOLLOWER,
      find: `        this.#proposed(packet, () => undefined);
        return;
      case PacketType.commit:
`,
      replacement: `        this.#proposed(packet, () => undefined);
        return;
      case PacketType.commit:
        return;
`,
    },
  ],
  zk3701TruncateIgnored: [
    {
      file: 'src/server/core/storage/truncation.ts',
      find: `  for (const file of newestFirst) yield* remove(file.directory, file.name);
  yield* cutLog(catalog, zxid);
  return { ok: true };`,
      replacement: '  return { ok: true };',
    },
  ],
  outstandingNotSent: [
    {
      file: LEADER,
      find: 'outstanding: this.#outstanding.all().map(({ decided }) => decided),',
      replacement: 'outstanding: [],',
    },
  ],
  staleAcksCount: [
    {
      file: LEADER,
      find: '    for (const { acks } of this.#outstanding.all()) acks.delete(handler.sid);\n',
      replacement: '',
    },
  ],
  ackBeforeFlush: [
    {
      file: FOLLOWER,
      find: "    if (this.mode === 'follower') this.#unacked.push(decided.zxid);\n",
      replacement: '    this.#send({ type: PacketType.ack, zxid: decided.zxid });\n',
    },
  ],
  leaderAcksUnflushed: [
    {
      file: LEADER,
      find: '      acks: new Set(),',
      replacement: '      acks: new Set([this.#sid]),',
    },
  ],
  committedWithoutQuorum: [
    {
      file: LEADER,
      find: 'if (this.#isEnded || !this.#hasQuorum(proposal)) return;',
      replacement: 'if (this.#isEnded) return;',
    },
    {
      file: LEADER,
      find: 'this.#replica.log(decided);\n',
      replacement: 'this.#replica.log(decided);\n    this.#commitReady();\n',
    },
  ],
};

/** The workload of behaviours, on cores with these mistakes. */
export function lockstepWith(patches: readonly SourcePatch[]) {
  const { Server } = importWith<typeof ServerModule>(patches, 'src/server/core/server.ts');
  const simulate = (plan) => new CoreWorld(plan, (config) => new Server(config));
  return {
    ...lockstep,
    system: { ...lockstep.system, nodes: { ...lockstep.system.nodes, simulate } },
  };
}
