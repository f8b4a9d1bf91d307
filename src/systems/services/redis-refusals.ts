/** The commands that make a living Redis server answer with errors. */
import { counted } from '../../base/counted.ts';
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import { askText } from '../../harness/world/real/probes.ts';
import type { Errors, Login } from './description.ts';

/** The step of the fault ends earlier, so a slow answer never counts as a refusal of the command. */
const SILENCE_MS = 60_000;
/** The server treats it as a write, although it changes nothing. */
const TRIAL = 'SETRANGE umpire:trial 0 ""';
/** No server can listen at port 0, so the replica keeps its data. */
const DEMOTE = 'REPLICAOF 127.0.0.1 0';
/** A promoted replica has none of the scripts. */
const PROMOTE = ['REPLICAOF NO ONE', 'SCRIPT FLUSH'];
const END_SESSIONS = ['CLIENT KILL TYPE normal', 'CLIENT KILL TYPE pubsub'];

const errorIn = (lines: readonly string[]): string | undefined =>
  lines.find((line) => line.startsWith('-'))?.slice(1);

const sumOf = (lines: readonly string[]): number =>
  lines.reduce((sum, line) => sum + (line.startsWith(':') ? Number(line.slice(1)) : 0), 0);

/** `requirepass` is the user's own setting. It is written as in `redis.conf`, whose quotes a command shares. */
export function authOf(
  { password = '' }: Login,
  requirepass: string | number = password,
): string[] {
  return requirepass === '' ? [] : [`AUTH ${requirepass}`];
}

type Send = (at: HostAndPort, ...commands: readonly string[]) => Promise<string[]>;

/** `ask` and `run` resolve with the lines of all replies. `run` rejects if one of them is an error. */
export function redisCommands(requirepass?: string | number): {
  readonly ask: Send;
  readonly run: Send;
  readonly endSessions: (at: HostAndPort) => Promise<number>;
} {
  const ask = async (at: HostAndPort, ...commands: readonly string[]): Promise<string[]> => {
    const all = [...authOf(at, requirepass), ...commands, 'QUIT', ''];
    const answer = await askText(at.host, at.port, all.join('\r\n'), SILENCE_MS);
    if (!answer.endsWith('+OK\r\n')) throw new Error('it does not respond');
    return answer.split(/\r?\n/);
  };
  const run = async (at: HostAndPort, ...commands: readonly string[]): Promise<string[]> => {
    const lines = await ask(at, ...commands);
    const error = errorIn(lines);
    if (error !== undefined) throw new Error(error);
    return lines;
  };
  return { ask, run, endSessions: async (at) => sumOf(await run(at, ...END_SESSIONS)) };
}

export function redisRefusals(requirepass?: string | number): Errors {
  const { ask, run, endSessions } = redisCommands(requirepass);
  const trialFor = (at: HostAndPort, code: string) => async (): Promise<string | undefined> => {
    const error = errorIn(await ask(at, TRIAL));
    return error?.startsWith(code) === true ? error : undefined;
  };
  return {
    'read-only': (at) => ({
      start: () => run(at, DEMOTE).then(() => undefined),
      heal: () => run(at, ...PROMOTE),
      trial: trialFor(at, 'READONLY'),
    }),
    // Sentinel closes the connections of a server whenever it changes its role, so none stays with a replica.
    failover: (at) => ({
      start: () => run(at, DEMOTE).then(() => undefined),
      async catch() {
        const count = await endSessions(at);
        return count === 0 ? undefined : `is a replica, and has ended ${counted(count, 'session')}`;
      },
      heal: () => run(at, ...PROMOTE, ...END_SESSIONS),
      trial: trialFor(at, 'READONLY'),
    }),
    cancel: (at) => ({
      async start() {
        const orders = (await run(at, 'CLIENT LIST')).flatMap((line) => {
          const id = /^id=(\d+) .* flags=\S*b/.exec(line)?.[1];
          return id === undefined ? [] : `CLIENT UNBLOCK ${id} ERROR`;
        });
        const count = sumOf(await run(at, ...orders));
        return count === 0 ? undefined : `has cancelled ${counted(count, 'blocking command')}`;
      },
    }),
    terminate: (at) => ({
      async start() {
        const count = await endSessions(at);
        return count === 0 ? undefined : `has ended ${counted(count, 'session')}`;
      },
    }),
    full(at) {
      const undo: string[] = [];
      return {
        async start() {
          // The policy comes first, so that no key is evicted.
          for (const [name, value] of [
            ['maxmemory-policy', 'noeviction'],
            ['maxmemory', '1'],
          ] as const) {
            const lines = await run(at, `CONFIG GET ${name}`, `CONFIG SET ${name} ${value}`);
            undo.unshift(`CONFIG SET ${name} ${lines[lines.indexOf(name) + 2]}`);
          }
          return undefined;
        },
        heal: () => run(at, ...undo),
        trial: trialFor(at, 'OOM'),
      };
    },
  };
}
