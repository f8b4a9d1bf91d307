/**
 * The operation `keep`: a client keeps its registration for a while. From time to time it looks whether it is listed.
 * The recipe must register it again if another client has deleted its node, or if the node was still that of the
 * client's earlier session and went with it.
 */

import type { WatchFired } from '../../src/client/core/program.ts';
import { keepRegistered } from '../../src/client/core/recipes/registration.ts';
import { zk } from '../../src/client/core/zk.ts';
import type { OperationResult } from '../../src/harness/interfaces/workload.ts';
import type { ClientCall, Program } from '../../src/program/program.ts';

const LOOK_EVERY_MS = 150;
/** A client that is not listed, though servers answer it, must be listed again by then. */
const LISTED_WITHIN_MS = 1000;

/**
 * The value of the result has `unlistedMs` if the client was not listed for so long. While the recipe waits for an
 * answer, time does not count, so that a slow ensemble is not a mistake of the recipe.
 */
export function* keep(dir: string, name: string, forMs: number): Program<OperationResult> {
  let registrations = 0;
  const keeping = keepRegistered(zk, dir, name, null, () => {
    registrations++;
  });
  const endMs = (yield* zk.now()) + forMs;
  let missing: { readonly sinceMs: number; readonly registrations: number } | undefined;
  let call = keeping.next().value;
  for (;;) {
    const fired = yield* carryOut(keeping, call);
    if (fired !== undefined) {
      call = fired;
      continue;
    }
    const { stat } = yield* zk.exists(`${dir}/${name}`);
    const nowMs = yield* zk.now();
    if (stat !== null) missing = undefined;
    else if (missing?.registrations !== registrations) missing = { sinceMs: nowMs, registrations };
    const unlistedMs = missing === undefined ? 0 : nowMs - missing.sinceMs;
    if (unlistedMs >= LISTED_WITHIN_MS) return { type: 'ok', value: { name, unlistedMs } };
    if (missing === undefined && nowMs >= endMs) {
      return { type: 'ok', value: { name, registrations } };
    }
  }
}

/** Returns the next call of the recipe, or undefined if it still waits for a watch after `LOOK_EVERY_MS`. */
function* carryOut(recipe: Program<never>, call: ClientCall): Program<ClientCall | undefined> {
  const isEndless = call.call === 'await-watch' && call.timeoutMs === undefined;
  let answer: unknown;
  try {
    answer = yield isEndless ? { ...call, timeoutMs: LOOK_EVERY_MS } : call;
  } catch (error) {
    return recipe.throw(error).value;
  }
  const hasFired = !isEndless || (answer as WatchFired | undefined) !== undefined;
  return hasFired ? recipe.next(answer).value : undefined;
}
