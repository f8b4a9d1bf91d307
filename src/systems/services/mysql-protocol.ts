/** As much of MySQL's protocol as is needed to name statements and rows, and to recognize a commit. */
import type { Parser, Want } from '../../harness/messages/wire-tap/stream-parser.ts';
import { mayStoreData } from '../../harness/support/service-files.ts';
import { MOST_REQUESTS, type Protocol, type ProtocolListener } from './description.ts';
import { type Agreement, agreementOf } from './mysql-handshake.ts';
import { placeholdersIn } from './mysql-meaning.ts';
import { decompressing, Fields, type Packet, readPacket } from './mysql-packets.ts';
import { type Parameters, readValues } from './mysql-parameters.ts';
import {
  errorOf,
  MARK,
  type Outcome,
  type ResultForm,
  readColumns,
  readReply,
  readResult,
  readRows,
  STATUS,
} from './mysql-replies.ts';
import { SessionState, type Statement } from './mysql-transactions.ts';

/** The trace shows so many rows of a result. */
const ROWS_MAX = 10;
const COMMAND = {
  quit: 0x01,
  query: 0x03,
  listColumns: 0x04,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
  fetch: 0x1c,
  reset: 0x1f,
  executeMany: 0xfa,
};
/** A replica asks for the log of changes, which has no end. */
const ENDLESS_COMMANDS = [0x12, 0x1e];
/** With this id, a client of MariaDB executes the statement that it has just asked to prepare. */
const LAST_PREPARED = 0xff_ff_ff_ff;
/** A flag of `execute`. */
const HAS_COUNT = 8;

interface Prepared extends Parameters, Statement {
  parameterCount: number;
  columnTypes: readonly number[];
}

interface Request {
  readonly command: number;
  /** Present if the request is a message of the trace. */
  readonly statement?: Statement;
  readonly prepared?: Prepared | undefined;
}

class ConnectionReader {
  readonly #listener: ProtocolListener;
  readonly #state: SessionState;
  readonly #rowsMax = mayStoreData() ? ROWS_MAX : 0;
  readonly #prepared = new Map<number, Prepared>();
  readonly #unanswered: Request[] = [];
  #greeting: Buffer = Buffer.alloc(0);
  #agreement = agreementOf(this.#greeting, this.#greeting);
  #isLoggedIn = false;
  #isSendingFile = false;
  #isReplica = false;

  constructor(listener: ProtocolListener) {
    this.#listener = listener;
    this.#state = new SessionState(listener);
  }

  *requests(): Parser {
    this.#agreement = agreementOf(...(yield* this.#readLogin()));
    if (this.#agreement.isEncrypted) return;
    for (;;) {
      const header = yield { take: 4 };
      if (!this.#isLoggedIn) yield* readPacket(header);
      else if (this.#agreement.isCompressed) return yield* decompressing(this.#commands(), header);
      else return yield* this.#commands(header);
    }
  }

  *#readLogin(): Generator<Want, [greeting: Buffer, login: Buffer], Uint8Array> {
    const { head } = yield* readPacket();
    return [this.#greeting, head];
  }

  *#commands(firstHeader?: Uint8Array): Parser {
    for (let header = firstHeader; this.#unanswered.length < MOST_REQUESTS; header = undefined) {
      const packet = yield* readPacket(header);
      if (this.#isSendingFile) this.#isSendingFile = packet.sizeBytes > 0;
      // The other packets continue a change of the user.
      else if (packet.sequence === 0 && !this.#isReplica) this.#take(packet);
    }
  }

  #take({ head, sizeBytes }: Packet): void {
    const fields = new Fields(head);
    const command = fields.integer(1);
    const statementOf = (): Statement => ({
      text: fields.rest().toString(),
      isWhole: head.length === sizeBytes,
    });
    switch (command) {
      case COMMAND.quit:
        return;
      case COMMAND.query:
        if (this.#agreement.hasAttributes) skipAttributes(fields);
        return this.#send({ command, statement: statementOf() });
      case COMMAND.prepare:
        return this.#prepare(statementOf());
      case COMMAND.execute:
      case COMMAND.executeMany:
        return this.#execute(command, fields);
      case COMMAND.fetch:
        return this.#send({ command, prepared: this.#prepared.get(fields.integer(4)) });
      case COMMAND.sendLongData:
        return void this.#prepared.get(fields.integer(4))?.long.add(fields.integer(2));
      case COMMAND.closeStatement:
        return void this.#prepared.delete(fields.integer(4));
      default:
        this.#isReplica = ENDLESS_COMMANDS.includes(command);
        return this.#send({ command });
    }
  }

  #prepare(statement: Statement): void {
    const parameterCount = placeholdersIn(statement.text);
    const prepared = {
      ...statement,
      parameterCount,
      types: [],
      long: new Set([]),
      columnTypes: [],
    };
    // A statement that is forgotten counts as a write.
    if (this.#prepared.size >= MOST_REQUESTS) this.#prepared.clear();
    this.#prepared.set(LAST_PREPARED, prepared);
    this.#send({ command: COMMAND.prepare, prepared });
  }

  #execute(command: number, fields: Fields): void {
    const prepared = this.#prepared.get(fields.integer(4));
    const statement = prepared ?? { text: 'EXECUTE', isWhole: false };
    let values: string[] = [];
    if (prepared !== undefined && command === COMMAND.execute) {
      const { hasAttributes } = this.#agreement;
      const { parameterCount } = prepared;
      const flags = fields.integer(5) % 256;
      const hasCount = hasAttributes && (parameterCount > 0 || (flags & HAS_COUNT) !== 0);
      const count = hasCount ? fields.length() : parameterCount;
      values = readValues(fields, count, prepared, hasAttributes).slice(0, parameterCount);
    }
    this.#send({ command, statement, prepared }, values);
  }

  #send(request: Request, values: readonly string[] = []): void {
    this.#unanswered.push(request);
    const text = request.statement?.text.replace(/\s+/g, ' ').trim();
    if (text === undefined) return;
    // The harness's own session runs the schema, which may have the rows of a dump.
    const isHidden = this.#rowsMax === 0 && this.#agreement.isOfHarness;
    const named = Object.fromEntries(values.map((value, index) => [`$${index + 1}`, value]));
    this.#listener.message(isHidden ? text.split(' ', 1).join() : text, named);
  }

  *replies(): Parser {
    let { head } = yield* readPacket();
    this.#greeting = head;
    while (head[0] !== MARK.ok) {
      if (head[0] === MARK.error) this.#listener.message(errorOf(head).text);
      const header = yield { take: 4 };
      if (this.#agreement.isEncrypted) return;
      ({ head } = yield* readPacket(header));
    }
    this.#isLoggedIn = true;
    yield* this.#agreement.isCompressed ? decompressing(this.#answers()) : this.#answers();
  }

  *#answers(): Parser {
    while (this.#unanswered.length < MOST_REQUESTS) {
      const first = yield* readReply();
      const request = this.#unanswered.shift();
      if (request?.statement !== undefined) yield* this.#readResults(first, request);
      else if (first.head[0] === MARK.error) this.#noteError(first, request);
      else if (request !== undefined) yield* this.#readOther(first, request);
      if (this.#unanswered.length === 0) this.#listener.settled();
    }
  }

  /** A request that is no message of the trace has failed, or the server ends the session. */
  #noteError({ head }: Packet, request: Request | undefined): void {
    // The error would count as the reply to the next statement.
    if (this.#unanswered.length > 0) return;
    const statement = request?.prepared?.text;
    this.#listener.message(errorOf(head).text, statement === undefined ? {} : { statement });
  }

  #formOf({ prepared }: Request): ResultForm {
    return { agreement: this.#agreement, binary: prepared, rowsMax: this.#rowsMax };
  }

  /** Several statements in one request, or a procedure, have several results. */
  *#readResults(first: Packet, request: Request): Parser {
    const outcomes: Outcome[] = [];
    for (let packet = first; ; packet = yield* readReply()) {
      if (packet.head[0] === MARK.file) {
        this.#isSendingFile = true;
        continue;
      }
      const outcome = yield* readResult(packet, this.#formOf(request));
      outcomes.push(outcome);
      if (((outcome.status ?? 0) & STATUS.moreResults) !== 0) continue;
      this.#listener.message(outcome.text, outcome.fields);
      return this.#state.answered(request.statement as Statement, outcomes);
    }
  }

  *#readOther(first: Packet, request: Request): Parser {
    const { command, prepared } = request;
    if (command === COMMAND.fetch || command === COMMAND.listColumns)
      yield* readRows(first, { ...this.#formOf(request), rowsMax: 0 });
    if (command === COMMAND.prepare) yield* this.#readPrepared(first, prepared as Prepared);
    if (command === COMMAND.changeUser) {
      let { head } = first;
      while (head[0] !== MARK.ok && head[0] !== MARK.error) ({ head } = yield* readPacket());
    }
    if (command === COMMAND.changeUser || command === COMMAND.reset) this.#state.reset();
    if (ENDLESS_COMMANDS.includes(command)) yield { skip: Number.MAX_SAFE_INTEGER };
  }

  *#readPrepared({ head }: Packet, prepared: Prepared): Parser {
    const fields = new Fields(head, 1);
    this.#prepared.set(fields.integer(4), prepared);
    const columnCount = fields.integer(2);
    prepared.parameterCount = fields.integer(2);
    fields.bytes(3);
    if (!fields.isAtEnd && fields.integer(1) === 0) return;
    yield* readDescriptions(prepared.parameterCount, this.#agreement);
    prepared.columnTypes = yield* readDescriptions(columnCount, this.#agreement);
  }
}

function* readDescriptions(
  count: number,
  { hasNoEof }: Agreement,
): Generator<Want, number[], Uint8Array> {
  const types = yield* readColumns(count);
  if (count > 0 && !hasNoEof) yield* readPacket();
  return types;
}

function skipAttributes(fields: Fields): void {
  const count = fields.length();
  // The number of lists, which is always 1.
  fields.length();
  readValues(fields, count, { types: [], long: new Set() }, true);
}

export const mysqlProtocol: Protocol = (listener) => {
  const reader = new ConnectionReader(listener);
  return [reader.requests(), reader.replies()];
};
