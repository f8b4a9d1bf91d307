/** Starts a node on a copy of some files. The trial has no network, no time and no effect on the run. */
import type { Core } from '../../../base/core.ts';
import { prngStream } from '../../../base/prng.ts';
import type { ServerEffect, ServerEvent, ServerInput } from '../../../base/server-core.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { CrashPoint } from '../../interfaces/crash-point.ts';
import type { ServerFiles } from '../../interfaces/world.ts';
import { SimulatedDisk } from './disk.ts';
import { EventQueue } from './event-queue.ts';

const MAX_STEPS = 100_000;

export interface Trial {
  readonly core: Core<ServerEvent, ServerEffect>;
  readonly seed: string;
  readonly wallMs: number;
  readonly root: string;
  readonly files: ServerFiles;
}

type Outcome = Pick<CrashPoint, 'exit' | 'warnings' | 'state'>;

/** Steps the core until it has ended, or waits for something other than its disk. */
export function tryStart({ core, seed, wallMs, root, files }: Trial): Outcome {
  const queue = new EventQueue();
  const disk = new SimulatedDisk({
    queue,
    prng: prngStream(seed, 'trial-start'),
    flushLatencyUs: [1, 1],
    chances: { lostPerMille: 0, tornPerMille: 0 },
  });
  disk.replaceFiles(root, files);
  const warnings: string[] = [];
  let seen: Omit<Outcome, 'warnings'> = {};
  const step = (input: ServerInput): void => {
    const effects: ServerEffect[] = [];
    core.step({ ...input, now: 0, wallMs }, effects);
    for (const effect of effects) {
      if (effect.type === 'file') {
        disk.request(effect.operation, effect.request, (operation, result) =>
          step({ type: 'file-completed', operation, result }),
        );
      } else if (effect.type === 'await-turn') queue.after(0, () => step({ type: 'turn-ended' }));
      else if (effect.type === 'trace') seen = { ...seen, state: effect.event.post };
      else if (effect.type === 'halt') seen = { ...seen, exit: effect.reason };
      else if (effect.type === 'log' && ['warn', 'error'].includes(effect.level))
        warnings.push(effect.message);
    }
  };
  try {
    step({ type: 'started', incarnation: 1, seed });
    for (let steps = 0; seen.exit === undefined && queue.size > 0; steps++) {
      if (steps === MAX_STEPS) return { exit: 'its start did not end', warnings };
      queue.take()?.();
    }
  } catch (error) {
    return { exit: messageOf(error), warnings };
  }
  return { ...seen, warnings };
}
