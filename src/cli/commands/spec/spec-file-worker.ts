/** The worker thread for a user's models. It is not one bundle, because the models and the checker must share one kernel. */
import { serveCalls } from '../../../jobs/engine/worker-pool.ts';
import { loadModels } from './spec-file.ts';
import { specFunctions } from './spec-tasks.ts';

export async function serve({ file }: { readonly file: string }): Promise<void> {
  serveCalls(specFunctions(await loadModels(file)));
}
