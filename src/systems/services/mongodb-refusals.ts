/** The commands that make a living MongoDB server answer with errors. None needs the test commands, which a stock server lacks. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { ClientSession, Document, MongoClient } from 'mongodb';
import { counted } from '../../base/counted.ts';
import type { CommandsAt, ErrorCommands, Errors, Login } from './description.ts';
import {
  codeNameOf,
  type Lease,
  lease,
  OWN_NAME,
  runCommand,
  userCollections,
  userDatabases,
  withClient,
} from './mongodb-client.ts';
import { pause, roleOf } from './mongodb-replica-set.ts';

/** An operation is over too soon to meet it. So writes are blocked for this long, and wait. */
const BLOCK_MS = 200;
const CONFLICT_MS = 400;
/** The fault `conflict` changes so many of the newest documents of a collection. */
const NEWEST = 200;
const HOUR_SECONDS = 3600;
const NOT_OF_SERVER = { $not: /^(local|config)\./ };

/** The running operations of the nodes, without those that wait for new data or monitor the server. */
async function operationsOf(client: MongoClient): Promise<Document[]> {
  const ofNodes = {
    op: { $in: ['insert', 'update', 'remove', 'command'] },
    ns: NOT_OF_SERVER,
    'command.lsid': { $exists: true },
    client: { $exists: true },
    appName: { $ne: OWN_NAME },
  };
  return await client
    .db('admin')
    .aggregate([{ $currentOp: { allUsers: true } }, { $match: ofNodes }])
    .toArray();
}

const interrupting =
  (interrupt: (client: MongoClient, waiting: Document[]) => Promise<string>): CommandsAt =>
  (at) => ({
    start: () =>
      withClient(at, async (client) => {
        await client.db('admin').command({ fsync: 1, lock: true });
        try {
          await pause(BLOCK_MS);
          const waiting = await operationsOf(client);
          return waiting.length === 0 ? undefined : await interrupt(client, waiting);
        } finally {
          await client.db('admin').command({ fsyncUnlock: 1 });
        }
      }),
  });

const cancel = interrupting(async (client, waiting) => {
  for (const { opid } of waiting) await client.db('admin').command({ killOp: 1, op: opid });
  return `has killed ${counted(waiting.length, 'operation')}`;
});

/** It aborts the open transactions, and closes the change streams. */
const terminate: CommandsAt = (at) => ({
  start: () =>
    withClient(at, async (client) => {
      const admin = client.db('admin');
      const ofNodes = {
        $or: [{ 'transaction.parameters.autocommit': false }, { 'cursor.tailable': true }],
        ns: NOT_OF_SERVER,
        lsid: { $exists: true },
        appName: { $ne: OWN_NAME },
      };
      const stages = [{ $currentOp: { allUsers: true, idleCursors: true } }, { $match: ofNodes }];
      const open = await admin.aggregate(stages).toArray();
      if (open.length === 0) return undefined;
      await admin.command({ killAllSessionsByPattern: open.map(({ lsid }) => ({ lsid })) });
      return `has killed ${counted(open.length, 'session')} with a transaction or a change stream`;
    }),
});

async function countConflicts(client: MongoClient): Promise<number> {
  const { metrics } = await client.db('admin').command({ serverStatus: 1 });
  return Number(metrics.operation.writeConflicts);
}

/** Returns false if the transaction has lost against a node, and so has ended. */
async function changeNewest(client: MongoClient, session: ClientSession): Promise<boolean> {
  const collections = [];
  for (const db of await userDatabases(client)) {
    const plain = (await userCollections(db)).filter(
      (one) => one.type === 'collection' && !one.options?.capped,
    );
    collections.push(...plain.map(({ name }) => db.collection(name)));
  }
  try {
    for (const collection of collections) {
      const newest = collection.find({}, { projection: { _id: 1 } }).sort({ $natural: -1 });
      const ids = (await newest.limit(NEWEST).toArray()).map(({ _id }) => _id);
      const options = { session, bypassDocumentValidation: true };
      await collection.updateMany({ _id: { $in: ids } }, { $set: { [OWN_NAME]: true } }, options);
    }
    return true;
  } catch (error) {
    if (!/^(WriteConflict|LockTimeout)$/.test(`${codeNameOf(error)}`)) throw error;
    return false;
  }
}

/** Nobody sees the changes of this transaction. Another transaction that writes one of its documents fails, and a plain write waits. */
const conflict: CommandsAt = (at) => ({
  start: () =>
    withClient(at, async (client) => {
      const session = client.startSession();
      session.startTransaction();
      try {
        if (!(await changeNewest(client, session))) return undefined;
        const before = await countConflicts(client);
        await pause(CONFLICT_MS);
        const count = (await countConflicts(client)) - before;
        return count === 0 ? undefined : `had ${counted(count, 'write conflict')}`;
      } finally {
        // This aborts the transaction.
        await session.endSession();
      }
    }),
});

/** A lone member stays a secondary until it may be elected again. */
const readOnly: CommandsAt = (at) => ({
  async start() {
    await runCommand(at, { replSetStepDown: HOUR_SECONDS, force: true });
    return undefined;
  },
  async heal() {
    if ((await roleOf(at)) !== 'leader') await runCommand(at, { replSetFreeze: 0 });
  },
  trial: async () => ((await roleOf(at)) === 'leader' ? undefined : 'it is a secondary'),
});

/** The primary hands over to a secondary that is up to date, as during maintenance. */
const stepDown: CommandsAt = (at) => ({
  async start() {
    await runCommand(at, { replSetStepDown: 3, secondaryCatchUpPeriodSecs: 2 });
    return 'has stepped down';
  },
});

/** The server closes each connection above its limit. It has no command to close those that are open. */
function takingAllConnections(at: Login): ErrorCommands {
  const held: Socket[] = [];
  /** It keeps the connection that asks the server. */
  let own: Lease | undefined;
  const available = async ({ client }: Lease): Promise<number> =>
    (await client.db('admin').command({ serverStatus: 1 })).connections.available;
  async function takeAll(leased: Lease): Promise<void> {
    for (let left = await available(leased); left > 0; left--) {
      const socket = connect(at.port, at.host);
      held.push(socket);
      await once(socket, 'connect');
      // The server may close it, or a later fault.
      socket.on('error', () => {}).resume();
    }
  }
  return {
    async start() {
      own = await lease(at);
      await takeAll(own);
      await pause(BLOCK_MS);
      return undefined;
    },
    async heal() {
      for (const socket of held.splice(0)) socket.destroy();
    },
    async trial() {
      if (own === undefined) return undefined;
      if (held.length > 0) await takeAll(own);
      if ((await available(own)) <= 0) return 'it has no connection left';
      if (held.length > 0) return undefined;
      own.release();
      own = undefined;
      return undefined;
    },
  };
}

interface Deployment {
  /** It is 0 for a server that belongs to no replica set, and so has no transactions. */
  readonly members: number;
  /** A stock server accepts more connections than a test could open. */
  readonly limitsConnections: boolean;
}

export function mongodbRefusals({ members, limitsConnections }: Deployment): Errors {
  return {
    cancel,
    terminate,
    ...(members > 0 && { conflict }),
    ...(members === 1 && { 'read-only': readOnly }),
    ...(members > 1 && { 'step-down': stepDown }),
    ...(limitsConnections && { full: takingAllConnections }),
  };
}
