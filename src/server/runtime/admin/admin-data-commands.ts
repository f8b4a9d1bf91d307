/**
 * The commands `snapshot` and `restore` of the admin server, which read and replace all data. They need an identity that the ACL
 * of the root names and that no ACL restricts, and some time between two of them. Fields are upstream's, but every refusal has an
 * error status, so that no script saves it as a backup.
 * Upstream: Commands.SnapshotCommand, Commands.RestoreCommand, StreamOutputter.
 */

import { createWriteStream, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { messageOf } from '../../../base/thrown.ts';
import { type Acl, type Id, Permission } from '../../../wire/client.ts';
import { isNamedAdmin, isPermitted, type TreeAcls } from '../../core/access/acl.ts';
import { authScheme, digestId } from '../../core/access/auth.ts';
import type { CommandAnswer } from '../../core/context/seam.ts';
import type { WordTarget } from '../../core/monitoring/four-letter-words.ts';
import type { AdminSettings } from '../config/http-settings.ts';
import type { ServerLog } from '../logging/log.ts';
import { toJson, wordListingPaths } from './admin-commands.ts';

export interface AdminTarget extends WordTarget {
  acls(): TreeAcls | undefined;
}

export type AskServer = (command: string, argument?: string) => Promise<CommandAnswer>;

interface Command {
  readonly name: string;
  readonly method: 'GET' | 'POST';
  readonly run: (request: IncomingMessage, response: ServerResponse) => Promise<void>;
  isEnabled: boolean;
  lastMs: number;
}

/** A server that starts removes files with such names. */
const UPLOAD = 'version-2/snapshot.7fffffffffffffff.tmp';

/** A refused request, with its status of HTTP. */
class Refusal extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Each by itself: one that is missing is not made up for by another (CVE-2025-58457). */
const everyPermission = [
  Permission.read,
  Permission.write,
  Permission.create,
  Permission.delete,
  Permission.admin,
];

export const dataCommandNames = ['restore', 'snapshot'];

export class AdminDataCommands {
  readonly #target: AdminTarget;
  readonly #ask: AskServer;
  readonly #log: ServerLog;
  readonly #settings: AdminSettings;
  readonly #commands: ReadonlyMap<string, Command>;
  /** The owners of the certificates that clients have shown. */
  readonly #subjects = new WeakMap<Socket, string>();
  #isRestoring = false;

  constructor(settings: AdminSettings, target: AdminTarget, ask: AskServer, log: ServerLog) {
    this.#target = target;
    this.#ask = ask;
    this.#log = log;
    this.#settings = settings;
    const snapshot: Command = {
      ...{ name: 'snapshot', method: 'GET', isEnabled: settings.hasSnapshots, lastMs: -Infinity },
      run: (request, response) => this.#snapshot(request, response),
    };
    const restore: Command = {
      ...{ name: 'restore', method: 'POST', isEnabled: settings.hasRestore, lastMs: -Infinity },
      run: (request, response) => this.#restore(request, response),
    };
    this.#commands = new Map([
      ['snapshot', snapshot],
      ['snap', snapshot],
      ['restore', restore],
      ['rest', restore],
    ]);
  }

  identified(socket: Socket, subject: string): void {
    this.#subjects.set(socket, subject);
  }

  /** False if the command is another one, and may be answered. */
  answer(asked: string, request: IncomingMessage, response: ServerResponse): boolean {
    const command = this.#commands.get(asked);
    if (command === undefined) return this.#refusesPaths(asked, request, response);
    void this.#answer(command, request, response);
    return true;
  }

  /** A command that lists paths needs the same identity, unless its four-letter word shows them to every client anyway. */
  #refusesPaths(asked: string, request: IncomingMessage, response: ServerResponse): boolean {
    const word = wordListingPaths(asked);
    const allowed = this.#target.status().config.fourLetterWords;
    if (word === undefined || allowed.has(word) || allowed.has('*')) return false;
    try {
      this.#authorize(request);
      return false;
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      const why = `${error.message}. ${asked} lists paths; with ${word} in 4lw.commands.whitelist it needs no identity`;
      sendJson(response, error.status, { command: asked, error: why });
      return true;
    }
  }

  async #answer(
    command: Command,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const { name } = command;
    const authinfo = this.#identify(request.headers.authorization ?? '', request);
    const caller = { remote: addressOf(request.socket), user: userOf(authinfo?.[0]) };
    try {
      this.#check(command, request);
      this.#log.write(name === 'restore' ? 'warn' : 'info', `the command ${name} begins`, caller);
      await runCounted(command, request, response);
    } catch (error) {
      const status = error instanceof Refusal ? error.status : 500;
      this.#log.write('warn', `the command ${name} failed`, {
        ...caller,
        status,
        why: messageOf(error),
      });
      // The answer may have begun. Then its end is missing.
      if (response.headersSent) response.destroy();
      else sendJson(response, status, { command: name, error: messageOf(error) });
    }
  }

  #check(command: Command, request: IncomingMessage): void {
    const { name, method, isEnabled } = command;
    if (request.method !== method) throw new Refusal(405, `${name} needs the method ${method}`);
    if (!this.#target.status().isServing) {
      throw new Refusal(503, 'This ZooKeeper instance is not currently serving requests');
    }
    this.#authorize(request);
    if (!isEnabled) throw new Refusal(503, `admin.${name}.enabled is false`);
    const now = performance.now();
    const waitMs = command.lastMs + this.#settings.pauseMs - now;
    if (waitMs > 0) {
      const why = `the next ${name} is allowed in ${Math.ceil(waitMs / 1000)} s`;
      throw new Refusal(429, `${why} (admin.rateLimiterIntervalInMS)`);
    }
  }

  /** Throws a Refusal unless the caller may read and replace all data. */
  #authorize(request: IncomingMessage): void {
    const { authorization } = request.headers;
    if (authorization === undefined) throw new Refusal(401, 'Auth info is missing for the command');
    const authinfo = this.#identify(authorization, request);
    if (authinfo === undefined) throw new Refusal(401, 'Not authenticated');
    const acls = this.#target.acls();
    const hasAll = (acl: readonly Acl[]): boolean =>
      this.#target.status().config.skipsAcl === true ||
      everyPermission.every((permission) => isPermitted(acl, permission, authinfo));
    if (acls === undefined || !hasAll(acls.root)) throw new Refusal(403, 'Not authorized');
    if (this.#settings.isOpenToAnyHost === true) return;
    // Any client can add itself to the ACL of a new root, so that alone must not open the other nodes.
    if (isNamedAdmin(acls.root, authinfo) && acls.all.every(hasAll)) return;
    throw new Refusal(
      403,
      'Not authorized: call as the super user (DigestAuthenticationProvider.superDigest), ' +
        'or as an identity that the ACL of / names and that has all permissions on every node',
    );
  }

  /** `digest user:password`, `ip` for the address of the client, or `x509` for its certificate. Undefined for anything else. */
  #identify(authorization: string, request: IncomingMessage): readonly Id[] | undefined {
    const [scheme, auth, ...rest] = authorization.split(' ');
    if (rest.length > 0) return undefined;
    if (scheme === 'ip') return [{ scheme, id: addressOf(request.socket) }];
    const { superDigest, certificates, digestAlgorithm } = this.#target.status().config;
    const isX509 = scheme === 'x509';
    if (!isX509 && (scheme !== 'digest' || auth === undefined)) return undefined;
    const id = isX509
      ? this.#subjects.get(request.socket)
      : digestId(new TextEncoder().encode(auth), digestAlgorithm);
    if (id === undefined) return undefined;
    const isSuper = id === (isX509 ? certificates?.superUser : superDigest);
    return [{ scheme, id }, ...(isSuper ? [{ scheme: 'super', id: '' }] : [])];
  }

  async #snapshot(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { last_zxid: zxid = '', path = '' } = valuesOf(await this.#ask('snapshot'));
    // A client may have protected a node while the snapshot waited for its turn.
    this.#authorize(request);
    // An open file can be read to its end, also if it is removed meanwhile.
    const file = await open(path);
    try {
      const { size } = await file.stat();
      response.setHeader('last_zxid', zxid);
      response.setHeader('snapshot_size', size);
      const { searchParams } = new URL(request.url ?? '/', 'http://server');
      if ((searchParams.get('streaming') ?? 'true').toLowerCase() !== 'true') {
        sendJson(response, 200, { command: 'snapshot', error: null });
        return;
      }
      response.writeHead(200, {
        'content-type': 'application/octet-stream',
        'content-length': size,
      });
      await pipeline(file.createReadStream({ autoClose: false }), response);
    } finally {
      await file.close();
    }
  }

  async #restore(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // All uploads go to one file.
    if (this.#isRestoring) throw new Refusal(503, 'another restore is under way');
    this.#isRestoring = true;
    const path = join(this.#target.status().config.dataDir, UPLOAD);
    try {
      await pipeline(request, createWriteStream(path));
      const { last_zxid: zxid = '' } = valuesOf(await this.#ask('restore', path));
      sendJson(response, 200, { last_zxid: BigInt(zxid), command: 'restore', error: null });
    } finally {
      this.#isRestoring = false;
      rmSync(path, { force: true });
    }
  }
}

/** Begins the pause of the rate limit, and takes it back if the command is refused. */
async function runCounted(
  command: Command,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { lastMs } = command;
  const startMs = performance.now();
  command.lastMs = startMs;
  try {
    await command.run(request, response);
  } catch (error) {
    if (!response.headersSent && command.lastMs === startMs) command.lastMs = lastMs;
    throw error;
  }
}

const addressOf = ({ remoteAddress = '' }: Socket): string => remoteAddress.replace(/^::ffff:/, '');

/** For the log: without the digest of the password. */
function userOf(identity: Id | undefined): string {
  return identity === undefined
    ? 'none'
    : `${identity.scheme}:${authScheme(identity.scheme)?.userOf(identity.id)}`;
}

function valuesOf(answer: CommandAnswer): Readonly<Record<string, string>> {
  if (answer.ok) return answer.values;
  throw new Refusal(answer.isPermanent === true ? 400 : 503, answer.reason);
}

function sendJson(
  response: ServerResponse,
  status: number,
  fields: Readonly<Record<string, unknown>>,
): void {
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(toJson(fields));
}
