/** A mechanical change of one place in the sources. Its id has all that is needed to plant it again. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { SourcePatch } from './bundle.ts';
import { projectRoot } from './installation.ts';

export const shiftedBounds: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
};

const kinds = {
  negate: { title: 'negated condition', change: (text: string): string => `!(${text})` },
  drop: { title: 'dropped statement', change: (): string => ';' },
  shift: { title: 'shifted bound', change: (text: string): string => shiftedBounds[text] ?? text },
} as const;

export interface Source {
  /** Below the project's root, with `/`. */
  readonly file: string;
  readonly text: string;
}

export interface Mutation {
  readonly source: Source;
  readonly kind: keyof typeof kinds;
  /** Offsets of the condition, the statement or the operator. */
  readonly start: number;
  readonly end: number;
}

export const MUTANT_PREFIX = 'mutant-';

/** `folders` end with a slash. */
export function readSources(folders: readonly string[]): Source[] {
  return folders
    .flatMap((folder) =>
      readdirSync(join(projectRoot, folder), { recursive: true, encoding: 'utf8' }).map(
        (name) => folder + name.split(sep).join('/'),
      ),
    )
    .filter((file) => file.endsWith('.ts'))
    .sort()
    .map((file) => ({ file, text: readFileSync(join(projectRoot, file), 'utf8') }));
}

/** The hash covers the place too, so that a mistyped id plants nothing. */
export function mutantId({ source: { file, text }, kind, start, end }: Mutation): string {
  const place = `${kind}-${start}-${end}`;
  const hash = createHash('sha256').update(`${file}\n${place}\n${text}`).digest('hex');
  return `${MUTANT_PREFIX}${hash.slice(0, 8)}-${place}`;
}

/** Returns undefined if the id is mistyped, or if its file has changed since. */
export function mutationOf(id: string, sources: readonly Source[]): Mutation | undefined {
  const [, , kind, from, to] = id.split('-');
  const place = { kind: kind as Mutation['kind'], start: Number(from), end: Number(to) };
  return sources.map((source) => ({ source, ...place })).find((one) => mutantId(one) === id);
}

export function patchOf({ source: { file, text }, kind, start, end }: Mutation): SourcePatch {
  const changed = kinds[kind].change(text.slice(start, end));
  return { file, find: text, replacement: text.slice(0, start) + changed + text.slice(end) };
}

export interface MutationText {
  /** `file:line` */
  readonly place: string;
  readonly change: string;
  /** The line in which the change begins, as it was. */
  readonly code: string;
}

export function describeMutation({ source: { file, text }, kind, start }: Mutation): MutationText {
  const line = text.slice(0, start).split('\n').length;
  const code = text.split('\n')[line - 1]?.trim() ?? '';
  return { place: `${file}:${line}`, change: kinds[kind].title, code };
}
