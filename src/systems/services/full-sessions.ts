/** The fault that takes all connection slots of a database. */
import { messageOf } from '../../base/thrown.ts';
import type { ErrorCommands } from './description.ts';

const SESSIONS_MAX = 1000;
/** A client may take the place of its ended session before the fault does. */
const FILL_ROUNDS = 3;

interface Sessions<Session> {
  /** Matches the error of a server that has no place left. */
  readonly tooMany: RegExp;
  readonly open: () => Promise<Session>;
  /** Ends the sessions of the nodes, and resolves with their number when their places are free. */
  readonly endOthers: (session: Session) => Promise<number>;
}

/** A pool that has its connections would notice nothing, so the sessions of the nodes are ended. */
export function takingAllSessions<Session extends { close(): void }>({
  tooMany,
  open,
  endOthers,
}: Sessions<Session>): ErrorCommands {
  const held: Session[] = [];
  let isHealed = false;
  /** Resolves with the server's error, if it has no place left. */
  const takeOne = async (): Promise<string | undefined> => {
    let session: Session;
    try {
      session = await open();
    } catch (error) {
      if (tooMany.test(messageOf(error))) return messageOf(error);
      throw error;
    }
    if (isHealed) session.close();
    else held.push(session);
    return undefined;
  };
  const takeAll = async (): Promise<string | undefined> => {
    while (held.length < SESSIONS_MAX) {
      const error = await takeOne();
      if (error !== undefined || isHealed) return error;
    }
    throw new Error(`it accepts more than ${SESSIONS_MAX} sessions`);
  };
  return {
    async start() {
      for (let round = 0; round < FILL_ROUNDS; round++) {
        await takeAll();
        if (held[0] === undefined || (await endOthers(held[0])) === 0) break;
      }
      return undefined;
    },
    async heal() {
      isHealed = true;
      for (const session of held.splice(0)) session.close();
    },
    trial: takeAll,
  };
}
