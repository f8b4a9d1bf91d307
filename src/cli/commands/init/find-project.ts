/** Finds the application that `umpire init` writes a test for. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { HarnessError } from '../../../harness/support/harness-error.ts';
import { DEFAULT_FILES } from '../../../harness/world/container/compose/compose-file.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import type { ProjectTest } from './application-test.ts';
import { composeTest } from './compose-test.ts';
import { packageTest } from './package-test.ts';
import { PYTHON_FILES, pythonTest } from './python-test.ts';

export function isProjectFile(path: string): boolean {
  return /\.ya?ml$/.test(path) || ['package.json', ...PYTHON_FILES].includes(basename(path));
}

function testOfPythonFile(path: string): ProjectTest {
  const test = existsSync(path) ? pythonTest(dirname(path)) : undefined;
  if (test !== undefined) return test;
  throw new UsageError({
    code: 'no-python-application',
    what: existsSync(path)
      ? `No application of Django, Flask or FastAPI was found next to ${path}.`
      : `${path} does not exist.`,
    next: 'Run the command in the folder of the application, or write the test as in docs/guides/python.md in the package.',
  });
}

/** A Python application often has a `package.json` for its front end, whose start script is no server with data. */
function testOfSources(folder: string): ProjectTest | undefined {
  const manifest = join(folder, 'package.json');
  const ofPackage = existsSync(manifest) ? packageTest(manifest) : undefined;
  return ofPackage?.hasDatabase === true ? ofPackage : (pythonTest(folder) ?? ofPackage);
}

/** `path` is a Compose file, a `package.json` or a file of a Python project. */
export async function testOfFile(path: string): Promise<ProjectTest> {
  if (PYTHON_FILES.includes(basename(path))) return testOfPythonFile(path);
  const test = basename(path) === 'package.json' ? packageTest(path) : await composeTest(path);
  if (test !== undefined) return test;
  throw new UsageError({
    code: 'no-start-script',
    what: `${path} has no start script.`,
    next: 'Add one, such as "start": "node server.js".',
  });
}

/** Returns the test for the project in the folder of the test file, if there is one. */
export async function testOfProjectAround(testFile: string): Promise<ProjectTest | undefined> {
  const beside = (name: string): string => join(dirname(testFile), name);
  const compose = DEFAULT_FILES.map(beside).find(existsSync);
  const ofSources = testOfSources(dirname(testFile));
  if (compose === undefined) return ofSources;
  if (ofSources === undefined) return await composeTest(compose);
  try {
    // Many Compose files have only the databases for development, or only the application.
    const ofCompose = await composeTest(compose);
    const isWhole = ofCompose.isBuilt && (ofCompose.hasDatabase || !ofSources.hasDatabase);
    return isWhole ? ofCompose : ofSources;
  } catch (error) {
    if (!(error instanceof HarnessError && error.code === 'compose-unreadable')) throw error;
    return { ...ofSources, found: `${compose} cannot be read, so ${ofSources.found}` };
  }
}
