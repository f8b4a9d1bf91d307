/** The files that an operator or Apache's server may leave to a searched server. */

import { middle } from '../../../harness/search/disk-outcomes.ts';
import { encodeLogEntry, encodeLogHeader } from '../../../wire/storage.ts';
import { formatFileSuffix } from '../../../wire/zxid.ts';
import { damage, demandRefusal, putDamaged, WITNESS } from './damage.ts';
import type { Procedure } from './histories.ts';
import { baseOf, namesOf, recordsOf } from './kept-files.ts';
import { endOf } from './oracle.ts';
import type { SearchedServer } from './searched-server.ts';

function stopAsApache(server: SearchedServer): Map<string, Uint8Array> {
  server.stop();
  server.choices.noteFault("The files get Apache's format.");
  const { files } = server.machine;
  files.delete(WITNESS);
  for (const name of namesOf(files, 'log.')) files.get(name)?.set(encodeLogHeader());
  server.machine.replaceFiles(files);
  return files;
}

/** The copy has no witness, because a start does not flush one that is up to date. */
function copy(server: SearchedServer): void {
  const { machine, oracle } = server;
  stopAsApache(server);
  machine.copyWithoutFlush();
  server.start();
  machine.losePower();
  // The files that the start did not need may be lost. That allows no refusal.
  for (const [name, bytes] of machine.files) if (bytes.length === 0) oracle.damagedAt[name] = 0;
}

/** Any record but the last gets a wrong checksum, or becomes too short for a transaction. */
function damageRecord(server: SearchedServer): void {
  const { choices } = server;
  const files = stopAsApache(server);
  const records = namesOf(files, 'log.')
    .reverse()
    .flatMap((name) => {
      const log = files.get(name) as Uint8Array;
      return Array.from(recordsOf(log), (record) => ({ name, log, ...record }));
    });
  const { name, log, from, to } = choices.pick(records.slice(0, -1));
  if (choices.chance(500)) damage(server, name, 'has a flipped bit', () => [(from + to) >> 1]);
  else {
    choices.noteFault(`The record at byte ${from} of ${name} is too short.`);
    log.set(encodeLogEntry(Uint8Array.of(1)), from);
    putDamaged(server, files, name, from);
  }
  server.serveLearners();
}

/** Any number of the oldest logs are lost with all snapshots. If no log is left, only a damaged snapshot can show the loss. */
function loseLogs(server: SearchedServer): void {
  const files = stopAsApache(server);
  const [logs, snapshots] = [namesOf(files, 'log.'), namesOf(files, 'snapshot.')];
  const keptCount = server.choices.pick([...logs.keys(), logs.length]);
  for (const name of logs.slice(keptCount)) damage(server, name, 'is removed', middle);
  if (keptCount === 0) damage(server, snapshots[0] as string, 'has a flipped bit', middle);
  else for (const name of snapshots) damage(server, name, 'is removed', middle);
}

/** A repair is killed. Before the next start, the operator may turn healing on or off. */
function interruptRepair(server: SearchedServer): void {
  const { choices, machine, config } = server;
  const [before, after] = [choices.chance(600), choices.chance(400)];
  server.stop();
  damage(server, WITNESS, 'is cut', middle);
  server.config = { ...config, healsLostData: before };
  machine.killDuring(() => server.start());
  server.config = { ...config, healsLostData: after };
  choices.note(`db.autoheal was ${before}, and is ${after}.`);
  // Healing sets whole transactions aside too.
  if (before) server.oracle.salvageable = 0;
}

/** The file of an epoch is lost that neither a log nor the witness knows. */
function loseEpoch(server: SearchedServer): void {
  const { choices, machine, oracle } = server;
  const earlier = machine.files.get(WITNESS) as Uint8Array;
  server.join();
  const files = stopAsApache(server);
  const name = choices.pick(['acceptedEpoch', 'currentEpoch']);
  const kind = choices.pick(['is cut', 'is removed']);
  const needsWitness = name === 'currentEpoch' && kind === 'is removed';
  if (needsWitness || choices.chance(300)) machine.replaceFiles(files.set(WITNESS, earlier));
  damage(server, `data/version-2/${name}`, kind, middle);
  if (name === 'acceptedEpoch') oracle.saved.acceptedEpoch = 0;
}

/** Apache's server keeps its old files when it gets a snapshot from a leader. */
function keepReplaced(server: SearchedServer): void {
  const { machine } = server;
  const old = machine.files;
  server.receive(0, 2);
  server.write();
  machine.replaceFiles(new Map([...old, ...machine.files]));
  stopAsApache(server);
}

/** Apache's snapshots may hold later transactions than their name says. A truncation goes to each of them, or before all. */
function truncateFuzzy(server: SearchedServer): void {
  const { choices, machine, oracle } = server;
  const suffix = formatFileSuffix(endOf(oracle.history));
  server.write([8, 8]);
  server.snapshot();
  server.write([8, 8]);
  const files = stopAsApache(server);
  const [name = ''] = namesOf(files, 'snapshot.');
  choices.noteFault(`${name} was begun at 0x${suffix}.`);
  files.set(name.replace(/\.\w+/, `.${suffix}`), files.get(name) as Uint8Array).delete(name);
  machine.replaceFiles(files);
  server.start();
  // A leader's snapshot overwrites one of the same name.
  server.judgesKeptFiles = false;
  server.truncate(choices.pick([1, 2, 3, 4, 5]));
}

/** The logs lie with the snapshots, or the snapshots with the logs. */
function misplace(server: SearchedServer): void {
  server.stop();
  const { files } = server.machine;
  const [prefix, place] = server.choices.pick([
    ['log.', 'data'],
    ['snapshot.', 'log'],
  ]);
  server.choices.noteFault(`${prefix}* is moved to ${place}.`);
  for (const name of namesOf(files, prefix)) {
    files.set(`${place}/version-2/${baseOf(name)}`, files.get(name) as Uint8Array).delete(name);
  }
  demandRefusal(server, files);
}

export function interfere(server: SearchedServer): void {
  const situations: Procedure[] = [copy, damageRecord, loseLogs];
  if (server.isMember) situations.push(loseEpoch, keepReplaced, truncateFuzzy);
  if (server.config.dataLogDir !== server.config.dataDir) situations.push(misplace);
  server.write([8, 8]);
  if (server.isMember && server.choices.chance(300)) interruptRepair(server);
  else server.choices.pick(situations)(server);
}
