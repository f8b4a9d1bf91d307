/**
 * Equal transactions give equal trees. Servers whose disks end at the same zxid must have the same tree, node
 * by node with data, Stat and ACL, and the same sessions. If one server was stopped a moment later, it may have more
 * transactions. Then its tree may differ only in the nodes that these transactions touch. Each snapshot must equal the
 * plain tree at its zxid.
 */

import { property } from '../../../base/properties.ts';
import { Findings } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { inClauses } from '../../../checker/wording.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { parentOf } from '../contract/plain-tree.ts';
import { type DiskIndex, indexDisks } from '../facts/disk-index.ts';
import { diskNodes, type PlainState } from '../facts/plain-state.ts';
import type { DiskNode, LoggedTxn } from '../facts/server-disk.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';
import type { WrittenSnapshot } from '../facts/written-snapshots.ts';
import { isDamage } from '../nodes/tuning.ts';

export function checkTreeAgreement(evidence: ServerEvidence): CheckResult {
  const findings = new Findings();
  const disks = indexDisks(evidence.disks).filter((disk) => !disk.isUnreadable);
  // Comparing neighbours in the order of their last zxids is enough, because equality is transitive.
  const byZxid = [...disks].sort((a, b) => Number(a.disk.lastZxid - b.disk.lastZxid));
  for (const [index, behind] of byZxid.entries()) {
    const ahead = byZxid[index + 1];
    if (ahead === undefined) continue;
    compareTrees(findings, behind, ahead);
    compareSessions(findings, behind, ahead);
  }
  const isDamaged = evidence.plan?.faults.some(isDamage) === true;
  for (const snapshot of evidence.snapshots?.() ?? []) judgeSnapshot(findings, snapshot, isDamaged);
  return findings.result(
    'tree-agreement',
    'znodes',
    'Trees at the same last transaction are equal',
  );
}

function judgeSnapshot(findings: Findings, snapshot: WrittenSnapshot, isDamaged: boolean): void {
  const { node, name, stored, plain } = snapshot;
  const add = (text: string): void =>
    findings.add({
      kind: 'wrong-snapshot',
      property: property('Recovery from disk broken'),
      ...inClauses(`server ${node} wrote ${name}`, `, which ${text}`),
      entries: [],
      nodes: [node],
    });
  if (stored === undefined && isDamaged) findings.excuse('a fault may have damaged the snapshot');
  else if (stored === undefined) add('cannot be read');
  else if (plain === undefined) findings.excuse('no log leads to the snapshot any more');
  else {
    findings.looked += plain.tree.nodes.size;
    findings.count('snapshots compared with the plain tree');
    const [difference] = differencesOf(stored, plain);
    if (difference !== undefined)
      add(`differs from the plain tree of the logged transactions in ${difference}`);
  }
}

function* differencesOf(stored: PlainState, plain: PlainState): Generator<string> {
  const [one, other] = [diskNodes(stored.tree), diskNodes(plain.tree)];
  for (const path of new Set([...one.keys(), ...other.keys()])) {
    const difference = differenceOf(one.get(path), other.get(path));
    if (difference !== undefined) yield `${path}: ${difference}`;
  }
  for (const id of new Set([...stored.sessions.keys(), ...plain.sessions.keys()])) {
    const [own, right] = [stored, plain].map(({ sessions }) => sessionText(sessions.get(id)));
    if (own !== right) yield `session ${formatHex(id)}: ${own}, and not ${right}`;
  }
  const [own = plain.digest, right = own] = [stored.digest, plain.digest];
  if (own !== right) yield `its digest: ${show(own)} and ${show(right)}`;
}

const sessionText = (timeoutMs?: number): string =>
  timeoutMs === undefined ? 'closed' : `open with a timeout of ${timeoutMs} ms`;

function compareTrees(findings: Findings, behind: DiskIndex, ahead: DiskIndex): void {
  const isExcused = lead(ahead, behind.disk.lastZxid);
  const paths = new Set([...behind.disk.tree.keys(), ...ahead.disk.tree.keys()]);
  for (const path of paths) {
    findings.looked++;
    const one = behind.disk.tree.get(path);
    const other = ahead.disk.tree.get(path);
    const difference = differenceOf(one, other);
    if (difference === undefined || isExcused?.(path, one, other) === true) continue;
    if (isExcused === undefined) {
      findings.count('znodes not comparable, for want of the log between two trees');
      continue;
    }
    findings.add({
      kind: 'tree-mismatch',
      message:
        keptText(path, [behind, ahead]) ??
        `${path} differs between server ${behind.node} (tree at ${formatHex(behind.disk.lastZxid)}) ` +
          `and server ${ahead.node} (at ${formatHex(ahead.disk.lastZxid)}): ${difference}`,
      entries: [],
      nodes: [behind.node, ahead.node],
      path,
    });
  }
}

function compareSessions(findings: Findings, behind: DiskIndex, ahead: DiskIndex): void {
  const [{ sessions: one }, { sessions: other }] = [behind.disk, ahead.disk];
  const later = laterTxns(ahead, behind.disk.lastZxid);
  if (one === undefined || other === undefined || later === undefined) return;
  const touched = new Set(
    later.filter(({ op }) => op.endsWith('Session')).map((txn) => txn.session),
  );
  for (const id of new Set([...one.keys(), ...other.keys()])) {
    if (touched.has(id) || one.get(id) === other.get(id)) continue;
    findings.add({
      kind: 'session-mismatch',
      ...inClauses(
        `session ${formatHex(id)} is ${sessionText(one.get(id))} on the disk of server ${behind.node} (at ${formatHex(behind.disk.lastZxid)})`,
        `, and ${sessionText(other.get(id))} on that of server ${ahead.node} (at ${formatHex(ahead.disk.lastZxid)})`,
      ),
      entries: [],
      nodes: [behind.node, ahead.node],
    });
  }
}

/** Undefined unless one server has an ephemeral node whose session has ended. */
function keptText(path: string, disks: readonly DiskIndex[]): string | undefined {
  const [holder, ...others] = disks.filter(({ disk }) => disk.tree.has(path));
  const owner = holder?.disk.tree.get(path)?.ephemeralOwner ?? 0n;
  if (holder === undefined || others.length > 0 || owner === 0n) return undefined;
  const end = disks
    .flatMap(({ disk }) => disk.log)
    .find(({ op, session }) => op === 'closeSession' && session === owner);
  if (end === undefined) return undefined;
  return `server ${holder.node} kept ${path} when its session ${formatHex(owner)} ended at zxid ${formatHex(end.zxid)}`;
}

type Excuse = (path: string, one: DiskNode | undefined, other: DiskNode | undefined) => boolean;

/** The transactions after `zxid`; undefined if the log does not reach back to `zxid`. */
function laterTxns({ disk }: DiskIndex, zxid: bigint): readonly LoggedTxn[] | undefined {
  const txns = disk.log.filter((txn) => txn.zxid > zxid);
  const hasGap = disk.lastZxid > zxid && disk.snapshotZxid > zxid && !startsAfter(txns, zxid);
  return hasGap ? undefined : txns;
}

/** The nodes that transactions after `zxid` may change; undefined if they are not known. */
function lead(index: DiskIndex, zxid: bigint): Excuse | undefined {
  const { disk } = index;
  const txns = laterTxns(index, zxid);
  if (txns === undefined) return undefined;
  const touched = new Set<string>();
  const closed = new Set<bigint>();
  for (const { op, paths, session } of txns) {
    if (op === 'closeSession') closed.add(session);
    for (const path of paths) touched.add(path).add(parentOf(path));
  }
  return (path, one, other) => {
    if (touched.has(path)) return true;
    return closed.size > 0 && isOfClosed(path, one ?? other);
  };

  /** When a session closes, its ephemeral nodes are deleted, and their parents change too. */
  function isOfClosed(path: string, node: DiskNode | undefined): boolean {
    if (node !== undefined && closed.has(node.ephemeralOwner)) return true;
    const after = disk.tree.get(path);
    return after !== undefined && after.pzxid > zxid;
  }
}

/** True if the log holds everything after `zxid`, as far as the counters show. */
function startsAfter(txns: readonly LoggedTxn[], zxid: bigint): boolean {
  const first = txns[0]?.zxid;
  if (first === undefined) return false;
  return first === zxid + 1n || (first >> 32n > zxid >> 32n && (first & 0xffffffffn) === 1n);
}

/** The rest of a Stat follows from the data and from the other nodes. */
const compared = [
  'czxid',
  'mzxid',
  'pzxid',
  'version',
  'cversion',
  'ephemeralOwner',
  'ctime',
  'mtime',
  'aversion',
  'isContainer',
  'ttlMs',
  'acl',
] as const satisfies readonly (keyof DiskNode)[];

function differenceOf(one: DiskNode | undefined, other: DiskNode | undefined): string | undefined {
  if (one === undefined) return other === undefined ? undefined : 'only the second has it';
  if (other === undefined) return 'only the first has it';
  for (const name of compared) {
    if (one[name] !== other[name]) return `${name} ${show(one[name])} and ${show(other[name])}`;
  }
  return areEqual(one.data, other.data) ? undefined : 'its data';
}

const show = (value: unknown): string =>
  typeof value === 'bigint' ? formatHex(value) : String(value) || 'none';

function areEqual(one: Uint8Array | null, other: Uint8Array | null): boolean {
  if (one === null || other === null) return one === other;
  if (one.length !== other.length) return false;
  // A loop, because values may have a megabyte.
  for (let index = 0; index < one.length; index++) if (one[index] !== other[index]) return false;
  return true;
}
