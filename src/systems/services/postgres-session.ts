/**
 * The harness's own connection to a PostgreSQL server.
 * It shares its parser with the fault proxy, so `pg-protocol` would add a second one.
 */
import { connect, type Socket } from 'node:net';
import { QueryError, type QueryResult, type Row } from '../../harness/interfaces/invariant.ts';
import { type Parser, StreamParser } from '../../harness/messages/wire-tap/stream-parser.ts';
import type { Login } from './description.ts';
import { passwordAnswers } from './postgres-password.ts';
import { columnsOf, errorField, OWN_NAME, readBody, textRowOf } from './postgres-protocol.ts';

const ANSWER_MS = 60_000;
/** A row begins with the number of its columns and the size of the first. */
const VALUE_OFFSET = 6;

/** No commit of the harness waits for its flush, because a checkpoint follows the schema. */
const OWN_SETTINGS = { application_name: OWN_NAME, synchronous_commit: 'off' };

/** The end of a query that lists the sessions of all clients but the harness. */
export const OTHERS = `pg_stat_activity WHERE backend_type = 'client backend' AND application_name <> '${OWN_NAME}'`;

/** The classes of SQLSTATE that a fault can cause: of connections, rollbacks, resources, locks, operators and the system. */
const FAULT_CLASSES = ['08', '40', '53', '55', '57', '58'];

/** `readBody` keeps only the head of a long message, but a row of a query needs all its columns. */
function* readWhole(): ReturnType<typeof readBody> {
  const sizeBytes = Buffer.from(yield { take: 4 }).readUInt32BE() - 4;
  return Buffer.from(yield { take: sizeBytes });
}

export const textOf = (error: Buffer): string =>
  `ERROR ${errorField(error, 'C')}: ${errorField(error, 'M')}`;

function framed(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}size${body}`);
  bytes.writeUInt32BE(bytes.length - type.length, type.length);
  return bytes;
}

/** Its calls resolve with the body of an ErrorResponse, if there was one. */
export class Session {
  readonly #socket: Socket;
  readonly #user: string;
  readonly #password: string;
  #answerTo: ReturnType<typeof passwordAnswers> | undefined;
  #answered: (error: Buffer | undefined) => void = () => {};
  readonly #closed: Promise<never>;
  #error: Buffer | undefined;
  /** Present while `select` waits. It has the result of each statement. */
  #results: { readonly columns: Row; readonly rows: Row[] }[] | undefined;
  isInTransaction = false;
  /** Of the last statement. */
  rowCount = 0;
  /** Of the last row, if it had one column. */
  value = '';

  constructor({ host, port, password = '', user = 'postgres' }: Login) {
    this.#user = user;
    this.#password = password;
    const parser = new StreamParser(this.#replies());
    const socket = connect({ host, port, noDelay: true });
    this.#socket = socket.on('data', (chunk: Buffer) => parser.push(chunk));
    socket.on('timeout', () => socket.destroy(new Error(`no response within ${ANSWER_MS} ms`)));
    this.#closed = new Promise((_, failed) => {
      const why = (): string | undefined => this.#error && errorField(this.#error, 'M');
      socket.on('error', failed);
      socket.on('close', () => failed(new Error(why() ?? 'the server closed the connection')));
    });
  }

  *#replies(): Parser {
    for (;;) {
      const type = String.fromCharCode(...(yield { take: 1 }));
      const body = yield* type === 'D' && this.#results !== undefined ? readWhole() : readBody();
      if (type === 'R') this.#authenticate(body);
      if (type === 'E') this.#error ??= body;
      if (type === 'D') this.value = body.toString('utf8', VALUE_OFFSET);
      if (type === 'T') this.#results?.push({ columns: columnsOf(body), rows: [] });
      if (type === 'D') this.#results?.at(-1)?.rows.push(textRowOf(body));
      if (type === 'C') this.rowCount = Number(/\d*(?=\0)/.exec(body.toString())?.[0]);
      if (type !== 'Z') continue;
      this.#socket.setTimeout(0);
      this.isInTransaction = body.toString() !== 'I';
      this.#answered(this.#error);
    }
  }

  #authenticate(request: Buffer): void {
    const answer = this.#answerTo?.(request);
    if (answer instanceof Error) this.#socket.destroy(answer);
    else if (answer !== undefined) this.#socket.write(framed('p', answer));
  }

  #ask(...messages: Buffer[]): Promise<Buffer | undefined> {
    this.#error = undefined;
    this.#socket.setTimeout(ANSWER_MS).write(Buffer.concat(messages));
    const answer = new Promise<Buffer | undefined>((answered) => {
      this.#answered = answered;
    });
    return Promise.race([answer, this.#closed]);
  }

  async open(database: string, user = this.#user, settings: object = OWN_SETTINGS): Promise<void> {
    this.#answerTo = passwordAnswers(user, this.#password);
    const parameters = { user, database, ...settings };
    const pairs = Object.entries(parameters).flat().join('\0');
    await this.#ask(framed('', `\0\x03\0\0${pairs}\0\0`));
  }

  /** The server ignores the rows unless it waits for some. */
  query(sql: string, rows = ''): Promise<Buffer | undefined> {
    return this.#ask(framed('Q', `${sql}\0`), framed('d', rows), framed('c', ''));
  }

  /** Rejects unless the text has exactly one statement that returns rows. */
  async select(sql: string): Promise<QueryResult> {
    const results: { readonly columns: Row; readonly rows: Row[] }[] = [];
    this.#results = results;
    const error = await this.query(sql);
    this.#results = undefined;
    if (error !== undefined) {
      const isOfFault = FAULT_CLASSES.includes(errorField(error, 'C')?.slice(0, 2) ?? '');
      throw isOfFault ? new Error(textOf(error)) : new QueryError(textOf(error));
    }
    const [result, other] = results;
    if (result === undefined || other !== undefined) throw new Error('it must be one SELECT');
    return result;
  }

  get isClosed(): boolean {
    return this.#socket.destroyed;
  }

  close(): void {
    this.#socket.end(framed('X', ''));
  }
}

export async function inSession<T>(
  at: Login,
  database: string,
  use: (session: Session) => Promise<T>,
): Promise<T> {
  const session = new Session(at);
  try {
    await session.open(database);
    return await use(session);
  } finally {
    session.close();
  }
}

/** Runs the statements in one session, and rejects at the first error. Resolves with the result of the last. */
export function runStatements(
  at: Login,
  database: string,
  ...statements: readonly string[]
): Promise<Pick<Session, 'rowCount' | 'value'>> {
  return inSession(at, database, async (session) => {
    for (const statement of statements) {
      const error = await session.query(statement);
      if (error !== undefined) throw new Error(textOf(error));
    }
    return session;
  });
}
