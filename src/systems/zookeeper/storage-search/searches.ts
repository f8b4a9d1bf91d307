/** The searches of the storage. docs/internals/storage-search.md has their bounds. */
import {
  endsAndMiddle,
  everyByte,
  type Loss,
  middle,
} from '../../../harness/search/disk-outcomes.ts';
import type { Subject } from '../../../harness/search/search.ts';
import { damageNewest, damageOne, damageTwo, damageUnwitnessed } from './damage.ts';
import { anyProcedure, goOn, type Procedure, pasts, setups, writeGroup } from './histories.ts';
import { SearchedServer } from './searched-server.ts';

/** `stage` separates the crashes of one case. */
function crash(server: SearchedServer, work: Procedure, loss: Loss, stage = 1): void {
  const { choices, machine, config } = server;
  if (machine.crashDuring(() => work(server), loss) === 'power-loss') {
    choices.visit(() => `${Object.values(setups).indexOf(config)} ${stage} ${server.state}`);
  } else if (choices.pick([false, true])) {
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

/** Ends the process when the witness covers every transaction. */
function end(server: SearchedServer): void {
  if (server.choices.pick([false, true])) server.stop();
  else server.tick();
  server.machine.losePower();
}

/** Each leaves a disk without a process. */
const faults = {
  'first-start'(server) {
    crash(server, start, endsAndMiddle);
  },
  crash(server) {
    live(server);
    crash(server, anyProcedure, endsAndMiddle);
  },
  'torn-write'(server) {
    live(server, [pasts.none, pasts['two epochs']]);
    crash(server, writeGroup, everyByte);
  },
  'crash-in-recovery'(server) {
    live(server, [pasts['two epochs']]);
    crash(server, anyProcedure, middle);
    crash(server, start, 'untorn', 2);
  },
  damage(server) {
    live(server, [pasts['two epochs']]);
    end(server);
    damageOne(server, everyByte);
  },
  'damage-before-seal'(server) {
    live(server);
    damageUnwitnessed(server, everyByte);
  },
  'damage-to-two'(server) {
    live(server);
    end(server);
    damageTwo(server);
  },
  'damage-to-newest'(server) {
    live(server, [pasts['five snapshots']]);
    if (server.choices.pick([false, true])) server.purge();
    end(server);
    damageNewest(server);
  },
  'damage-after-crash'(server) {
    live(server, [pasts['two epochs']]);
    crash(server, anyProcedure, 'untorn');
    server.start();
    if (server.choices.pick([false, true])) {
      server.join();
      server.write();
    }
    server.stop();
    server.machine.losePower();
    server.choices.visit(() => `${Object.values(setups).indexOf(server.config)} ${server.state}`);
    damageOne(server, middle, ['has a flipped bit', 'is removed']);
  },
  'crash-in-repair'(server) {
    live(server, [pasts['two epochs']]);
    server.stop();
    damageOne(server, middle, ['has a flipped bit', 'is removed']);
    crash(server, start, 'untorn');
  },
} satisfies Record<string, Procedure>;

export const storageSearches: ReadonlyMap<string, Subject> = new Map(
  Object.entries(faults).map(([name, fault]): [string, Subject] => [
    name,
    (choices) => {
      // A log without preallocation has no seal.
      const fitting = Object.entries(setups).filter(
        ([, config]) => name !== 'damage-before-seal' || config.preallocationSizeBytes > 0,
      );
      const [title, config] = choices.pick(fitting);
      choices.note(`The disk is that of ${title}.`);
      const server = new SearchedServer(config, choices);
      fault(server);
      server.start();
      goOn(server);
    },
  ]),
);
