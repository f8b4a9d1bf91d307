/** Finds the application that `umpire init` writes a test for. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { HarnessError } from '../../../harness/support/harness-error.ts';
import { DEFAULT_FILES } from '../../../harness/world/container/compose/compose-file.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import type { ProjectTest } from './application-test.ts';
import { composeTest } from './compose-test.ts';
import { packageTest } from './package-test.ts';

/** `path` is a Compose file or a `package.json`. */
export async function testOfFile(path: string): Promise<ProjectTest> {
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
  const manifest = beside('package.json');
  const ofPackage = existsSync(manifest) ? packageTest(manifest) : undefined;
  if (compose === undefined) return ofPackage;
  if (ofPackage === undefined) return await composeTest(compose);
  try {
    // Many Compose files have only the databases for development, or only the application.
    const ofCompose = await composeTest(compose);
    const isWhole = ofCompose.isBuilt && (ofCompose.hasDatabase || !ofPackage.hasDatabase);
    return isWhole ? ofCompose : ofPackage;
  } catch (error) {
    if (!(error instanceof HarnessError && error.code === 'compose-unreadable')) throw error;
    return { ...ofPackage, found: `${compose} cannot be read, so ${ofPackage.found}` };
  }
}
