/** Small pieces of evidence for the tests of single checkers. */
import { type GivenFault, recordOfFaults } from '../../../../support/harness/recorded-faults.ts';

/** A fault that is verified at once, and healed at once at `untilMs`. */
export function faultOf(fromMs: number, untilMs: number, ...injections): GivenFault {
  const at = [fromMs, fromMs, fromMs, untilMs, untilMs, untilMs].map((ms) => ms * 1e6);
  return { at, injections, nodes: injections.flatMap(({ node }) => node ?? []) };
}

/** The evidence of a simulated run of 60 s with these faults. The entries of `more.history` join those of the faults. */
export function simulated(cluster: object, faults: readonly GivenFault[], more = {}) {
  const record = recordOfFaults(faults, 60e9);
  const history = [...record.history, ...(more.history ?? [])]
    .sort((one, other) => one.time - other.time)
    .map((entry, index) => Object.assign(entry, { index }));
  const plan = { ...record.plan, cluster, workloadParams: {}, ...more.plan };
  return {
    ...record,
    isSimulated: true,
    events: new Map(),
    disks: new Map(),
    ...more,
    plan,
    history,
  };
}

/** The records of one connection of the client c1 from `time` on. Each of `records` has that time unless it gives its own. */
export function connectionOf(node: number, time: number, records: readonly object[], granted = {}) {
  return [
    { type: 'connecting', session: '', lastZxidSeen: 0, node },
    { type: 'connected', session: '0x1', timeoutMs: 4000, ...granted },
    ...records,
  ].map((record) => ({ client: 'c1', time, ...record }));
}

/** A request and its reply. */
export const callOf = (xid: number, request: object, zxid: number, reply = {}) => [
  { type: 'request', xid, request },
  { type: 'reply', xid, zxid, reply },
];

/** Three disks, of which the first `holders` have the transactions. */
export function disksWith(txns: readonly object[], holders = 3) {
  const empty = { snapshotZxid: -1n, tree: new Map(), problems: [] };
  const log = txns.map((txn) => ({ session: 1n, cxid: 1, paths: [], ...txn }));
  return new Map([1, 2, 3].map((node) => [node, { ...empty, log: node <= holders ? log : [] }]));
}
