/** Parses stored JSON and checks the version of its format. `docs/reference/stored-files.md` lists the formats. */
import { messageOf } from '../../base/thrown.ts';
import { HarnessError } from './harness-error.ts';

/** A schema of zod fits this type. The package's types cannot name that library, because it is bundled. */
interface Shape {
  safeParse(value: unknown): { readonly error?: { readonly issues: readonly Issue[] } };
}

interface Issue {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}

export interface StoredFormat {
  /** With its article: `a result`. */
  readonly name: string;
  /** The version that is written. All versions from 1 to this one are read. */
  readonly version: number;
  /** The code of the error for other versions. Default: `unknown-version`. */
  readonly errorCode?: string;
  /** The members that readers rely on, in all versions. */
  readonly shape?: Shape;
}

/** Throws HarnessError unless the value is an object of a known version and shape. Without `v` it has version 1. */
export function checkVersion(value: unknown, file: string, format: StoredFormat): void {
  if (!isObject(value)) throw damaged(file, `it does not contain ${format.name}`);
  const { v = 1, umpireVersion } = value;
  if (typeof v !== 'number' || !Number.isInteger(v) || v < 1) {
    throw damaged(file, `its version is ${JSON.stringify(v)}, and not a whole number from 1`);
  }
  if (v <= format.version) {
    const [issue] = format.shape?.safeParse(value).error?.issues ?? [];
    if (issue !== undefined) throw damaged(file, `${issue.path.join('.')}: ${issue.message}`);
    return;
  }
  const writer = typeof umpireVersion === 'string' ? `Umpire ${umpireVersion}` : 'a newer Umpire';
  throw new HarnessError(
    format.errorCode ?? 'unknown-version',
    `${file} is ${format.name} of version ${v}, and this Umpire reads up to version ${format.version}`,
    'upgrade Umpire, or use the release that wrote the file',
    `${writer} wrote it`,
  );
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Throws HarnessError for a file that ends early, as after `kill -9` or on a full disk. With `format` it also checks the
 * version.
 */
export function parseStored<T>(
  content: string | Uint8Array,
  file: string,
  format?: StoredFormat,
): T {
  let value: unknown;
  try {
    value = JSON.parse(typeof content === 'string' ? content : new TextDecoder().decode(content));
  } catch (error) {
    throw damaged(file, messageOf(error));
  }
  if (format !== undefined) checkVersion(value, file, format);
  return value as T;
}

/** One value in each line. `trim` also removes a byte order mark. */
export function parseStoredLines<T>(text: string, file: string, format?: StoredFormat): T[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .map((line) => parseStored<T>(line, file, format));
}

export function damaged(file: string, why: string): HarnessError {
  return new HarnessError(
    'damaged-file',
    `${file} is damaged`,
    'restore it, or move it away and run the command that wrote it again; a replay needs only plan.json',
    why,
  );
}
