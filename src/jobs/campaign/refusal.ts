/** Explains the error replies of Redis. */
import { HarnessError } from '../../harness/support/harness-error.ts';

const remedies: readonly (readonly [RegExp, string])[] = [
  [/\bOOM\b/, 'Raise maxmemory of Redis, or free some of its memory.'],
  [/NOPERM|ACL failure|can't (run|access)/, 'Allow the user this command and the keys umpire:*.'],
  [/READONLY/, 'Name the primary with --redis, and not a replica.'],
  [/\b(MOVED|CROSSSLOT|CLUSTERDOWN)\b/, 'Use a Redis that is not in cluster mode.'],
  [/WRONGTYPE/, 'Use a database in which no other program has keys umpire:*.'],
];

/** Undefined if the error is not a reply of Redis. `shown`: its address. */
export function refusalOf(error: unknown, shown: string): HarnessError | undefined {
  if (!(error instanceof Error) || error.name !== 'ReplyError') return undefined;
  // The reply to an aborted transaction does not name the cause.
  const { message } = (error as { previousErrors?: readonly Error[] }).previousErrors?.[0] ?? error;
  const remedy = remedies.find(([reply]) => reply.test(message))?.[1] ?? 'Correct this in Redis.';
  return new HarnessError(
    'redis-refused',
    `Redis at ${shown} refuses a command.`,
    `${remedy} Saved results are safe: campaign --id ID continues from them.`,
    message,
  );
}
