/**
 * Pairs each snapshot that a server has written with the plain tree at its zxid. A server reads only its newest snapshot, and only
 * after a restart, so nothing else sees the content of the others. The snapshots of Apache's servers are fuzzy, and cannot be paired.
 */

import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import { LogReader } from '../../../wire/storage.ts';
import { decodeTxn } from '../../../wire/txn.ts';
import { parseHex } from '../../../wire/zxid.ts';
import { applyTxn, emptyState, type PlainState, readSnapshot } from './plain-state.ts';

export interface WrittenSnapshot {
  readonly node: number;
  /** Without its folder. */
  readonly name: string;
  /** Undefined if the file cannot be read. */
  readonly stored: PlainState | undefined;
  /** Undefined if no log leads to its zxid any more. It is valid until the next snapshot is drawn. */
  readonly plain: PlainState | undefined;
}

interface Link {
  readonly payload: Uint8Array;
  /** The transaction before it, if that is known. */
  readonly previous: bigint | undefined;
}

type Disks = ReadonlyMap<number, ServerFiles>;

/** They include the files that were purged or set aside, where the world has kept them. Those come first. */
function filesNamed(pattern: RegExp, disks: Disks) {
  const found = [...disks].flatMap(([node, files]) =>
    [...files].flatMap(([path, bytes]) => {
      const [name, hex = ''] = pattern.exec(path) ?? [];
      const isInUse = /^(?:log\/)?version-2\//.test(path);
      return name === undefined ? [] : { node, name, bytes, isInUse, zxid: parseHex(hex) ?? 0n };
    }),
  );
  return found.sort((one, other) => Number(one.isInUse) - Number(other.isInUse));
}

/** No checksum covers the header of a log, so it counts only on disks without damage. */
function linksIn(disks: Disks, isDamaged: boolean): ReadonlyMap<bigint, Link> {
  const links = new Map<bigint, Link>();
  for (const { bytes } of filesNamed(/(?<=\/)log\.([0-9a-f]+)$/, disks)) {
    const reader = new LogReader();
    reader.push(bytes);
    let last: bigint | undefined;
    for (let entry = reader.next(); entry?.kind === 'entry'; entry = reader.next()) {
      const { zxid, payload } = entry;
      const inFile = last ?? (isDamaged ? undefined : reader.previous);
      const inEpoch = BigInt.asUintN(32, zxid) > 1n ? zxid - 1n : undefined;
      links.set(zxid, { payload, previous: inEpoch ?? inFile ?? links.get(zxid)?.previous });
      last = zxid;
    }
  }
  return links;
}

/** Applies the transactions up to `zxid`. Returns undefined, and changes nothing, unless the logs lead there from `state`. */
function advanced(
  state: PlainState,
  zxid: bigint,
  links: ReadonlyMap<bigint, Link>,
): PlainState | undefined {
  const payloads: Uint8Array[] = [];
  for (let at = zxid; at !== state.zxid;) {
    const link = links.get(at);
    if (link?.previous === undefined || link.previous >= at || at < state.zxid) return undefined;
    payloads.push(link.payload);
    at = link.previous;
  }
  for (const payload of payloads.reverse()) applyTxn(state, decodeTxn(payload));
  return state;
}

/** In the order of their zxids. The logs of all servers count, because a learner lacks those before its leader's snapshot. */
export function* writtenSnapshots(disks: Disks, isDamaged: boolean): Generator<WrittenSnapshot> {
  const links = linksIn(disks, isDamaged);
  const snapshots = filesNamed(/(?<=\/)snapshot\.([0-9a-f]+)(?:\.gz)?$/, disks);
  let last = emptyState();
  for (const { node, name, bytes, zxid } of snapshots.sort((a, b) => Number(a.zxid - b.zxid))) {
    // The last snapshot may have had transactions that were never committed.
    const plain = advanced(last, zxid, links) ?? advanced(emptyState(), zxid, links);
    const stored = readSnapshot(name, bytes, zxid);
    yield { node, name, stored, plain };
    last = plain ?? stored ?? last;
  }
}
