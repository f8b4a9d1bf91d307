/**
 * Failover between processes of which one is active and the others stand by, such as two NameNodes. Znodes, data and
 * order of steps are those of Hadoop's ActiveStandbyElector, so that both can take part in one election:
 *
 *  1. `takeActiveLock` creates the ephemeral node `ActiveStandbyElectorLock`. Then it reads the persistent node
 *     `ActiveBreadCrumb`, which names the process that was active last.
 *  2. If that was another process, it may still believe that it is active: the caller fences it.
 *  3. `leaveBreadcrumb` writes the data of the new process there. Then the caller becomes active.
 *
 * Who cannot fence the earlier process, or cannot become active, gives up the session, sleeps for
 * `SLEEP_AFTER_FAILURE_MS`, and begins again: so another process gets a chance. Who ends in good order stops being active
 * and calls `removeBreadcrumb` before the session ends, so that it is not fenced.
 *
 * The lock alone does not prevent two active processes. While a process has no connection, it does not know whether its
 * session lives, and Hadoop's processes stay active then. So the data that they share must refuse the earlier one
 * too, as the journals of HDFS do.
 * Upstream: ActiveStandbyElector and ZKFailoverController of Apache Hadoop.
 */
import { type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import type { Program } from '../program.ts';
import type { Zk } from '../zk.ts';
import { hasCode, retried } from './retry.ts';

const LOCK = 'ActiveStandbyElectorLock';
const BREADCRUMB = 'ActiveBreadCrumb';

/** How long Hadoop's elector waits after a process could not become active. */
export const SLEEP_AFTER_FAILURE_MS = 1000;

export interface ActiveLock {
  readonly dir: string;
  /** Names the process that has the lock. For Hadoop it is an `ActiveNodeInfo`. */
  readonly data: Uint8Array;
  /** The czxid of the lock: it grows from one active process to the next. */
  readonly fence: Zxid;
  /** The data of another process that may still be active. It must be fenced first. */
  readonly earlier: Uint8Array | undefined;
  /** Version of the breadcrumb that was read; undefined if there was none. */
  readonly breadcrumbVersion: number | undefined;
}

/** The node to watch while another process is active: `awaitChange(zk, activeLockPath(dir))`. */
export const activeLockPath = (dir: string): string => `${dir}/${LOCK}`;

/**
 * Takes the lock, or finds that this session has it already. Returns undefined if another session has it. `dir` must
 * exist. Throws SessionExpired when the session ends.
 */
export function* takeActiveLock(
  zk: Zk,
  dir: string,
  data: Uint8Array,
): Program<ActiveLock | undefined> {
  const created = yield* createLock(zk, activeLockPath(dir), data);
  if (created === undefined) return undefined;
  const breadcrumb = yield* readBreadcrumb(zk, dir);
  const isOwn = breadcrumb === undefined || isEqual(breadcrumb.data, data);
  return {
    dir,
    data,
    fence: created,
    earlier: isOwn ? undefined : breadcrumb.data,
    breadcrumbVersion: breadcrumb?.version,
  };
}

/** Names this process as the one to fence. Throws BadVersion or NodeExists if another process has done so. */
export function* leaveBreadcrumb(
  zk: Zk,
  { dir, data, breadcrumbVersion }: ActiveLock,
): Program<void> {
  const path = `${dir}/${BREADCRUMB}`;
  for (;;) {
    try {
      if (breadcrumbVersion === undefined) yield* zk.create(path, data);
      else yield* zk.setData(path, data, breadcrumbVersion);
      return;
    } catch (error) {
      if (!hasCode(error, 'ConnectionLoss')) throw error;
    }
    yield* zk.connected();
    // The write may have happened although its answer was lost.
    const found = yield* readBreadcrumb(zk, dir);
    if (found !== undefined && isEqual(found.data, data)) return;
  }
}

/**
 * Ends in good order: the next active process does not fence this one. This process must not be active any more. Leaves
 * the breadcrumb of another process alone.
 */
export function* removeBreadcrumb(zk: Zk, dir: string, data: Uint8Array): Program<void> {
  yield* retried(zk, function* () {
    const found = yield* readBreadcrumb(zk, dir);
    if (found === undefined || !isEqual(found.data, data)) return;
    yield* zk.delete(`${dir}/${BREADCRUMB}`, found.version);
  });
}

/** Returns the czxid of the lock if this session has it. */
function* createLock(zk: Zk, path: string, data: Uint8Array): Program<Zxid | undefined> {
  for (;;) {
    try {
      const { stat } = yield* zk.create(path, data, { mode: 'ephemeral' });
      return zxidFrom(stat.czxid);
    } catch (error) {
      if (!hasCode(error, 'NodeExists') && !hasCode(error, 'ConnectionLoss')) throw error;
    }
    // The node may be of an attempt whose answer was lost.
    const { stat } = yield* retried(zk, () => zk.exists(path));
    if (stat === null) continue;
    const { sessionId } = yield* zk.session();
    return stat.ephemeralOwner === sessionId ? zxidFrom(stat.czxid) : undefined;
  }
}

interface Breadcrumb {
  readonly data: Uint8Array;
  readonly version: number;
}

function* readBreadcrumb(zk: Zk, dir: string): Program<Breadcrumb | undefined> {
  try {
    const { data, stat } = yield* retried(zk, () => zk.getData(`${dir}/${BREADCRUMB}`));
    return { data: data ?? new Uint8Array(), version: stat.version };
  } catch (error) {
    if (!hasCode(error, 'NoNode')) throw error;
    return undefined;
  }
}

function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, index) => byte === other[index]);
}
