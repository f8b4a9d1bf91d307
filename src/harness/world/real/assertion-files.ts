/**
 * Follows the files to which programs write their assertions. Most SDKs empty their file at each start, and several processes may
 * write to one file at their own offsets. So a changed file is read whole, and each record is passed on once.
 */

import { readFileSync, statSync } from 'node:fs';
import { field, textField } from '../../../checker/report.ts';
import { type Assertion, assertionOf, membersOf, recordsIn } from '../../output/assertion-line.ts';
import { fieldsOfLine } from '../../output/json-line.ts';
import { placesIn } from '../../output/places.ts';
import { openFlagsOf } from './process-state.ts';

/** In the directory of a node. */
export const ASSERTIONS = 'assertions.jsonl';

/** A large file is read less often, so that the harness spends at most one part in so many on it. */
const TIME_SHARE = 20;
/** The stdio of glibc writes a multiple of so many bytes when its buffer is full. */
const BLOCK_BYTES = 4096;
/** O_RDWR and O_CLOEXEC of Linux. Only the SDK of Go opens the file in this way. */
const GO_FLAGS = 0o2000002;

/** A node, or the name of another program. */
type Source = number | string;

interface Followed {
  readonly path: string;
  readonly source: Source;
  readonly seen: Set<string>;
  stamp: string;
  /** Undefined until a program has made the file. */
  text?: string;
  /** Of the SDK. */
  language?: string | undefined;
  /** The harness has started the program again, so it may empty the file once. */
  isRestarted?: boolean;
}

export class AssertionFiles {
  readonly #files = new Set<Followed>();
  readonly #take: (source: Source, assertion: Assertion) => void;
  #nextMs = 0;

  constructor(take: (source: Source, assertion: Assertion) => void) {
    this.#take = take;
  }

  /** The returned function reads the file for the last time. A program that has exited by itself has flushed its buffers. */
  follow(path: string, source: Source): (hasExited: boolean) => void {
    const file = { path, source, seen: new Set<string>(), stamp: '' };
    this.#files.add(file);
    return (hasExited) => void (this.#files.delete(file) && this.#end(file, hasExited));
  }

  poll(): void {
    const startMs = performance.now();
    if (startMs < this.#nextMs) return;
    const startUs = process.cpuUsage().user;
    for (const file of this.#files) this.#read(file);
    this.#nextMs = startMs + (TIME_SHARE * (process.cpuUsage().user - startUs)) / 1000;
  }

  /** Call it before a node starts again, and without a node at the end. */
  endLife(node?: number): void {
    for (const file of this.#files)
      if (node === undefined || file.source === node) this.#end(file, false);
  }

  #end(file: Followed, hasExited: boolean): void {
    this.#read(file);
    file.isRestarted = true;
    const message = whyCut(file, hasExited);
    if (message !== undefined) this.#take(file.source, { state: 'cut', kind: 'always', message });
  }

  #read(file: Followed): void {
    const note = (state: Assertion['state'], message: string): void =>
      this.#take(file.source, { state, kind: 'always', message });
    const { text: before } = file;
    let text: string;
    try {
      const stats = statSync(file.path, { throwIfNoEntry: false });
      const stamp = `${stats?.size} ${stats?.mtimeMs}`;
      // Two writes within one tick of the kernel's clock have the same time.
      const isSettled = stamp === file.stamp && Date.now() - (stats?.mtimeMs ?? 0) > 100;
      if (stats?.isFile() !== true || isSettled) return;
      // The SDK of Go names itself only with its first assertion.
      const mayBeGo = stats.size === 0 && stamp !== file.stamp && file.language === undefined;
      if (mayBeGo && openFlagsOf(file.path).some((flags) => (flags & GO_FLAGS) === GO_FLAGS))
        file.language = 'Go';
      file.stamp = stamp;
      text = file.text = readFileSync(file.path, 'utf8');
    } catch (error) {
      note('unreadable', `${error}`);
      return;
    }
    if (text === before) return;
    if (!text.startsWith(before ?? '')) {
      if (file.isRestarted !== true) note('overwritten', 'was emptied or overwritten');
      file.isRestarted = false;
    }
    const records = recordsOf(text);
    // The last record may still grow.
    if (membersOf(records.at(-1) ?? '') === undefined) records.pop();
    for (const record of records) {
      if (record === '' || file.seen.has(record)) continue;
      // Another process may have overwritten a part of a record that was already read.
      const isRest = !membersOf(record) && [...file.seen].some((one) => one.includes(record));
      file.seen.add(record);
      file.language = languageIn(record) ?? file.language;
      const assertion = isRest ? undefined : assertionOf(record, file.language);
      if (assertion !== undefined) this.#take(file.source, atItsSource(assertion));
    }
  }
}

/** A program that is not a module runs without Umpire's loader, so its places may be those of compiled files. */
function atItsSource(assertion: Assertion): Assertion {
  const [source] = placesIn([`at ${assertion.place}`]);
  return source ? { ...assertion, place: `${source.file}:${source.line}` } : assertion;
}

/** A process that writes at its old offset into an emptied file leaves a gap of zero bytes. */
const recordsOf = (text: string): string[] => text.split(/[\r\n\0]+/).flatMap(recordsIn);

function languageIn(record: string): string | undefined {
  if (!record.startsWith('{"antithesis_sdk"')) return undefined;
  return textField(field(fieldsOfLine(record)?.antithesis_sdk, 'language'), 'name');
}

/** Why the file of a program that has ended may lack its last lines. Of the SDKs, only that of C++ keeps lines in a buffer. */
function whyCut({ text, language, seen }: Followed, hasExited: boolean): string | undefined {
  if (text === undefined) return undefined;
  const last = recordsOf(text).at(-1) ?? '';
  if (last !== '' && !seen.has(last)) return 'ends in the middle of a line';
  if (hasExited) return undefined;
  if (text === '') return (language ?? 'C++') === 'C++' ? 'was opened and stayed empty' : undefined;
  // The stdio of musl ends its write before the line break.
  const isAtBlock = Buffer.byteLength(text) % BLOCK_BYTES === 0 || !text.endsWith('\n');
  return language === 'C++' && isAtBlock ? 'ends where a buffer was full' : undefined;
}
