/** Loads the models that a user's file exports. */
import { existsSync, statSync } from 'node:fs';
import type { Model, Spec } from '../../../../spec/kernel/model.ts';
import { checkedSpec, isModel, withCheckedActions } from '../../../../spec/kernel/shape.ts';
import { simulate } from '../../../../spec/kernel/simulate.ts';
import { EnvironmentError, UsageError } from '../../../jobs/summary/errors.ts';
import { importUserFile, whyBroken } from '../../../jobs/test-file/user-modules.ts';

/** The name of a built-in model has neither a dot nor a slash. */
export const isPath = (word: string): boolean => /[./\\]/.test(word);

export async function loadModels(path: string): Promise<ReadonlyMap<string, Model>> {
  if (!existsSync(path) || !statSync(path).isFile()) {
    throw new UsageError({
      code: 'no-model-file',
      what: `${path} is not a file.`,
      next: 'Name a file that exports a model: docs/models/write-a-model.md.',
    });
  }
  if (!/\.[cm]?[jt]s$/.test(path)) {
    throw new UsageError({
      code: 'no-model-file',
      what: `${path} is neither TypeScript nor JavaScript.`,
      next: 'Check a model in Quint or TLA+ with its own tools. Its traces can drive a system: docs/models/test-with-a-model.md.',
    });
  }
  const module = await importUserFile(path, 'model-file-broken');
  const found = [...new Set(Object.values(module).filter(isModel))];
  if (found.length === 0) {
    throw new UsageError({
      code: 'no-model',
      what: `${path} exports no model.`,
      why: `It exports ${Object.keys(module).join(', ') || 'nothing'}.`,
      next: 'Write `export const lock = model({ … })`.',
    });
  }
  const models = new Map<string, Model>();
  for (const model of found) {
    if (models.has(model.name)) throw broken(path, `Two models are called ${model.name}.`);
    const define = (scope: object): Spec<object> =>
      reporting(path, () => checkedSpec(model, scope));
    const spec = withCheckedActions(define({}));
    // Checking each step would slow the search down, so only a few walks do it.
    reporting(path, () => simulate(spec, { walks: 20, steps: 30, seed: '1' }));
    for (const run of Object.values(model.runs).flat()) define(run.scope ?? {});
    models.set(model.name, { ...model, define });
  }
  return models;
}

function reporting<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (thrown) {
    throw broken(path, whyBroken(thrown));
  }
}

function broken(path: string, why: string): EnvironmentError {
  return new EnvironmentError({
    code: 'broken-model',
    what: `A model in ${path} cannot be used.`,
    why,
    next: 'Correct it and run the command again.',
  });
}
