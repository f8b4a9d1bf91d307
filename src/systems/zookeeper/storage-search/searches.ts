/** The searches of the storage. docs/internals/job.md has their bounds. */

import type { Subject } from '../../../harness/interfaces/search.ts';
import {
  endsAndMiddle,
  everyByte,
  type Loss,
  middle,
} from '../../../harness/search/disk-outcomes.ts';
import {
  damageNewest,
  damageNewestOne,
  damageOne,
  damageTwo,
  damageUnwitnessed,
  damageWithoutWitness,
  headerAndEnd,
  removeAll,
  tryNewerFormat,
  WITNESS,
} from './damage.ts';
import {
  abandon,
  anyProcedure,
  goOn,
  overlapSaves,
  overlapWrites,
  ownProcedure,
  type Procedure,
  pasts,
  setups,
  synchronize,
  writeGroup,
} from './histories.ts';
import { interfere } from './other-programs.ts';
import { SearchedServer } from './searched-server.ts';
import { sideFiles } from './side-files.ts';

/** `isLast` is false if another fault follows. */
function crash(server: SearchedServer, work: Procedure, loss: Loss, isLast = true): void {
  const { choices, machine } = server;
  if (machine.crashDuring(() => work(server), loss) === 'power-loss') {
    choices.visit(() => `${isLast} ${server.state}`);
  } else if (isLast && choices.pick([false, true])) {
    // A recovery has to flush the changes that a killed process left in the page cache.
    server.start();
    machine.losePower();
  }
}

const start: Procedure = (server) => server.start();

function live(server: SearchedServer, among: readonly Procedure[] = Object.values(pasts)): void {
  server.start();
  server.choices.pick(among)(server);
}

/** After each of these, the witness covers every transaction. The last two need a member. */
const endings: readonly Procedure[] = [
  (server) => server.stop(),
  (server) => server.tick(),
  start,
  (server) => server.join(),
  (server) => {
    server.tick();
    server.save('acceptedEpoch', server.process.storage.acceptedEpoch + 1);
  },
];

function end(server: SearchedServer, count = 2): void {
  server.write();
  server.choices.pick(endings.slice(0, count))(server);
  server.machine.losePower();
}

/** Each leaves a disk without a process. */
const faults = {
  crash(server) {
    const isFirstStart = server.choices.chance(100);
    if (!isFirstStart) live(server);
    crash(server, isFirstStart ? start : ownProcedure, endsAndMiddle);
  },
  'crash-in-sync'(server) {
    live(
      server,
      server.choices.chance(50) ? [pasts.none] : [pasts['two epochs'], pasts['five snapshots']],
    );
    crash(server, synchronize, endsAndMiddle);
  },
  'torn-write'(server) {
    live(server, [pasts.none, pasts['two epochs']]);
    crash(server, writeGroup, everyByte);
  },
  'crash-in-recovery'(server) {
    live(server, [pasts['two epochs']]);
    if (server.choices.chance(400)) crash(server, writeGroup, middle, false);
    else crash(server, anyProcedure, 'total', false);
    crash(server, start, 'untorn');
  },
  'disk-error'(server) {
    live(server, [pasts['two epochs']]);
    server.write();
    const work = server.choices.pick([start, anyProcedure, overlapWrites]);
    server.machine.failDuring(() => work(server));
    server.start();
    server.machine.losePower();
  },
  'two-procedures'(server) {
    live(server, [pasts['two epochs'], pasts['five snapshots']]);
    if (server.isMember && server.choices.chance(600)) abandon(server);
    else if (server.isMember && server.choices.chance(150)) overlapSaves(server);
    else {
      anyProcedure(server);
      server.join();
      anyProcedure(server);
    }
    server.join();
    server.write();
    server.snapshot();
    server.machine.losePower();
  },
  'other-files'(server) {
    if (server.choices.chance(850)) {
      live(server);
      if (server.choices.chance(600)) interfere(server);
      else damageWithoutWitness(server);
      return;
    }
    server.config = { ...server.config, createsDatabase: false };
    server.initialize();
    live(server);
    const earlier = server.machine.files.get(WITNESS) as Uint8Array;
    server.join();
    end(server);
    const setWitnessBack: Procedure = ({ machine }) =>
      machine.replaceFiles(machine.files.set(WITNESS, earlier));
    server.choices.pick([removeAll, tryNewerFormat, setWitnessBack])(server);
  },
  damage(server) {
    live(server, [pasts['two epochs']]);
    // Either the offset varies, or the way in which the witness was written.
    const isAnyByte = server.choices.chance(300);
    end(server, isAnyByte ? 2 : server.isMember ? endings.length : 3);
    damageOne(server, isAnyByte ? everyByte : headerAndEnd);
  },
  'damage-before-seal'(server) {
    live(server);
    damageUnwitnessed(server, everyByte);
  },
  'damage-to-two'(server) {
    live(server);
    end(server);
    damageTwo(server);
    // A server that still ran would not have seen the damage.
    server.serveLearners();
  },
  'damage-to-newest'(server) {
    live(server, [pasts['five snapshots']]);
    if (server.choices.chance(300)) server.purge();
    end(server);
    damageNewest(server);
  },
  'damage-after-crash'(server) {
    live(server, [pasts['two epochs']]);
    crash(server, anyProcedure, 'untorn', false);
    server.start();
    if (server.choices.pick([false, true])) {
      server.join();
      server.write();
    }
    server.stop();
    server.machine.losePower();
    server.choices.visit(() => server.state);
    damageNewestOne(server);
  },
  'crash-in-repair'(server) {
    if (server.isMember && server.choices.chance(300)) {
      server.config = { ...server.config, healsLostData: false };
    }
    if (server.choices.chance(400)) {
      live(server, [pasts.none]);
      damageUnwitnessed(server, (size) => [size >> 2]);
    } else {
      live(server, [pasts['two epochs']]);
      server.stop();
      damageOne(server, middle, ['has a flipped bit', 'is removed']);
    }
    if (server.choices.chance(850)) crash(server, start, 'untorn');
    else {
      server.start();
      server.machine.losePower();
      damageNewestOne(server);
    }
  },
  'side-files': sideFiles,
} satisfies Record<string, Procedure>;

export const storageSearches: ReadonlyMap<string, Subject> = new Map(
  Object.entries(faults).map(([name, fault]): [string, Subject] => [
    name,
    (choices) => {
      const [title, config] = choices.pick(
        Object.entries(setups).filter(
          ([, { servers }]) => name !== 'crash-in-sync' || servers.length > 0,
        ),
      );
      choices.note(`The disk is that of ${title}.`);
      const server = new SearchedServer(config, choices);
      server.initialize();
      fault(server);
      server.start();
      const { machine, process } = server;
      choices.visit(() => machine.hash([server.state, process.messages], machine.durableFiles));
      goOn(server);
    },
  ]),
);
