/** `umpire maelstrom`: tests a node that speaks Maelstrom's protocol. */
import { ExitCode } from '../../../harness/interfaces/result.ts';
import { runJob } from '../../../jobs/tasks/job.ts';
import { describeRequests } from '../../../systems/maelstrom/protocol/requests.ts';
import { definitions } from '../../../systems/maelstrom/workloads/index.ts';
import { maelstromJob } from '../../shared/jobs/maelstrom-job.ts';
import type { MaelstromOptions } from '../../shared/jobs/maelstrom-options.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';

export async function maelstromCommand(
  args: readonly string[],
  options: MaelstromOptions,
  shell: Shell,
): Promise<number> {
  return printSummary(shell, await runJob(await maelstromJob(options, args, shell), shell));
}

/** `umpire maelstrom workloads`: what clients send, and what they expect. */
export function maelstromWorkloadsCommand(shell: Shell): number {
  for (const { name, title } of definitions.values()) {
    shell.print(
      [`${name}: ${title}`, ...describeRequests(name).map((line) => `  ${line}`)].join('\n'),
    );
  }
  return ExitCode.pass;
}
