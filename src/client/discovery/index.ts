/** `umpire/discovery`: call the providers of a service, also while ZooKeeper is away. */
export {
  type Balancer,
  type Candidate,
  type Choice,
  consistentHash,
  leastActive,
  roundRobin,
  weightedRandom,
} from './balance.ts';
export {
  type Attempt,
  CallError,
  type CallOptions,
  type FailedAttempt,
  type Provider,
} from './call.ts';
export { Directory, type DirectoryOptions, provide } from './directory.ts';
export { curatorLayout, dubboLayout, type Endpoint, type Layout } from './layout.ts';
