/** The faults of a link as functions for tests. They check their arguments and send commands to the link's core. */
import { hostPort } from '../../base/host-port.ts';
import type { AskLink, Endpoint, LinkCommand } from '../link/link-core.ts';
import { matchedOps, type ReplyMatch } from '../link/request-match.ts';

/** A reply that a link did not pass on. */
export interface LostReply {
  readonly op: string;
  /** The path in the request; empty if it has none. */
  readonly path: string;
  /** The error code in the header of the reply; 0 if there is none. */
  readonly err: number;
}

/** The network between one client and the servers, with faults on demand. */
export interface Link extends AsyncDisposable {
  /** Give it to one client, in any language. It has one address for each server. */
  readonly connectString: string;
  /** Nothing passes any more, and neither side is notified. Waiting bytes arrive after `heal`. */
  cut(): Promise<void>;
  /** Ends a cut and a delay. */
  heal(): Promise<void>;
  /** Everything takes so many milliseconds longer, in each direction. */
  delay(ms: number): Promise<void>;
  /** Ends the client's sessions on the servers, at once. Behind a cut the client learns of it only after `heal`. */
  expireSession(): Promise<void>;
  /**
   * The server carries out the next matching request, and the connection breaks in the place of its reply. Resolves when that
   * has happened, so let the client send the request before you await it.
   */
  loseReply(match?: ReplyMatch): Promise<LostReply>;
  /** Closes its ports and connections. Closing the server or the ensemble does that too. */
  close(): Promise<void>;
}

/** A link's core that runs, on real sockets or in a simulation. */
export interface RunningLink {
  readonly addresses: readonly Endpoint[];
  readonly ask: AskLink;
  close(): void;
}

export function connectStringOf(addresses: readonly Endpoint[]): string {
  return addresses.map(({ host, port }) => hostPort(host, port)).join(',');
}

export function linkOver(running: RunningLink, isEncrypted = false): Link {
  const ask = (command: LinkCommand): Promise<Readonly<Record<string, string>>> =>
    new Promise((resolve, reject) => {
      running.ask(command, (answer) =>
        answer.ok ? resolve(answer.values) : reject(new Error(answer.reason)),
      );
    });
  const order = async (command: LinkCommand): Promise<void> => {
    await ask(command);
  };
  const requirePlainText = (name: string): void => {
    if (!isEncrypted) return;
    throw new Error(`${name} has to read the connection, which TLS prevents: test it without tls`);
  };
  const close = async (): Promise<void> => running.close();
  return {
    connectString: connectStringOf(running.addresses),
    cut: () => order({ do: 'cut' }),
    heal: () => order({ do: 'heal' }),
    delay(ms) {
      checkMilliseconds('ms', ms);
      return order({ do: 'delay', ms });
    },
    async expireSession() {
      requirePlainText('expireSession');
      if ((await ask({ do: 'expire' })).sessions !== '') return;
      throw new Error('the link has no session: wait until a client is connected through it');
    },
    loseReply(match = {}) {
      requirePlainText('loseReply');
      checkMatch(match);
      const lost = ask({ do: 'lose-reply', ...match }).then(({ op = '', path = '', err }) => ({
        op,
        path,
        err: Number(err),
      }));
      // A test awaits it only after the request, or fails before. An unhandled rejection would hide that failure.
      lost.catch(() => {});
      return lost;
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}

function checkMilliseconds(name: string, ms: number): void {
  if (Number.isSafeInteger(ms) && ms >= 0) return;
  throw new RangeError(`${name} must be a whole number from 0 on, not ${JSON.stringify(ms)}`);
}

function checkMatch(match: ReplyMatch): void {
  const { op, path, withinMs, ...others } = match;
  if (typeof match !== 'object' || Object.keys(others).length > 0) {
    throw new RangeError(`expected { op, path, withinMs }, not ${JSON.stringify(match)}`);
  }
  if (op !== undefined && !matchedOps.includes(op)) {
    throw new RangeError(`op must be one of ${matchedOps.join(', ')}, not ${JSON.stringify(op)}`);
  }
  if (path !== undefined && (typeof path !== 'string' || !path.startsWith('/'))) {
    throw new RangeError(`path must be a text that begins with /, not ${JSON.stringify(path)}`);
  }
  if (withinMs !== undefined) checkMilliseconds('withinMs', withinMs);
}
