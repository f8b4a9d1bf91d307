/** Shrinks a behaviour that the system did not follow, and describes it. */
import { shrinkBehaviour } from '../../spec/kernel/behaviour.ts';
import { renderWords, showStep, wordTrace } from '../../spec/kernel/explain.ts';
import type { Spec, Step } from '../../spec/kernel/model.ts';
import { counted } from '../base/counted.ts';
import { withoutCommands } from '../base/plain-text.ts';
import type { Failure } from './attempt.ts';
import type { ItfTrace } from './itf.ts';
import { type Behaviour, DriveError } from './types.ts';

export interface FailedRun {
  readonly spec: Spec<object> | undefined;
  readonly behaviour: Behaviour | ItfTrace;
  readonly seed: string;
  readonly failure: Failure;
}

interface Shrunk {
  readonly steps: readonly Step<object>[];
  readonly failure: Failure;
  readonly isMinimal: boolean;
}

type Retry = (behaviour: Behaviour) => Promise<Failure | undefined>;

export async function errorOf(
  run: FailedRun,
  retry: Retry,
  shrinkRuns: number,
): Promise<DriveError> {
  const { behaviour, seed } = run;
  const { steps, failure, isMinimal } = await shrink(run, retry, shrinkRuns);
  const { code, cause, text, output = [] } = failure;
  const last = steps.at(-1);
  const place =
    last === undefined
      ? 'the start'
      : `step ${steps.length}, ${showStep(last.action, last.params)}`;
  const shrunk =
    steps.length < run.failure.count ? `, shrunk from ${counted(run.failure.count, 'step')}` : '';
  const trace = {
    start: behaviour.start,
    steps: steps.map((step) => ({ ...step, state: step.after })),
  };
  const lines = [
    `At ${place}: ${text}`,
    `The behaviour of the model${shrunk}:`,
    renderWords(wordTrace(run.spec, trace)),
    ...(isMinimal ? [] : ['A shorter behaviour may fail too. To search longer, raise shrinkRuns.']),
    `Repeat it with ${'file' in behaviour ? `readItf(${JSON.stringify(behaviour.file)}) and ` : ''}{ seed: '${seed}' }.`,
    ...(output.length === 0 ? [] : ['The last output:', ...output]),
  ];
  return new DriveError(withoutCommands(lines.join('\n')), { code, seed, steps, cause });
}

/** A shorter behaviour counts if it fails in the same way at the same action, so that shrinking does not end at another bug. */
async function shrink(
  { spec, behaviour, failure }: FailedRun,
  retry: Retry,
  shrinkRuns: number,
): Promise<Shrunk> {
  const { start } = behaviour;
  let best: Shrunk = { steps: behaviour.steps.slice(0, failure.count), failure, isMinimal: true };
  if (spec === undefined || failure.code === 'not-simulated') return best;
  const search = shrinkBehaviour(spec, start, best.steps);
  for (let next = search.next(), runs = 0; next.done !== true; runs++) {
    if (runs === shrinkRuns) return { ...best, isMinimal: false };
    const found = await retry({ start, steps: next.value });
    const steps = next.value.slice(0, found?.count);
    const isSame =
      found?.code === failure.code && steps.at(-1)?.action === best.steps.at(-1)?.action;
    if (isSame) best = { steps, failure: found, isMinimal: true };
    next = search.next(isSame ? steps.length : undefined);
  }
  return best;
}
