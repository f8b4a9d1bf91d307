/** `umpire replay`. */

import { existsSync } from 'node:fs';
import { worldNames } from '../../../jobs/engine/testbed.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { replay } from '../../../jobs/tasks/replay.ts';
import { parseCount, unknownName } from '../../shared/arguments.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import type { ConsentOptions } from '../../shared/stored/plan-consent.ts';
import { planNamed } from '../../shared/stored/stored-plan.ts';
import { type DebugOptions, debugRequestOf } from './debug-options.ts';
import { replayLink } from './replay-link.ts';

export interface ReplayOptions extends ConsentOptions, DebugOptions {
  readonly times?: string;
  readonly world?: string;
}

export async function replayCommand(
  path: string,
  words: readonly string[],
  options: ReplayOptions,
  shell: Shell,
): Promise<number> {
  const world = worldNames.find((name) => name === options.world);
  if (options.world !== undefined && world === undefined)
    throw unknownName(options.world, '--world', worldNames);
  const times =
    options.times === undefined ? undefined : parseCount(options.times, '--times', 1, 1_000);
  if (path.includes('#') && !existsSync(path)) {
    const { inspect, inspectPort, breakAt, node, logs } = options;
    if ((inspect ?? inspectPort ?? breakAt ?? node ?? logs) === undefined)
      return await replayLink(path, shell);
    throw new UsageError({
      code: 'options-apart',
      what: 'A link of the playground has no logs and no debugger.',
      next: "Leave those options out, or open the link and use the browser's debugger.",
    });
  }
  const stored = await planNamed(path, words, options, shell);
  const debug = await debugRequestOf(options, stored, shell);
  return printSummary(shell, await replay(stored, { world, times, debug }, shell));
}
