/** `umpire merge`. */

import { readShards, shardFile } from '../../../jobs/stored/shard-files.ts';
import { commonOptions, merge } from '../../../jobs/tasks/merge.ts';
import { moduleOf, storedJob } from '../../shared/jobs/stored-job.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import { noteOtherVersion } from '../../shared/stored/other-version.ts';
import { type ConsentOptions, requireConsentToLoad } from '../../shared/stored/plan-consent.ts';

export async function mergeCommand(
  paths: readonly string[],
  consent: ConsentOptions,
  shell: Shell,
): Promise<number> {
  const shards = readShards(paths);
  const options = commonOptions(shards);
  noteOtherVersion(
    shell,
    shards[0]?.umpireVersion,
    'The runs keep their verdicts, but this version may ask for more runs.',
  );
  const module = moduleOf(options);
  if (module !== undefined)
    await requireConsentToLoad(module, shards.map(shardFile), consent, shell);
  return printSummary(shell, await merge(shards, await storedJob(options, shell), shell));
}
