/** The storage search notices the removal of each safeguard below, and finds the zoo's model-planted bugs of the storage. */
import { describe, expect, test } from 'vitest';
import { sampleCases } from '../../src/harness/interfaces/search.ts';
import { patchesOf, readZoo } from '../../src/systems/zookeeper/zoo.ts';
import { importWith } from '../support/planted/patched-modules.ts';

const STORAGE = 'src/server/core/storage/';

/** By file: the safeguard, the search that notices its removal, its text, and the replacement (default: `false`). */
const safeguards = {
  disk: [
    ['flush of a small file', 'crash', 'yield* flushFile(path);', ''],
    [
      'directory flush after a removal',
      'crash-in-sync',
      'yield* flushDirectory(directory);\n}\n\n',
      '}',
    ],
    ['draft of a small file', 'crash', '{draft}', '{name}'],
    [
      'stop at a failed operation',
      'disk-error',
      'if (!result.ok) throw new DiskError(request, result);',
      '',
    ],
    ['read error is not a missing file', 'disk-error', "result.error === 'not-found'", 'true'],
    ['wait for abandoned operations', 'two-procedures', 'this.#outstandingCount === 0', 'true'],
    ['end of abandoned callbacks', 'two-procedures', '(generation === this.#generation)', '(true)'],
    ['stop at a failed abandoned write', 'disk-error', '!error.isReadFault'],
    ['end of abandoned sequences', 'two-procedures', 'sequence.return(undefined)', ''],
  ],
  directory: [
    ['flush of dataDir', 'crash', 'yield* flushDirectory(parent);', ''],
    ['flush above dataDir', 'crash', '!isNew', 'true'],
    ['flush of dataLogDir', 'damage-before-seal', 'log !== data'],
    [
      'check for misplaced compressed snapshots',
      'other-files',
      'logNames, SNAPSHOT_NAME',
      'logNames, /^snapshot.(\\w+)$/',
    ],
  ],
  'damaged-directory': [
    ['mark of damage', 'crash-in-repair', 'yield* writeWitness(data, marked);', ''],
    ['mark of healing', 'damage-before-seal', "health: 'healing',", ''],
    [
      'accepted epoch of a healing server',
      'damage-before-seal',
      "'healing', acceptedEpoch",
      "'healing'",
    ],
    [
      'accepted epoch from the witness',
      'crash-in-repair',
      'before.acceptedEpoch, typeof',
      'typeof',
    ],
    ['accepted epoch from its file', 'other-files', '? stored : 0', '? 0 : 0'],
    [
      'accepted epoch after a salvage',
      'crash-in-repair',
      'before.acceptedEpoch, current',
      'current',
    ],
    ['lower epoch after a salvage', 'crash-in-repair', 'epochOf(lastZxid)', 'before.currentEpoch'],
    ['epoch files after a salvage', 'crash-in-repair', 'yield* restoreEpochs', 'void '],
    ['copy of an unreadable snapshot', 'damage-to-two', 'name === kept'],
    ['snapshot of a salvage', 'damage-before-seal', 'snapshot?.name !== kept'],
    ['salvage up to the damage', 'crash-in-repair', 'endsAtDamage: true', ''],
    ['removal of damaged session ids', 'damage', 'small.push(SESSION_IDS_NAME)', ''],
    ['flush of dataLogDir in a salvage', 'other-files', 'yield* flushDirectory', 'void '],
  ],
  'epoch-files': [
    ['check for a raised epoch', 'damage', 'isRaised &&', 'false &&'],
    ['check for an unreadable epoch', 'damage', "typeof value === 'string'"],
    ['witnessed accepted epoch', 'damage-before-seal', ', witness.acceptedEpoch)', ')'],
    ['witnessed current epoch', 'damage', ', witness.currentEpoch)', ')'],
    ['epoch of the log', 'crash', '?? logged, logged', '?? logged'],
    ['repair of an epoch file', 'crash-in-repair', 'yield* replaceFile', 'void '],
    ['check for a missing epoch', 'other-files', 'witness.currentEpoch > 0'],
    ['order of the epochs', 'other-files', 'accepted < current'],
    ['flush of a recovered epoch', 'other-files', 'yield* flushFile', 'void '],
    ['one save at a time', 'two-procedures', 'this.#isSaving ||', ''],
  ],
  'log-end': [
    [
      'reach of a torn write',
      'damage-before-seal',
      'content > end.claimedEnd',
      '0 > end.claimedEnd',
    ],
    ['check of the seal', 'damage-before-seal', 'sealed > lastZxid'],
    ['search without a witness', 'other-files', '!hasWitness'],
    ['search in an older format', 'other-files', 'log.previous === undefined'],
    ['removal of an empty log', 'crash', 'entryCount === 0'],
  ],
  'log-history': [
    ['check of zxids', 'other-files', 'isSuccessor(previous, next)', 'true'],
    ['check of the previous zxid', 'damage-to-two', 'previous > last.zxid'],
    ['check of the last zxid', 'damage-to-two', '< lastFlushed', '< 0'],
    ['check of the first zxid', 'crash-in-sync', 'first < 0'],
    ['check for a snapshot in a gap', 'other-files', 'counterOf(next) === 1'],
    ['check for a bad end', 'other-files', 'DAMAGED_ENDS.includes(end.reason)'],
  ],
  recovery: [
    ['check for the mark of damage', 'crash-in-repair', "before.health === 'damaged'"],
    ['db.autocreate=false', 'other-files', '!mayBeEmpty'],
    ['removal of initialize', 'other-files', '(isInitializing)', '(false)'],
    ['check for a newer format', 'other-files', '!isOtherFormat', 'true'],
    ['version beside a witness', 'damage', 'reading.witness === undefined', 'true'],
    ['check of the witness', 'damage-to-newest', 'lastZxid < before.durable'],
    ['check of the session ids', 'damage-to-two', "typeof sessionIdsMs === 'string'"],
    ['check for epochs without data', 'other-files', 'isEmpty && hadEpoch'],
    ['second write of the last group', 'disk-error', 'lastZxid > before.durable'],
    ['witness at a start', 'damage', 'yield* writeWitness', 'void '],
    ['witness at a first start', 'torn-write', '? before : reading.witness', '? before : before'],
    ['copy of a torn write', 'torn-write', 'droppedBytes > 0'],
    ['cut of a torn write', 'damage-before-seal', "repair.action === 'cut'"],
    ['flush of the logs', 'crash-in-recovery', 'yield* flushFile(file.path)', ''],
    ['flush of the names of logs', 'disk-error', 'yield* flushDirectory(directory);', ''],
    ['removal of temporary files', 'crash-in-recovery', 'of temporaries', 'of []'],
    ['first snapshot', 'other-files', '(snapshot !== undefined) return', '(true) return'],
    ['check for misplaced files', 'other-files', 'catalog.misplaced !== undefined'],
    ['check that healing can go on', 'other-files', '!canHeal(config)'],
    ['flush of the snapshot', 'other-files', 'yield* flushFile(snapshot.path)', ''],
    ['flush of an empty dataLogDir', 'other-files', 'directories.log !== data'],
    ['flush of the other names', 'two-procedures', 'yield* flushDirectory(directories.data);', ''],
  ],
  replay: [
    ['check of zxids', 'other-files', '!isSuccessor(this.#last, zxid)'],
    ['check of the previous zxid', 'damage-to-two', 'previous <= this.#last', 'true'],
    ['check that a snapshot loads', 'other-files', 'candidates.length > 0'],
    ['check of the header', 'other-files', 'sizeBytes > LOG_HEADER_SIZE_BYTES'],
    ['check of the end of a snapshot', 'damage-to-newest', 'tail[index] === byte', 'true'],
    ['check that logs replace a snapshot', 'other-files', '(zxid > this.#last)', '(false)'],
    ['check of the first epoch', 'other-files', 'epochOf(zxid) > 1'],
    ['check of an older log', 'other-files', '!isNewest'],
    ['check for a short record', 'other-files', "end.reason === 'bad-record'"],
    ['check for a fuzzy snapshot', 'other-files', '!isWithin(file.zxid, fuzzyUpTo, this.#upTo)'],
    [
      'refusal at a fuzzy snapshot',
      'other-files',
      'throw new Refusal(`${file.n',
      'return (`${file.n',
    ],
  ],
  'session-id-file': [['mark of the session ids', 'crash', 'yield* replaceFile', 'void ']],
  'set-aside': [
    ['flush of a copy', 'crash', 'yield* flushFile(path);', ''],
    ['flush of the name of a copy', 'crash', 'yield* flushDirectory(place);', ''],
    ['flush of a new directory', 'damage-before-seal', 'yield* flushDirectory(parent);', ''],
    ['new number', 'crash-in-repair', 'last + 1', '1'],
    ['flush of the new place', 'two-procedures', 'yield* flushDirectory(to);', ''],
    ['flush of the old place', 'two-procedures', 'yield* flushDirectory(from);', ''],
  ],
  snapshots: [
    ['flush of the name', 'crash', 'yield* flushDirectory(data);', ''],
    ['cut before an installation', 'crash-in-sync', 'yield* cutLogsAfter', 'void '],
    ['removal of the old history', 'crash-in-sync', 'name !== installed'],
    ['copy of the old history', 'crash-in-sync', 'withData.length > 0'],
    ['purge without skipped snapshots', 'damage-to-newest', '!skipped.includes(file.name)', 'true'],
    [
      'purge without incomplete snapshots',
      'damage-to-newest',
      '(yield* completeSize(file)) !== undefined',
      'true',
    ],
    ['flush of purged snapshots', 'crash', 'yield* flushDirectory(directories.data);', ''],
    ['flush of purged logs', 'crash', 'yield* flushDirectory(directories.log);', ''],
  ],
  storage: [
    ['log before snapshot', 'crash', 'this.lastFlushed < waiting.zxid'],
    ['witness at a tick', 'damage-to-newest', '(!this.#witness.isSaving)', '(false)'],
    ['witness at a stop', 'damage-after-crash', 'this.#witnessLog(done))', 'done())'],
    ['flush at a stop', 'crash', 'this.lastFlushed >= last', 'true'],
    ['witness of the accepted epoch', 'damage', '{ acceptedEpoch: epoch }', '{}'],
    ['witness of the current epoch', 'crash-in-recovery', 'currentEpoch: epoch,', ''],
    ['witness of the log with an epoch', 'damage', 'epoch, durable: this.lastFlushed', 'epoch'],
    ['witness after healing', 'crash-in-repair', "'intact', durable", "'intact'"],
    [
      'witness of flushed transactions only',
      'crash',
      '{ durable: this.lastFlushed }',
      '{ durable: this.lastLogged }',
    ],
    ['no witness during a procedure', 'crash-in-sync', '!this.#isReady || isKnown', 'isKnown'],
    ['lower witness before an installation', 'crash-in-recovery', 'this.#witness.durable > zxid'],
    ['witness at zero in an installation', 'crash-in-sync', 'durable: ZXID_ZERO', 'durable: zxid'],
    ['copy before an installation', 'crash-in-recovery', 'this.lastLogged > zxid'],
  ],
  truncation: [
    ['check for a snapshot', 'two-procedures', 'outcome.snapshot === undefined'],
    ['check of the zxid', 'two-procedures', 'outcome.lastZxid !== zxid'],
    ['copy before a cut', 'crash-in-sync', 'yield* keepLogsAfter', 'void '],
    ['lower witness', 'crash-in-recovery', 'witness.durable > zxid'],
    ['newest file first', 'crash-in-sync', 'of newestFirst', 'of newestFirst.reverse()'],
    ['removal of later snapshots', 'damage-after-crash', ', ...catalog.snapshots', ''],
    ['newest log first', 'crash-in-sync', '.reverse()', ''],
    ['flush of a cut', 'crash-in-sync', 'yield* flushFile(file.path);', ''],
  ],
  'txn-log': [
    ['flush of a group', 'crash', 'requests.push', 'void '],
    ['stop at a failed write', 'disk-error', '!result.ok'],
    ['previous zxid', 'damage-to-two', 'encodeLogHeader(lastFlushed)', 'encodeLogHeader()'],
    ['seal', 'damage-before-seal', 'this.#sealSizeBytes > 0'],
    ['flush at a stop', 'other-files', 'yield* flushFile(path);', ''],
  ],
  'witness-file': [
    ['checksum', 'damage-to-two', 'checksum !== checksumOf(text)'],
    ['check for a newer version', 'other-files', 'isLoss: false', 'isLoss: true'],
    ['one save at a time', 'crash', '=== 1', '> 0'],
  ],
  'wire/storage': [
    [
      'checksum of a transaction',
      'damage-before-seal',
      'checksum !== adler32(bytes, ADLER32_EMPTY, payloadAt, payloadEnd)',
    ],
    ['checksum of the seal', 'damage-before-seal', 'bytes[index] === byte', 'true'],
    ['end marker of a transaction', 'crash', 'bytes[offset + size - 1] !== END_OF_ENTRY'],
  ],
  'wire/snapshot': [['checksum', 'damage-to-newest', 'stored !== BigInt(this.#checksum)']],
};

/** A sample needs hundreds of cases for these safeguards. The seeds only save time: their first case fails. */
const seeds = {
  'copy of an unreadable snapshot': '140',
  'flush of dataLogDir in a salvage': '311',
  'check for a raised epoch': '642',
  'witnessed current epoch': '318',
  'search in an older format': '358',
  'check for epochs without data': '239',
  'witness at a start': '49',
  'flush of the names of logs': '370',
  'flush of an empty dataLogDir': '718',
  'flush of the other names': '58',
  'check of an older log': '522',
  'check for a short record': '426',
  'check for misplaced compressed snapshots': '33',
  'order of the epochs': '15',
  'check for misplaced files': '33',
  'check that healing can go on': '4',
  'newest log first': '41',
  'flush of a cut': '28',
};

const searchesWith = (patches) =>
  importWith(patches, 'src/systems/zookeeper/storage-search/searches.ts').storageSearches;

/** The searches take turns. */
function firstFailure(searches, rounds, seed = '5eed') {
  const samples = Array.from(searches, (search) => sampleCases(search, seed, rounds));
  for (let round = 0; round < rounds; round++) {
    for (const cases of samples) {
      const { failure } = cases.next().value;
      if (failure !== undefined) return failure;
    }
  }
  return undefined;
}

test('the searches pass without a patch', () => {
  expect(firstFailure(searchesWith([]).values(), 5)).toBeUndefined();
});

describe.each(Object.entries(safeguards))('%s', (name, rows) => {
  const file = `${name.includes('/') ? 'src/' : STORAGE}${name}.ts`;
  test.for(rows)('without "%s", the search %s fails', (row) => {
    const [safeguard, search, find, replacement = 'false'] = row;
    const subject = searchesWith([{ file, find, replacement }]).get(search);
    expect(subject).toBeDefined();
    expect(firstFailure([subject], 4000, seeds[safeguard])).toBeDefined();
  });
});

/** These go first, to save time. */
const LIKELY = [
  'crash',
  'crash-in-sync',
  'two-procedures',
  'damage-to-newest',
  'damage-before-seal',
];

// A limit that is exceeded loses no data. Random plans judge those.
const planted = [...readZoo().values()]
  .filter(({ seenBy }) => seenBy.join() !== 'kept-limits')
  .map((entry) => [entry.id, patchesOf([entry])])
  .filter(([, patches]) => patches.some(({ file }) => file.startsWith(STORAGE)));

test.each(planted)('the storage search finds %s', (_, patches) => {
  const searches = searchesWith(patches);
  const likely = LIKELY.map((name) => searches.get(name));
  expect(firstFailure(likely, 100) ?? firstFailure(searches.values(), 230)).toBeDefined();
});
