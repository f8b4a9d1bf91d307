/** Umpire's own connections to one MongoDB server, through the official driver. */
import type * as Driver from 'mongodb';
import { fileOfLibrary } from '../../build/separate-libraries.ts';
import { outside } from '../../harness/world/programs/guest.ts';
import { ownLibrary, sharedLibrary } from '../../harness/world/programs/own-library.ts';
import type { Login } from './description.ts';

/** The `appName` of Umpire's own connections. */
export const OWN_NAME = 'umpire';
/** The driver has no way to leave a client open without keeping the process alive. */
const IDLE_MS = 1500;

let file: string | undefined;
let shared: typeof Driver | undefined;
const driverFile = (): string => (file ??= outside(() => fileOfLibrary('mongodb')));

export const driver = (): typeof Driver => ownLibrary(driverFile()) as typeof Driver;

/** For code that reads the traffic of others. */
export function sharedBson(): typeof Driver.BSON {
  shared ??= sharedLibrary(driverFile()) as typeof Driver;
  return shared.BSON;
}

export interface Lease {
  readonly client: Driver.MongoClient;
  release(): void;
}

interface OpenClient {
  readonly connected: Promise<Driver.MongoClient>;
  users: number;
  timer?: NodeJS.Timeout;
}

/** By address, for each instance of the driver. */
const openClients = new WeakMap<object, Map<string, OpenClient>>();

/** Without a user, the password is the key of the replica set. With it, Umpire can log in before the first user exists. */
const loginOptionsOf = ({ user, password }: Login): Driver.MongoClientOptions =>
  password === undefined
    ? {}
    : { auth: { username: user ?? '__system', password }, authSource: user ? 'admin' : 'local' };

/** `onFailure` is called if the server goes away. The driver would wait for its return instead. */
async function connect(at: Login, onFailure: () => void): Promise<Driver.MongoClient> {
  const client = new (driver().MongoClient)(`mongodb://${at.host}:${at.port}`, {
    ...loginOptionsOf(at),
    appName: OWN_NAME,
    directConnection: true,
    retryReads: false,
    retryWrites: false,
  });
  const failure = Promise.withResolvers<never>();
  client.once('serverHeartbeatFailed', (event) => {
    onFailure();
    failure.reject(event.failure);
    void close(client);
  });
  try {
    return await Promise.race([client.connect(), failure.promise]);
  } catch (error) {
    onFailure();
    void close(client);
    throw error;
  }
}

/** Nobody waits for the end of a client, whose server may be down. */
const close = (client: Driver.MongoClient): Promise<void> => client.close().catch(() => {});

/** Calls that follow each other share one client. */
export async function lease(at: Login): Promise<Lease> {
  const clients = openClients.getOrInsert(driver(), new Map());
  const key = `${at.host}:${at.port} ${at.password}`;
  const forget = (): void => {
    if (clients.get(key) === open) clients.delete(key);
  };
  const open: OpenClient = clients.getOrInsertComputed(key, () => ({
    connected: connect(at, forget),
    users: 0,
  }));
  open.users++;
  clearTimeout(open.timer);
  const client = await open.connected;
  function release(): void {
    if (--open.users > 0) return;
    open.timer = setTimeout(() => {
      forget();
      void close(client);
    }, IDLE_MS);
  }
  return { client, release };
}

export async function withClient<T>(
  at: Login,
  use: (client: Driver.MongoClient) => T | Promise<T>,
): Promise<T> {
  const { client, release } = await lease(at);
  try {
    return await use(client);
  } finally {
    release();
  }
}

export const runCommand = (at: Login, command: Driver.Document): Promise<Driver.Document> =>
  withClient(at, (client) => client.db('admin').command(command));

export const isSystemDatabase = (name: string): boolean => /^(admin|config|local)$/.test(name);

export async function userDatabases(client: Driver.MongoClient): Promise<Driver.Db[]> {
  const { databases } = await client.db().admin().listDatabases({ nameOnly: true });
  const names = databases.map(({ name }) => name).sort();
  return names.filter((name) => !isSystemDatabase(name)).map((name) => client.db(name));
}

/** The collections and views of a database, without the server's own. */
export async function userCollections(db: Driver.Db): Promise<Driver.CollectionInfo[]> {
  const all = await db.listCollections({}, { nameOnly: false }).toArray();
  const own = all.filter(({ name }) => !name.startsWith('system.'));
  return own.sort((one, other) => (one.name < other.name ? -1 : 1));
}

/** The name of the server's error, such as `WriteConflict`. Undefined for any other error. */
export const codeNameOf = (error: unknown): string | undefined =>
  error instanceof driver().MongoServerError ? error.codeName : undefined;
