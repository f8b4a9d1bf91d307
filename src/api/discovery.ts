/** `umpire/discovery`: calls to the providers of a service, also while ZooKeeper is unavailable. */

export {
  type Balancer,
  type Candidate,
  type Choice,
  consistentHash,
  leastActive,
  roundRobin,
  weightedRandom,
} from '../client/discovery/balance.ts';
export {
  type Attempt,
  CallError,
  type CallOptions,
  type FailedAttempt,
  type Provider,
} from '../client/discovery/call.ts';
export { Directory, type DirectoryOptions, provide } from '../client/discovery/directory.ts';
export {
  curatorLayout,
  dubboLayout,
  type Endpoint,
  type Layout,
} from '../client/discovery/layout.ts';
