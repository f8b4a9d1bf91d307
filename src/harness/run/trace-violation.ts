/**
 * Records the messages of a simulated violation. The plan runs a second time, so that runs without a violation cost nothing.
 * The trace hash shows that it was the same run.
 */
import { violationsIn } from '../../checker/findings.ts';
import { factsOf } from '../facts/facts.ts';
import type { RunResult } from '../interfaces/result.ts';
import type { Runnable } from '../interfaces/runnable.ts';
import { sceneOf } from '../judge/scene.ts';
import { exampleOf, MENTIONS_MAX, mentionsOf, wordsOfMessage } from '../messages/mentions.ts';
import {
  MessageRecorder,
  type MessageTrace,
  type TracedMessage,
} from '../messages/message-trace.ts';
import { describeQueries } from '../messages/queries.ts';
import type { Recording } from '../recording/recording.ts';
import { type RunOutcome, type SimulatedSettings, traceHashOf } from './one-run.ts';

/** The trace begins with the run, because a mistake may show long after its cause. It ends so long after the violation. */
const AFTER_US = 5_000_000;
/** The messages of so long before the end of a run may still be under way, and would look lost. */
const UNDER_WAY_US = 200_000;
const MESSAGES_MAX = 6000;
/** So many more may show the way of the example, and the end of its scene. */
const EXAMPLE_MAX = 2000;
/** The messages of this time around the violation come first, and may exceed `MESSAGES_MAX`. */
const CLOSE = { beforeUs: 2_500_000, afterUs: 500_000, max: 20_000 };

/** Returns the recording as it is if the run has no violation or no messages, or if the second run was another one. */
export function withMessageTrace(
  { plan, result, recording }: RunOutcome,
  workload: Runnable,
  settings: SimulatedSettings,
): Recording {
  if (result.verdict !== 'violation' || plan.search !== undefined) return recording;
  const recorder = new MessageRecorder();
  const isSameRun = traceHashOf(plan, workload, { ...settings, recorder }) === result.traceHash;
  if (!isSameRun || recorder.messages.length === 0) return recording;
  return { ...recording, messageTrace: selectMessages(recorder, result, recording) };
}

/** Of too many messages it keeps those nearest to the violation, to the way of its example, and to the faults. */
export function selectMessages(
  { messages: recorded, cuts, nodeNames, queries }: MessageRecorder,
  result: Pick<RunResult, 'checks' | 'faults'>,
  { history, durationNs }: Pick<Recording, 'history' | 'durationNs'>,
): MessageTrace {
  const [cause] = violationsIn(result.checks);
  const shownNs = timeOfViolation(result.checks, history) ?? durationNs;
  const run = { history, faults: result.faults };
  const scene = cause && sceneOf(cause, run, shownNs);
  const example = scene?.example && exampleOf(scene.example);
  const violationUs = Math.min(shownNs, example?.to ?? shownNs) / 1000;
  const marked = [...(example ? mentionsOf(example, recorded, wordsOfMessage) : [])].slice(
    0,
    MENTIONS_MAX,
  );
  // The example may travel long after its call, as a job does that leaves its queue.
  const sceneUs = [violationUs, (scene?.to ?? 0) / 1000, ...marked.map(({ sentUs }) => sentUs)];
  const endUs = Math.max(violationUs, durationNs / 1000 - UNDER_WAY_US);
  const toUs = Math.min(endUs, Math.max(...sceneUs) + AFTER_US);
  const faultsUs = result.faults
    .flatMap(({ applied, verified }) => [applied, verified])
    .flatMap((ns) => (ns === undefined ? [] : [ns / 1000]));
  const isClose = ({ sentUs, arrivedUs }: TracedMessage): boolean =>
    sentUs <= violationUs + CLOSE.afterUs && (arrivedUs ?? sentUs) >= violationUs - CLOSE.beforeUs;
  const nearest = (messages: TracedMessage[], momentsUs: number[], max: number): TracedMessage[] =>
    messages
      .map((one) => ({ one, gapUs: Math.min(...momentsUs.map((us) => Math.abs(us - one.sentUs))) }))
      .sort((a, b) => a.gapUs - b.gapUs)
      .slice(0, Math.max(0, max))
      .map(({ one }) => one);
  const all = recorded.filter(({ sentUs, text }) => sentUs <= toUs && text !== '');
  const close = nearest(all.filter(isClose), [violationUs], CLOSE.max);
  const far = all.filter((message) => !isClose(message));
  const kept = new Set([
    ...close,
    ...nearest(far, sceneUs, example === undefined ? 0 : EXAMPLE_MAX),
    ...nearest(far, [violationUs, ...faultsUs], MESSAGES_MAX - close.length),
  ]);
  const messages = all.filter((message) => kept.has(message));
  const omitted = all.length - messages.length;
  const lines =
    scene?.example === undefined
      ? []
      : describeQueries(queries, scene.example, factsOf(run).operations, nodeNames);
  const trace = { fromUs: 0, toUs, nodeNames, messages, cuts, omitted };
  return lines.length === 0 ? trace : { ...trace, queries: lines };
}

function timeOfViolation(
  checks: RunResult['checks'],
  history: Recording['history'],
): number | undefined {
  const anomaly = violationsIn(checks)[0]?.anomaly;
  const shown = new Set(anomaly?.entries);
  const times = history.filter(({ index }) => shown.has(index)).map(({ time }) => time);
  return anomaly?.time ?? (times.length === 0 ? undefined : Math.max(...times));
}
