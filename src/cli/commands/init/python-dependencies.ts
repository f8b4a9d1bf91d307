/** Reads the names of the packages that a Python project needs. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { parse } from 'smol-toml';
import { z } from 'zod';
import { messageOf } from '../../../base/thrown.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';

const requirements = z.array(z.string()).default([]);
/** Poetry and Pipenv have a key for each package. */
const table = z
  .record(z.string(), z.object({ extras: requirements }).catch({ extras: [] }))
  .default({});
const tomlSchema = z.object({
  project: z
    .object({
      dependencies: requirements,
      'optional-dependencies': z.record(z.string(), requirements).default({}),
    })
    .prefault({}),
  tool: z.object({ poetry: z.object({ dependencies: table }).prefault({}) }).prefault({}),
  packages: table,
});

/** A name and its extras, as in `celery[redis]>=5`. */
const REQUIREMENT = /^\s*([a-z\d][\w.-]*)\s*(?:\[([^\]]*)\])?/i;
const INCLUDE = /^\s*(?:-r|--requirement)[\s=]*(\S+)/;

/** `pip freeze > requirements.txt` writes UTF-16 in PowerShell. */
function readWith<T>(path: string, read: (text: string) => T): T {
  try {
    return read(legacyHookDecode(readFileSync(path)));
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError({
      code: 'dependencies-unreadable',
      what: `${path} cannot be read.`,
      why: error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error),
      next: 'Correct it.',
    });
  }
}

function requirementsOfToml(text: string): string[] {
  const { project, tool, packages } = tomlSchema.parse(parse(text));
  const ofTables = Object.entries({ ...tool.poetry.dependencies, ...packages });
  return [
    ...project.dependencies,
    ...Object.values(project['optional-dependencies']).flat(),
    ...ofTables.map(([name, { extras }]) => `${name}[${extras.join()}]`),
  ];
}

/** `seen` has the files that were read already, because they may include each other. */
function requirementsOfList(path: string, seen: Set<string>): string[] {
  if (seen.has(resolve(path))) return [];
  seen.add(resolve(path));
  const lines = readWith(path, (text) => text.split(/[\r\n]+/));
  return lines.flatMap((line) => {
    const included = INCLUDE.exec(line)?.[1];
    if (included === undefined) return line;
    return included.includes('://') ? [] : requirementsOfList(join(dirname(path), included), seen);
  });
}

/** The names are normalized as on PyPI. An extra counts as a name, so `celery[redis]` gives `celery` and `redis`. */
export function pythonDependencies(folder: string): string[] {
  const existing = (...names: string[]): string[] =>
    names.map((name) => join(folder, name)).filter(existsSync);
  const lists = existing(
    'requirements.txt',
    'requirements/base.txt',
    'requirements/production.txt',
  );
  const all = [
    ...existing('pyproject.toml', 'Pipfile').flatMap((path) => readWith(path, requirementsOfToml)),
    ...lists.flatMap((path) => requirementsOfList(path, new Set())),
  ];
  return all
    .flatMap((requirement) => REQUIREMENT.exec(requirement)?.slice(1) ?? [])
    .flatMap((names) => names?.match(/[\w.-]+/g) ?? [])
    .map((name) => name.toLowerCase().replace(/[_.-]+/g, '-'));
}
