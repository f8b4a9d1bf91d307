/**
 * An operation may call a module or a client program several times. If a later call is refused, the earlier ones may still have
 * taken effect, so the operation must not be recorded as one that did not happen.
 */
import type { ClassifyError } from '../interfaces/client-driver.ts';
import type { CommandClient } from './command-client.ts';

/** Its `cause` is the refusal of the last call. */
export class PartlyDoneError extends Error {
  override readonly name = 'PartlyDoneError';
}

interface Calls {
  /** The number of calls that have changed something, or may have. */
  writes: number;
  /** The errors of the calls that certainly did not happen. */
  readonly refusals: Set<unknown>;
}

interface Rules {
  readonly errorOf: ClassifyError;
  isRead(f: string): boolean;
}

const watched = new WeakMap<CommandClient, Calls>();

/** The client keeps its identity, because a test may store its own state in it. */
function callsOf(client: CommandClient, { errorOf, isRead }: Rules): Calls {
  const known = watched.get(client);
  if (known !== undefined) return known;
  const calls: Calls = { writes: 0, refusals: new Set() };
  const invoke = client.invoke.bind(client);
  client.invoke = async (call) => {
    const writes = isRead(call.f) ? 0 : 1;
    calls.writes += writes;
    try {
      return await invoke(call);
    } catch (error) {
      if (errorOf(error)?.isDefinite === true) {
        calls.writes -= writes;
        calls.refusals.add(error);
      }
      throw error;
    }
  };
  watched.set(client, calls);
  return calls;
}

/** Rejects with a PartlyDoneError if the operation passes on the refusal of one call, and another of its calls may have written. */
export async function watchCalls(
  client: CommandClient,
  rules: Rules,
  operation: () => unknown,
): Promise<unknown> {
  const calls = callsOf(client, rules);
  const writesBefore = calls.writes;
  try {
    return await operation();
  } catch (error) {
    if (!calls.refusals.delete(error) || calls.writes <= writesBefore) throw error;
    throw new PartlyDoneError('an earlier call may have taken effect', { cause: error });
  }
}
