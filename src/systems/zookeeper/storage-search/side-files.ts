/** The procedures for the files beside the log and the snapshots: the members, the note of the last commit, and an uploaded snapshot. */
import { textOfBytes } from '../../../base/latin1.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import { endsAndMiddle } from '../../../harness/search/disk-outcomes.ts';
import {
  MembershipFiles,
  type SavedMembers,
} from '../../../server/core/membership/membership-files.ts';
import {
  parseQuorumVerifier,
  type QuorumVerifier,
} from '../../../server/core/quorum/quorum-verifier.ts';
import type { UploadedSnapshot } from '../../../server/core/storage/uploaded-snapshot.ts';
import { formatHex, type Zxid } from '../../../wire/zxid.ts';
import { type Procedure, pasts } from './histories.ts';
import { ROOT } from './machine.ts';
import { endOf } from './oracle.ts';
import type { SearchedServer } from './searched-server.ts';

const CONFIG = 'conf/zoo.cfg';
const KEPT_LINE = 'tickTime=2000';
const UPLOAD = 'data/upload';

const linesOf = (count: number): string =>
  Array.from(
    { length: count },
    (_, at) => `server.${at + 1}=s${at + 1}:2888:3888:participant\n`,
  ).join('');
const membersOf = (count: number): QuorumVerifier =>
  parseQuorumVerifier(`${linesOf(count)}version=${count}`);
const nameOf = (members: QuorumVerifier | undefined): string =>
  members === undefined
    ? 'none'
    : `version ${members.version} with ${members.members.size} servers`;
const textOf = ({ active, proposed }: SavedMembers): string =>
  `the members ${nameOf(active)} as active and ${nameOf(proposed)} as proposed`;

/** A crash or a failing operation meets `work`, and the server starts again. */
function interrupt(server: SearchedServer, work: () => void): void {
  const { choices, machine } = server;
  if (choices.chance(300)) machine.failDuring(work);
  else machine.crashDuring(work, endsAndMiddle);
  server.start();
}

/** Each start finds the members after one of the changes, and no reported change is lost. */
function changeMembers(server: SearchedServer): void {
  const { choices, machine } = server;
  const original = `${KEPT_LINE}\n${linesOf(3)}`;
  machine.replaceFiles(machine.files.set(CONFIG, new TextEncoder().encode(original)));
  const open = (): MembershipFiles =>
    new MembershipFiles(server.process.context, `${ROOT}/${CONFIG}`);
  const states: SavedMembers[] = [{ active: undefined, proposed: undefined }];
  let reported = 0;
  const waits = choices.pick([true, false]);
  interrupt(server, () => {
    const files = open();
    const save = (change: Partial<SavedMembers>, begin: (done: () => void) => void): void => {
      const index = states.push({ ...(states.at(-1) as SavedMembers), ...change }) - 1;
      choices.note(`It saves ${textOf(states[index] as SavedMembers)}.`);
      begin(() => {
        reported = index;
      });
      if (!waits) return;
      server.process.run();
      machine.demandFlushed();
    };
    for (const members of [4, 5].map(membersOf)) {
      save({ proposed: members }, (done) => files.saveProposed(members, done));
      if (choices.pick([true, false]))
        save({ active: members }, (done) => files.saveActive(members, false, done));
      save({ proposed: undefined }, (done) => {
        files.removeProposed();
        files.whenSaved(done);
      });
    }
    server.process.run();
    demand(
      reported === states.length - 1 && !files.isSaving,
      'A change of the members is never reported as saved.',
    );
  });
  const loaded: SavedMembers[] = [];
  open().load((saved) => loaded.push(saved));
  server.process.run();
  const [found] = loaded.map(textOf);
  demand(
    states.slice(reported).some((state) => textOf(state) === found),
    `The server found ${found}, after it had saved ${textOf(states[reported] as SavedMembers)}.`,
  );
  const [config = '', backup] = [CONFIG, `${CONFIG}.bak`]
    .map((name) => machine.files.get(name))
    .map((bytes) => bytes && textOfBytes(bytes));
  demand(config.startsWith(KEPT_LINE), 'zoo.cfg has lost its other settings.');
  demand(
    config === original || backup === original,
    'Neither zoo.cfg nor its copy has the text of the operator.',
  );
}

/** A start finds the note before or the one that was being written. */
function noteCommits(server: SearchedServer): void {
  const zxids = server.oracle.history.slice(-2).map(({ zxid }) => zxid);
  let allowed: readonly (Zxid | undefined)[] = [undefined];
  interrupt(server, () => {
    for (const zxid of zxids) {
      server.choices.note(`It notes the commit of ${formatHex(zxid)}.`);
      allowed = [...allowed, zxid];
      demand(
        server.process.storage.saveCommitted(zxid),
        'The note of a commit is refused, although none is being written.',
      );
      server.process.run();
      allowed = [zxid];
    }
  });
  const found = server.process.complete<Zxid | undefined>((done) =>
    server.process.storage.readCommitted(done),
  );
  demand(
    allowed.includes(found),
    `The note of the last commit has ${found === undefined ? 'no zxid' : formatHex(found)}.`,
  );
}

/** Reading an upload changes no other file. Only a whole snapshot is accepted. */
function readUpload(server: SearchedServer): void {
  const { choices, machine, oracle } = server;
  server.snapshot();
  const zxid = endOf(oracle.history);
  const whole = machine.files.get(
    server.process.storage.snapshotPath(zxid).slice(ROOT.length + 1),
  ) as Uint8Array;
  const sizeBytes = choices.pick([whole.length, 0, whole.length >> 1, whole.length - 12]);
  choices.note(`The operator uploads ${sizeBytes} of the ${whole.length} bytes of a snapshot.`);
  machine.replaceFiles(machine.files.set(UPLOAD, whole.slice(0, sizeBytes)));
  interrupt(server, () => {
    const { process } = server;
    const results: UploadedSnapshot[] = [];
    process.storage.takeUploaded(`${ROOT}/${UPLOAD}`, process.database, (result) =>
      results.push(result),
    );
    process.run();
    const [result] = results;
    const isWhole = sizeBytes === whole.length && !machine.hasFailedRead;
    demand(
      result?.ok === isWhole,
      isWhole ? 'A whole upload is refused.' : 'An upload that was not read whole is accepted.',
    );
    demand(!result.ok || result.zxid === zxid, 'The upload has another zxid than its snapshot.');
    demand(machine.hasFailedRead || !machine.files.has(UPLOAD), 'The upload stays on the disk.');
    demand(
      process.entries().length === oracle.history.length,
      'The upload has changed the tree before its installation.',
    );
  });
}

export const sideFiles: Procedure = (server) => {
  server.start();
  pasts['two epochs'](server);
  server.choices.pick([changeMembers, changeMembers, noteCommits, readUpload])(server);
  server.machine.losePower();
};
