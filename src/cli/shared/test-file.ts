/** Loads test files with the databases that a Compose file may have. The jobs know no system, so they get those from here. */
import type { FindDatabase } from '../../harness/define/compose-faults.ts';
import type { PlanSource } from '../../jobs/engine/testbed.ts';
import { fileSourceOf, loadSystemFile, type SystemFile } from '../../jobs/test-file/system-file.ts';

const loadFinder = async (): Promise<FindDatabase> =>
  (await import('../../systems/services/compose-databases.ts')).composeDatabaseOf;

export const loadTestFile = (path: string): Promise<SystemFile> => loadSystemFile(path, loadFinder);

export const fileSource: PlanSource = fileSourceOf(loadTestFile);
