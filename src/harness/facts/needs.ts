/** Kinds of evidence that only some runs have. A system may define more. */
import type { Need } from '../../checker/checker.ts';
import type { Evidence } from '../interfaces/evidence.ts';

/** In a simulation every delay has a cause in the plan, and disks can be read at any moment. */
export const SIMULATION: Need<Pick<Evidence, 'isSimulated'>> = {
  name: 'simulation',
  description: 'a simulation',
  isMetBy: ({ isSimulated }) => isSimulated,
};

/** The harness does not see the processes or the settings of a cluster that it did not start. */
export const OWN_CLUSTER: Need<Pick<Evidence, 'plan'>> = {
  name: 'own-cluster',
  description: 'a cluster that Umpire started',
  isMetBy: ({ plan }) => plan.running === undefined,
};
