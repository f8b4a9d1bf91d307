/** What the databases of a Compose file share. */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../base/thrown.ts';
import type {
  ComposeDatabase,
  DatabaseContainer,
} from '../../harness/interfaces/compose-database.ts';
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import { serviceFault } from '../../harness/nemesis/service-faults.ts';
import { databaseFaultRows } from './database-faults.ts';
import type { CommandsAt, Errors } from './description.ts';

const START_MS = 60_000;
const POLL_MS = 200;

export function faultsOf(errors: Errors): ComposeDatabase['faults'] {
  const rows = databaseFaultRows({ errors, standbyFor: 'failover', isInContainer: true });
  return (name) => Array.from(rows, ([fault, row]) => serviceFault(name, fault, row));
}

/** A fault does nothing to a server for which `check` rejects. The run then names it as left out, with that reason. */
export function guarded(refusals: Errors, check: (at: HostAndPort) => Promise<void>): Errors {
  const entries = Object.entries(refusals).map(([name, commandsAt]) => {
    const guardedAt: CommandsAt = (at, prng) => {
      const commands = (commandsAt as CommandsAt)(at, prng);
      const { heal, trial } = commands;
      let isFit = false;
      return {
        ...commands,
        async start() {
          if (!isFit) await check(at);
          isFit = true;
          return await commands.start();
        },
        ...(heal && { heal: async () => (isFit ? await heal() : undefined) }),
        ...(trial && { trial: async () => (isFit ? await trial() : undefined) }),
      };
    };
    return [name, guardedAt];
  });
  return Object.fromEntries(entries);
}

/** The value of a variable, or the content of the file that `NAME_FILE` names. */
export async function variableOf(
  container: DatabaseContainer,
  name: string,
): Promise<string | undefined> {
  const { [name]: value, [`${name}_FILE`]: file } = container.environment;
  return (file ? (await container.readFile(file))?.replace(/\n+$/, '') : value) || undefined;
}

/** Nodes may serve before their database does. Until one query has succeeded, an error that matches `notStarted` is waited out. */
export function afterStart<Query, Result>(
  ask: (at: HostAndPort, query: Query) => Promise<Result>,
  notStarted: RegExp,
): (at: HostAndPort, query: Query) => Promise<Result> {
  let deadlineMs: number | undefined;
  return async (at, query) => {
    deadlineMs ??= performance.now() + START_MS;
    for (;;) {
      try {
        const result = await ask(at, query);
        deadlineMs = 0;
        return result;
      } catch (error) {
        if (!notStarted.test(messageOf(error)) || performance.now() > deadlineMs) throw error;
      }
      await sleep(POLL_MS);
    }
  };
}
