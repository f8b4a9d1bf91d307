/** The job of `umpire maelstrom test`. */

import { commandLine } from '../../../build/installation.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import type { JobOptions } from '../../../jobs/stored/shard-files.ts';
import type { Job } from '../../../jobs/tasks/job.ts';
import { nodeTestbed } from '../../../systems/maelstrom/node-testbed.ts';
import { maelstrom } from '../../../systems/maelstrom/system.ts';
import { parseShard } from '../arguments.ts';
import { checkShard, optionWords } from '../run-options.ts';
import type { Shell } from '../shell.ts';
import { commandsOf, notOfPlans, seedArguments } from './job-commands.ts';
import { namedNodes } from './maelstrom-nodes.ts';
import {
  type MaelstromOptions,
  maelstromOptions,
  parseMaelstromOptions,
} from './maelstrom-options.ts';

/** Plans name the node as `namedBin`, if that is given. The node itself is always `options.bin`. */
export async function maelstromJob(
  options: MaelstromOptions,
  args: readonly string[],
  shell: Shell,
  namedBin?: string,
): Promise<Job> {
  const { world, testCount, workload, params, ...asked } = parseMaelstromOptions(options, args);
  const request = {
    ...{ ...asked, workloads: [workload], system: maelstrom.name },
    ...(testCount > 1 && { maxRuns: testCount }),
    ...(options.shard !== undefined && { shard: parseShard(options.shard, process.env) }),
  };
  if (request.shard !== undefined) checkShard({ ...request, world }, options, '--test-count');
  const node = {
    ...{ module: params.bin, workload, params: { ...params, bin: namedBin ?? params.bin } },
    logged: (['send', 'recv'] as const).filter((step) =>
      step === 'send' ? options.logNetSend : options.logNetRecv,
    ),
    logsErrors: options.logStderr === true,
  };
  const stored = storedOptions(options);
  const ofNode = args.length === 0 ? [] : ['--', ...args.map(shellWord)];
  const commands = commandsOf(stored, request, (all) => [maelstromLine(all), ...ofNode].join(' '));
  return {
    ...{ name: maelstrom.name, request, world, stopsAtFailure: true, ...commands },
    testbed: await nodeTestbed(node, world, (line) => shell.progress.line(line)),
    again: [commands.command],
    argumentsFor: (run) =>
      seedArguments(run, ...optionWords({ ...stored, ...notOfPlans }, maelstromOptions), ...ofNode),
  };
}

/** The options that decide about the runs. The names of the nodes are in `nodes`, wherever they came from. */
export function storedOptions(options: MaelstromOptions): JobOptions {
  const given = Object.entries(options).filter(
    ([name]) => name in maelstromOptions && name !== 'nodesFile',
  );
  const nodes = options.nodeCount === undefined ? namedNodes(options)?.join() : undefined;
  return { ...(Object.fromEntries(given) as JobOptions), ...(nodes && { nodes }) };
}

export function maelstromLine(options: JobOptions, command = 'test'): string {
  return commandLine('maelstrom', [command, ...optionWords(options, maelstromOptions)].join(' '));
}
