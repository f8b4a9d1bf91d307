/** The worker thread for the built-in models. */
import { models } from '../../../../spec/index.ts';
import { serveCalls } from '../../../jobs/doors/runs.ts';
import { specFunctions } from './spec-tasks.ts';

serveCalls(specFunctions(models));
