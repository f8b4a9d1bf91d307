/** The worker thread for the built-in models. */
import { models } from '../../../../spec/models/index.ts';
import { serveCalls } from '../../../jobs/engine/worker-pool.ts';
import { specFunctions } from './spec-tasks.ts';

serveCalls(specFunctions(models));
