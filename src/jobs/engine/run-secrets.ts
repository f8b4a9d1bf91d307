/**
 * Masks what a run returns. All stored files, reports and messages are made from that, and only the thread that has executed the
 * run knows its cookies and tokens. The secrets of the test are put back where a stored run is executed or checked again.
 */

import type { Runnable } from '../../harness/interfaces/runnable.ts';
import { sampleVariables } from '../../harness/interfaces/sample-node.ts';
import { plannedKinds } from '../../harness/plan/operations.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { masked, revealed } from '../../harness/store/masking.ts';
import { knownSecrets } from '../../harness/support/secrets.ts';

/** `run` is what the plan has given. A plan in it keeps the secrets of a run, because nothing could put them back for a replay. */
export function withoutSecrets<Run extends object>(run: Run, given: Plan): Run {
  const known = knownSecrets();
  if (known.length === 0) return run;
  // A password such as the name of the application is no secret, and the stored files need that name.
  const names = toJson([{ ...given, clients: [] }, [...plannedKinds(given)]]);
  const secrets = known.filter(({ text }) => !names.includes(text));
  const { plan, ...rest } = run as { readonly plan?: Plan };
  const ofTest = secrets.filter(({ scope }) => scope === 'test');
  return { ...masked(rest, secrets), ...(plan && { plan: masked(plan, ofTest) }) } as Run;
}

/** `stored` is the plan of a test file, or a part of its run. A system notes its secrets when it is asked for a node's program. */
export function withSecrets<Stored>(stored: Stored, { file }: Plan, workload: Runnable): Stored {
  return file === undefined ? stored : revealed(stored, () => sampleVariables(workload.system));
}
