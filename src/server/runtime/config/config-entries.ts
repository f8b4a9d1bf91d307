/**
 * The settings of one zoo.cfg by key, each with its line number for messages. The class remembers which
 * settings were read. The others have no effect on this server, and the user should see that.
 */
import leven from 'leven';
import { type Property, parseProperties } from '../../core/context/java-properties.ts';
import { ServerExitCode, StartupError } from '../startup-error.ts';
import { settingsOfFlags } from './java-flags.ts';

/** The line number of a setting that a flag gave. */
const FLAG_LINE = 0;

/** A line of zoo.cfg. It reads the escapes of JSON, which the backslashes of a path on Windows need. */
export const settingLine = (key: string, value: string | number | boolean): string =>
  `${key}=${JSON.stringify(`${value}`).slice(1, -1)}`;

export class ConfigEntries {
  readonly #values = new Map<string, Property>();
  readonly #read = new Set<string>();
  readonly #warnings: string[] = [];
  readonly #file: string;

  /** `file` is shown in messages. The last of equal keys wins, as in Java, and the file wins over `flags`. */
  constructor(text: string, file: string, flags: readonly string[] = []) {
    this.#file = file;
    for (const property of parseProperties(text)) {
      if (this.#values.has(property.key)) {
        this.#warnings.push(`${property.key} is set twice; line ${property.line} wins`);
      }
      this.#values.set(property.key, property);
    }
    for (const [key, value] of settingsOfFlags(flags)) {
      const written = this.#values.get(key)?.value.trim() ?? '';
      if (written === '')
        this.#values.set(key, { key, value, line: FLAG_LINE, lastLine: FLAG_LINE });
      else if (written !== value)
        this.warn(`${this.place(key)} wins over a -D flag with another value`);
    }
  }

  /** Undefined if the key is absent or its value is empty. */
  text(key: string): string | undefined {
    this.#read.add(key);
    const value = this.#values.get(key)?.value.trim();
    return value === '' ? undefined : value;
  }

  required(key: string): string {
    const value = this.text(key);
    if (value === undefined) {
      const other = [...this.#values.keys()].find((name) => name !== key && isSameWord(name, key));
      if (other !== undefined) this.fail(other, `${key} is not set`, `write ${key} for ${other}`);
      this.fail(key, `${key} is not set`, `add a line such as "${key}=${examples[key] ?? '…'}"`);
    }
    return value;
  }

  integer(key: string, preset: number, minimum: number): number {
    const text = this.text(key);
    if (text === undefined) return preset;
    if (isInteger(text, minimum)) return Number(text);
    const range = rangeFrom(minimum);
    return this.fail(key, `${key}=${text} is not ${range}`, `give ${key} ${range}`);
  }

  /** For a number that Apache ZooKeeper replaces by its default if it cannot use it. This server also warns. */
  integerOrDefault(key: string, preset: number, minimum: number): number {
    const text = this.text(key);
    if (text === undefined) return preset;
    if (isInteger(text, minimum)) return Number(text);
    this.warn(
      `${this.place(key)} is ignored: "${text}" is not ${rangeFrom(minimum)}; the server uses ${preset}`,
    );
    return preset;
  }

  /** Java reads `yes` and every other word as false, which is not what the file says. */
  isTrue(key: string, preset: boolean): boolean {
    const text = this.text(key)?.toLowerCase();
    if (text === undefined) return preset;
    if (['true', 'false', 'no', 'off', '0'].includes(text)) return text === 'true';
    return this.fail(key, `${key}=${text} is neither true nor false`, 'write true or false');
  }

  /** For the flags whose values are `yes` and `no`. Java takes every other word for the default, also `true` and `false`. */
  isYes(key: string, preset: boolean): boolean {
    const text = this.text(key);
    if (text === 'yes' || text === 'no') return text === 'yes';
    const defaults = preset ? /^(yes|true)$/i : /^(no|false)$/i;
    if (text === undefined || defaults.test(text)) return preset;
    return this.fail(key, `${key}=${text} is neither yes nor no`, 'write yes or no');
  }

  /** All settings whose key begins with `prefix`. */
  withPrefix(prefix: string): Property[] {
    const found = [...this.#values.values()].filter(({ key }) => key.startsWith(prefix));
    this.#read.add(prefix.replace(/\.$/, ''));
    for (const { key } of found) this.#read.add(key);
    return found;
  }

  wasRead(key: string): boolean {
    return this.#read.has(key);
  }

  unread(): Property[] {
    return [...this.#values.values()].filter(({ key }) => !this.#read.has(key));
  }

  /** The key that was read, or one of `others`, of which `key` is probably a misspelling. */
  rightSpelling(key: string, others: readonly string[], maxEdits: number): string | undefined {
    // The prefix belongs only to -D flags. A number at the end is that of a server or a group.
    const stem = key.replace(/^zookeeper\./, '').replace(/\.\d+$/, '');
    const edits = (name: string): number => leven(stem.toLowerCase(), name.toLowerCase());
    const allowed = (name: string): number => (name.length < 8 ? 1 : name.length < 15 ? 2 : 3);
    return [...this.#read, ...others]
      .filter((name) => !/\.\d+$/.test(name) && edits(name) <= Math.min(maxEdits, allowed(name)))
      .sort((one, other) => edits(one) - edits(other))[0];
  }

  /** The key for messages, with its line number if the file contains it. */
  place(key: string): string {
    const line = this.#values.get(key)?.line;
    if (line === FLAG_LINE) return `${key} (a -D flag)`;
    return line === undefined ? key : `${key} (line ${line})`;
  }

  warn(sentence: string): void {
    if (!this.#warnings.includes(sentence)) this.#warnings.push(sentence);
  }

  get warnings(): readonly string[] {
    return this.#warnings;
  }

  fail(key: string, why: string, whatToDo: string): never {
    const line = this.#values.get(key)?.line;
    const inFile = line === undefined ? this.#file : `${this.#file}, line ${line}`;
    const where = line === FLAG_LINE ? `the -D flag for ${key}` : inFile;
    throw new StartupError('CONFIG_INVALID', ServerExitCode.badInvocation, {
      what: `the configuration cannot be used (${where})`,
      why,
      whatToDo,
    });
  }
}

const INTEGER_MAX = 0x7fffffff;

function isInteger(text: string, minimum: number): boolean {
  const value = Number(text);
  return /^([+-]?\d+|0x[\da-f]+)$/i.test(text) && value >= minimum && value <= INTEGER_MAX;
}

const rangeFrom = (minimum: number): string => `a whole number from ${minimum} to ${INTEGER_MAX}`;

const isSameWord = (one: string, other: string): boolean =>
  one.toLowerCase() === other.toLowerCase();

const examples: Readonly<Record<string, string>> = {
  dataDir: '/var/lib/zookeeper',
  clientPort: '2181',
  initLimit: '10',
  syncLimit: '5',
};
