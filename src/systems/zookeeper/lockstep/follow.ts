/** Takes the steps of a behaviour on the servers, and compares state and messages with the model after each. */
import { showStep } from '../../../../spec/kernel/explain.ts';
import { head, type Sid } from '../../../../spec/models/zab/system-state.ts';
import type { TakenStep } from '../../../../spec/schedule/scopes.ts';
import { differences, isOffTheWay, messageText, viewOf } from '../../../../spec/schedule/view.ts';
import type { ComparedStep } from '../../../harness/plan/behaviour.ts';
import { STEP_POLL_MS } from '../../../harness/run/follow-steps.ts';
import { MalformedError } from '../../../wire/jute.ts';
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { carryOut, senderIn } from './actions.ts';
import { type Ensemble, hasReported, type Member, type Waiting } from './ensemble.ts';
import { zxidText } from './packet-queue.ts';
import { Refusal } from './refusal.ts';

interface Outcome {
  readonly found: readonly string[];
  /** A slow server cannot explain the differences. */
  readonly isDefinite: boolean;
}

const FAULTS = ['Crash', 'Partitioned', 'Healed'];
/** For every other action, the server reports an event of the same name within the step. */
const UNREPORTED = [...FAULTS, 'Connected', 'LearnerLost', 'TxnFlushed'];
/** A server without events has this much time for a step that sends nothing. */
const UNTRACED_STEP_MS = 400;
/** After a definite difference the servers get this time to finish the step, so that the finding names no passing state. */
const SETTLE_MS = 1000;

/** Ends after the first step that the servers do not follow. */
export function* follow(
  steps: readonly TakenStep[],
  ensemble: Ensemble,
): Generator<ComparedStep | undefined, void> {
  const startedNs = ensemble.world.nowNs();
  for (const step of steps) {
    for (const member of ensemble.members) member.events = [];
    const { found, isDefinite } = yield* outcomeOf(step, ensemble);
    const described = describe(step, ensemble);
    if (found.length === 0) {
      yield { ...described, isFollowed: true };
      continue;
    }
    const doubt = doubtOf(ensemble, startedNs, isDefinite);
    const exits = ensemble.exits.map(
      ({ node, reason }) => `s${node} has stopped: ${reason.split('\n')[0]}`,
    );
    yield {
      ...described,
      isFollowed: false,
      differences: [...exits, ...found],
      ...(doubt && { doubt }),
    };
    return;
  }
}

function* outcomeOf(step: TakenStep, ensemble: Ensemble): Waiting<Outcome> {
  try {
    yield* carryOut(step, ensemble);
    return yield* compare(step, ensemble);
  } catch (error) {
    if (error instanceof MalformedError)
      return { found: [`a packet does not parse: ${error.message}`], isDefinite: true };
    if (error instanceof Refusal) return { found: [error.message], isDefinite: false };
    throw error;
  }
}

/** Waits until the servers are where the model is, or cannot get there. */
function* compare(step: TakenStep, ensemble: Ensemble): Waiting<Outcome> {
  const self = ensemble.member(step.params.i);
  const expected = viewOf(step.after);
  for (const { core } of ensemble.members) {
    // The ticks of a real leader cannot be held, so a behaviour for real servers expects them. A tick has two halves.
    for (let half = 0; half < 2 && core?.disk.isHolding === false; half++) core.fire('leader/tick');
    core?.fire('clock-tick');
  }
  for (let waitedMs = 0; !self.isTraced && waitedMs < UNTRACED_STEP_MS; waitedMs += STEP_POLL_MS)
    yield;
  for (let looksLeft = ensemble.patience; ; looksLeft--) {
    const seen = ensemble.view();
    const unfinished = whyUnfinished(step, self);
    const found = [...unfinished, ...differences(expected, seen)];
    if (found.length === 0) return { found, isDefinite: true };
    const isDefinite = isOffTheWay(step, seen);
    if (isDefinite) looksLeft = Math.min(looksLeft, SETTLE_MS / STEP_POLL_MS);
    if (looksLeft <= 0 || ensemble.exits.length > 0) return { found, isDefinite };
    yield;
  }
}

/** A server has finished a step when it has reported its event, and after its last event a tick. */
function whyUnfinished({ action, isForbidden }: TakenStep, self: Member): readonly string[] {
  if (!self.isTraced || !self.isUp) return [];
  if (isForbidden === true)
    return hasReported(self, action) ? [`${self.sid} takes a step that the model forbids`] : [];
  if (!UNREPORTED.includes(action) && !hasReported(self, action))
    return [`${self.sid} does not report ${action}`];
  return self.events.at(-1)?.act === 'ClockTicked' ? [] : [`${self.sid} does not report its state`];
}

/** The clocks of real servers run. So a difference counts only if neither a timeout nor a slow server can be its cause. */
function doubtOf(
  { world, plan }: Ensemble,
  startedNs: number,
  isDefinite: boolean,
): string | undefined {
  if (world.name === 'simulation') return undefined;
  const { initLimit, syncLimit, tickTimeMs } = ensembleOf(plan.cluster);
  const shortestMs = (Math.min(initLimit, syncLimit) - 1) * tickTimeMs;
  if (world.nowNs() - startedNs >= 1e6 * shortestMs)
    return 'The run lasted so long that a server may have had a timeout which the model did not order.';
  if (isDefinite) return undefined;
  return 'A server may only be slow. A replay with --world simulation does not depend on time.';
}

function describe(step: TakenStep, { members }: Ensemble): Omit<ComparedStep, 'isFollowed'> {
  const { action, params, before, after, note, isForbidden } = step;
  const [from, to] = [senderIn(step), params.i as Sid];
  const message = from && head(before, from, to);
  const reports = members.flatMap(({ sid, events }) => {
    const shown = events.filter(({ act }) => act !== 'ClockTicked' && act !== 'VoteCast');
    return shown.length === 0 ? [] : `${sid}: ${shown.map(eventText).join(', ')}`;
  });
  const isFault = FAULTS.includes(action) || after.used.timeouts > before.used.timeouts;
  return {
    model: `${isForbidden === true ? 'not ' : ''}${showStep(action, params)}`,
    servers: reports.join('; ') || 'no event',
    arrows: [
      from && message ? { from, to, text: messageText(message) } : { from: to, text: action },
    ],
    ...(isFault && { isInjected: true }),
    ...(note !== undefined && { note }),
  };
}

function eventText({ act, args, cause }: ProtocolEvent): string {
  if (cause !== undefined) return `${act} (${cause.code})`;
  if ('leader' in args) return `${act} s${args.leader}`;
  if ('mode' in args) return `${act} ${args.mode}`;
  if ('zxid' in args) return `${act} ${zxidText(BigInt(args.zxid))}`;
  return 'epoch' in args ? `${act} ${args.epoch}` : act;
}
