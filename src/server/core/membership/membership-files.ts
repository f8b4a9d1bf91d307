/**
 * The files beside zoo.cfg that hold the members of an ensemble whose members can change:
 *
 *   zoo.cfg.dynamic.next        members that were proposed and are not active yet; with a line `version=…`
 *   zoo.cfg.dynamic.<version>   active members. The version, in hex, is only in the name.
 *   zoo.cfg                     names the newest of these files as `dynamicConfigFile`, and has no server lines
 *   zoo.cfg.bak                 zoo.cfg as it was with its server lines
 *
 * Each file replaces its older one at once, and the changes are durable in the order in which they were asked for.
 * Upstream: QuorumPeer.setQuorumVerifier, setLastSeenQuorumVerifier, QuorumPeerConfig.editStaticConfig.
 */
import type { CoreContext } from '../context/context.ts';
import { linesOf, parseProperties } from '../context/java-properties.ts';
import { type QuorumVerifier, tryParseQuorumVerifier } from '../quorum/quorum-verifier.ts';
import {
  Disk,
  flushDirectory,
  must,
  readAt,
  replaceFile,
  type Sequence,
  sizeOf,
} from '../storage/disk.ts';

export interface SavedMembers {
  /** Undefined if zoo.cfg does not name a file of members. */
  readonly active: QuorumVerifier | undefined;
  readonly proposed: QuorumVerifier | undefined;
}

type Reading =
  ({ readonly ok: true } & SavedMembers) | { readonly ok: false; readonly reason: string };

/** Upstream's ExitCode. */
const EXIT_INVALID_INVOCATION = 2;

export class MembershipFiles {
  readonly #context: CoreContext;
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #name: string;
  readonly #queue: Array<{ readonly change: Sequence<void>; readonly done: () => void }> = [];
  #isSaving = false;

  /** `configFile` is the absolute path of zoo.cfg. */
  constructor(context: CoreContext, configFile: string) {
    this.#context = context;
    this.#disk = new Disk(context);
    const path = configFile.replaceAll('\\', '/');
    const end = path.lastIndexOf('/');
    this.#directory = path.slice(0, end);
    this.#name = path.slice(end + 1);
  }

  /** True until all changes are durable. */
  get isSaving(): boolean {
    return this.#isSaving;
  }

  /** Reads the files back. If one of them cannot be used, the server stops. */
  load(done: (saved: SavedMembers) => void): void {
    const fail = (reason: string): void => this.#context.halt(EXIT_INVALID_INVOCATION, reason);
    this.#disk.run(
      this.#read(),
      (reading) => {
        if (reading.ok) done(reading);
        else fail(reading.reason);
      },
      (error) => fail(error.message),
    );
  }

  *#read(): Sequence<Reading> {
    const file = dynamicFileOf((yield* this.#text(this.#name)) ?? '');
    const next = yield* this.#text(`${this.#name}.dynamic.next`);
    const proposed = next === undefined ? undefined : tryParseQuorumVerifier(next);
    if (next !== undefined && proposed === undefined) {
      const path = `${this.#directory}/${this.#name}.dynamic.next`;
      return { ok: false, reason: `${path} does not list the members of an ensemble` };
    }
    if (file === undefined) return { ok: true, active: undefined, proposed };
    const text = yield* readText(file);
    const active = text === undefined ? undefined : tryParseQuorumVerifier(text);
    if (active === undefined) {
      return { ok: false, reason: `${file} does not list the members of an ensemble` };
    }
    return { ok: true, active: active.withVersion(versionOf(file)), proposed };
  }

  #text(name: string): Sequence<string | undefined> {
    return readText(`${this.#directory}/${name}`);
  }

  saveProposed(members: QuorumVerifier, done: () => void): void {
    this.#save(this.#replace(`${this.#name}.dynamic.next`, sortedLines(members.toText())), done);
  }

  /**
   * Saves active members. `hasClientAddress`: their line of this server has its address for clients, which zoo.cfg then
   * must not repeat.
   */
  saveActive(members: QuorumVerifier, hasClientAddress: boolean, done: () => void): void {
    this.#save(this.#activate(members, hasClientAddress), done);
  }

  /** The proposed members are active now, or a leader has refused them. */
  removeProposed(): void {
    this.#save(this.#remove(`${this.#name}.dynamic.next`), () => undefined);
  }

  *#activate(members: QuorumVerifier, hasClientAddress: boolean): Sequence<void> {
    const name = `${this.#name}.dynamic.${members.version.toString(16)}`;
    const lines = sortedLines(members.toText()).split('\n');
    yield* this.#replace(name, lines.filter((line) => !line.startsWith('version=')).join('\n'));
    const text = (yield* this.#text(this.#name)) ?? '';
    if (text !== '' && dynamicFileOf(text) === undefined) {
      yield* this.#replace(`${this.#name}.bak`, text);
    }
    const dynamicFile = `${this.#directory}/${name}`;
    yield* this.#replace(this.#name, withDynamicFile(text, dynamicFile, hasClientAddress));
  }

  #replace(name: string, text: string): Sequence<void> {
    return replaceFile(this.#directory, name, new TextEncoder().encode(text));
  }

  *#remove(name: string): Sequence<void> {
    if ((yield* sizeOf(`${this.#directory}/${name}`)) === undefined) return;
    yield* must({ kind: 'unlink', path: `${this.#directory}/${name}` });
    yield* flushDirectory(this.#directory);
  }

  #save(change: Sequence<void>, done: () => void): void {
    this.#queue.push({ change, done });
    if (!this.#isSaving) this.#saveNext();
  }

  /** Calls `done` when the changes up to now are durable; at once if they are. */
  whenSaved(done: () => void): void {
    const last = this.#queue.at(-1);
    if (last === undefined) done();
    else this.#save(nothing(), done);
  }

  #saveNext(): void {
    const [next] = this.#queue;
    this.#isSaving = next !== undefined;
    if (next === undefined) return;
    this.#disk.run(next.change, () => {
      this.#queue.shift();
      this.#saveNext();
      next.done();
    });
  }
}

function* nothing(): Sequence<void> {}

function* readText(path: string): Sequence<string | undefined> {
  const sizeBytes = yield* sizeOf(path);
  if (sizeBytes === undefined) return undefined;
  return new TextDecoder().decode(yield* readAt(path, 0, sizeBytes));
}

/** As upstream writes them. */
function sortedLines(text: string): string {
  return text.split('\n').sort().join('\n');
}

/** `zoo.cfg.dynamic.100000000` has the version 0x100000000, as upstream; a name without it has version 0. */
export function versionOf(dynamicFile: string): bigint {
  const suffix = /\.([0-9a-f]{1,15})$/i.exec(dynamicFile)?.[1];
  return suffix === undefined ? 0n : BigInt(`0x${suffix}`);
}

/**
 * The absolute path that zoo.cfg names. Only an operator writes a relative one. The runtime has resolved and read it
 * already.
 */
function dynamicFileOf(text: string): string | undefined {
  const files = parseProperties(text).filter(({ key }) => key === 'dynamicConfigFile');
  const file = files.at(-1)?.value.trim();
  return file !== undefined && /^(\/|[a-z]:)/i.test(file) ? file : undefined;
}

/** Removes the lines from zoo.cfg that the dynamic file replaces, and keeps the others with their comments. */
export function withDynamicFile(
  text: string,
  dynamicFile: string,
  hasClientAddress: boolean,
): string {
  const replaced = ['server.', 'group', 'weight', 'dynamicConfigFile', 'peerType'];
  if (hasClientAddress) replaced.push('clientPort');
  const lines = linesOf(text.trimEnd());
  for (const { key, line, lastLine } of parseProperties(text).reverse()) {
    if (!replaced.some((prefix) => key.startsWith(prefix))) continue;
    lines.splice(line - 1, lastLine - line + 1);
  }
  const kept = lines.length === 1 && lines[0] === '' ? [] : lines;
  return [...kept, `dynamicConfigFile=${dynamicFile}`, ''].join('\n');
}
