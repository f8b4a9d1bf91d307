/**
 * The zoo: model-planted bugs as data. An entry has a text of the sources, the text that replaces it, and the
 * checks that should then report a violation. The bundler applies entries to a copy of the sources, so the
 * production code contains no switches for them.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import type { SourcePatch } from '../../build/bundle.ts';
import { isBuilt, projectRoot } from '../../build/installation.ts';
import { describeMutation, MUTANT_PREFIX, mutationOf, patchOf } from '../../build/mutation.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { RUNTIME, readTestedSources } from './source-folders.ts';

/** A long text is an array of lines. */
const text = z
  .union([z.string().min(1), z.array(z.string()).min(1)])
  .transform((value) => (typeof value === 'string' ? value : value.join('\n')));

const place = { file: z.string().min(1), find: text, replace: text };

const entrySchema = z.strictObject({
  id: z.string().regex(/^[a-z0-9]+(-[a-z0-9]+)*$/, 'ids are kebab-case'),
  title: z.string().min(1),
  /** Where this kind of bug was seen before. */
  origin: z.string().min(1),
  /** The promise that the bug breaks. */
  breaks: z.string().min(1),
  /** The sequence of events that shows it. */
  trigger: z.string().min(1),
  /** Names of checkers. One of them at least should report it. */
  seenBy: z.array(z.string()).min(1),
  ...place,
  /** Other places that have to change too. */
  also: z.array(z.strictObject(place)).min(1).optional(),
  /** Why few plans of the default job show the bug. */
  rareBecause: z.string().min(1).optional(),
  /** Why the rest of the sources keeps the bug from breaking a promise. The kill matrix counts such bugs apart. */
  harmlessBecause: z.string().min(1).optional(),
  /** Kinds of anomalies. Any one of them counts as finding the bug in its own run. */
  expected: z.array(z.string()).min(1).optional(),
  /** A run that is known to find the bug. The kill matrix does not use it. */
  run: z
    .strictObject({
      workload: z.string(),
      nemesis: z.array(z.string()).min(1),
      /** For real processes, where some faults are not available. */
      processNemesis: z.array(z.string()).min(1).optional(),
      nodes: z.number().int().min(1).max(9),
      concurrency: z.number().int().positive(),
      timeLimitMs: z.number().int().positive(),
      /** The first seed to try. It found the bug when this entry was written. */
      seed: z.string().regex(/^[0-9a-f]{1,16}$/),
      tries: z.number().int().positive(),
      /**
       * Used instead of random faults, in the form of a plan's faults. Some bugs need a fault at an exact
       * moment.
       */
      faults: z.array(z.looseObject({ id: z.string(), kind: z.string() })).optional(),
      /** The same for real processes, where the timing differs. */
      processFaults: z.array(z.looseObject({ id: z.string(), kind: z.string() })).optional(),
      processTimeLimitMs: z.number().int().positive().optional(),
    })
    .optional(),
  /** True if the self-check uses this bug. */
  isCanary: z.boolean().default(false),
});

export type ZooEntry = Readonly<z.infer<typeof entrySchema>>;

/** An entry with a run of its own. */
export type AimedEntry = ZooEntry & {
  readonly expected: NonNullable<ZooEntry['expected']>;
  readonly run: NonNullable<ZooEntry['run']>;
};

function isAimed(entry: ZooEntry): entry is AimedEntry {
  return entry.expected !== undefined && entry.run !== undefined;
}

export const zooDirectory = join(projectRoot, 'zoo');

/**
 * Every entry by id, in the order of the ids. The built package has only the bugs with a run of their own. Throws
 * HarnessError if a file is not a valid entry.
 */
export function readZoo(directory = zooDirectory): ReadonlyMap<string, ZooEntry> {
  const files = existsSync(directory)
    ? readdirSync(directory).filter((file) => file.endsWith('.json'))
    : [];
  const entries = new Map<string, ZooEntry>();
  for (const file of files.sort()) {
    const entry = parseZooEntry(readFileSync(join(directory, file), 'utf8'), `zoo/${file}`);
    if (`${entry.id}.json` !== file) {
      throw new HarnessError(
        'zoo-foreign',
        `zoo/${file} holds the entry ${entry.id}`,
        `call the file ${entry.id}.json`,
      );
    }
    if (!isBuilt || isAimed(entry)) entries.set(entry.id, entry);
  }
  return entries;
}

export function parseZooEntry(content: string, source: string): ZooEntry {
  let value: unknown;
  try {
    value = JSON.parse(content);
  } catch (error) {
    throw new HarnessError('zoo-foreign', `${source} is not JSON: ${error}`, 'fix the file');
  }
  const parsed = entrySchema.safeParse(value);
  if (parsed.success) return parsed.data;
  const issue = parsed.error.issues[0];
  throw new HarnessError(
    'zoo-foreign',
    `${source} is not a zoo entry: ${issue?.path.join('.')}: ${issue?.message}`,
    'compare it with the other files of zoo/',
  );
}

export function aimedEntries(): AimedEntry[] {
  return [...readZoo().values()].filter(isAimed);
}

/** The entries of these ids, in that order. An id may also be that of a mutant. */
export function zooEntries(
  ids: readonly string[],
  zoo: ReadonlyMap<string, ZooEntry> = readZoo(),
): ZooEntry[] {
  return ids.map((id) => {
    const entry = zoo.get(id);
    if (entry !== undefined) return entry;
    if (id.startsWith(MUTANT_PREFIX)) return mutantEntry(id);
    throw new HarnessError(
      'zoo-unknown',
      `no zoo entry is called ${id}`,
      `there are: ${[...zoo.keys()].join(', ')}`,
    );
  });
}

function mutantEntry(id: string): ZooEntry {
  const mutation = isBuilt ? undefined : mutationOf(id, readTestedSources());
  if (mutation === undefined) {
    throw new HarnessError(
      'zoo-unknown',
      `The mutant ${id} fits no file of the sources.`,
      'Copy the id from mutants.json, and check out the commit that this file names.',
      'An id holds only while the text of its file stays the same.',
    );
  }
  const { file, find, replacement: replace } = patchOf(mutation);
  const { place: at, change } = describeMutation(mutation);
  const unknown = { breaks: 'not known', trigger: 'not known', seenBy: [], isCanary: false };
  return {
    id,
    title: `A ${change} at ${at}`,
    origin: 'a mutation',
    file,
    find,
    replace,
    ...unknown,
  };
}

/** True if the bug is in the runtime, and no search is known to show it. */
export function needsRealServers(entry: ZooEntry): boolean {
  return !entry.seenBy.includes('search') && isInRuntime(entry);
}

export function isInRuntime(entry: ZooEntry): boolean {
  return patchesOf([entry]).some(({ file }) => file.startsWith(RUNTIME));
}

export function patchesOf(entries: readonly ZooEntry[]): SourcePatch[] {
  return entries
    .flatMap((entry) => [entry, ...(entry.also ?? [])])
    .map(({ file, find, replace }) => ({ file, find, replacement: replace }));
}
