/** `umpire/client`: the ZooKeeper client and its recipes. */

export { ActiveStandbyElector, type FailoverTarget } from '../client/active-standby.ts';
export { type ConnectOptions, ZooKeeper } from '../client/client.ts';
export { TooLargeError, type WatchFired, ZkError } from '../client/core/program.ts';
export {
  readActiveNodeInfo,
  writeActiveNodeInfo,
} from '../client/core/recipes/active-node-info.ts';
export { NotAttemptedError } from '../client/core/recipes/counter.ts';
export type { HeldLock } from '../client/core/recipes/lock.ts';
export { snowflakeParts } from '../client/core/recipes/snowflake.ts';
export type { CreateOptions } from '../client/core/request-codec.ts';
export { toText, zk } from '../client/core/zk.ts';
export { NoIdError, Segments, Snowflake } from '../client/ids.ts';
export {
  Barrier,
  Counter,
  DoubleBarrier,
  Election,
  Group,
  IdSource,
  Lock,
  Queue,
  Semaphore,
  Service,
  WatchedNode,
} from '../client/recipes.ts';
export { Transaction } from '../client/transaction.ts';
export type { Program } from '../program/program.ts';
export { type Acl, OPEN_ACL, Permission } from '../wire/client/acl.ts';
export type { Stat } from '../wire/client/stat.ts';
