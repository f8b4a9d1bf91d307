/**
 * Turns the findings of a violation into text, for the result, the terminal and the reports: the broken property with its earliest
 * evidence, the faults that affected it, what clients saw, and the other findings. A checker words only its own evidence.
 */

import { counted, formatCount } from '../../base/counted.ts';
import type { NodeWord } from '../../base/node-word.ts';
import { shortened } from '../../base/plain-text.ts';
import { properties } from '../../base/properties.ts';
import { type Finding, lossOf, relationOf } from '../../checker/findings.ts';
import type { Operation } from '../../checker/history.ts';
import { clientOf, formatTime, nodeList } from '../../checker/report.ts';
import type { Loss } from '../../checker/verdict.ts';
import { clausesOf } from '../../checker/wording.ts';
import { isAnswered } from '../facts/answered.ts';
import { factsOf } from '../facts/facts.ts';
import type { Fault } from '../facts/faults.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { Case } from '../interfaces/search.ts';
import { ATOMIC, caseOf } from './cases.ts';
import { countedOverlaps } from './fault-counts.ts';
import { type Gap, untilOf } from './losses.ts';
import { beginningOf, placeOf } from './met-faults.ts';
import { operationsOf, type Run, type Scene, sceneOf } from './scene.ts';
import { valueWords } from './value-words.ts';
import { errorsIn } from './workload-mistakes.ts';

export interface Headline {
  /** The broken property and the statement, such as `Split brain: server 4 led epoch 1`. */
  readonly sentence: string;
  /** What happened, in a few words. */
  readonly statement: string;
  /** The rest of the checker's message. It is empty if the statement is the whole message. */
  readonly detail: string;
}

const HEADLINE_WORDS_MAX = 25;
/** A single clause, such as a user's message, cannot be shortened. It still says more than the code of its anomaly. */
const CLAUSE_WORDS_MAX = 40;
/** An object, a long list, a long value or a second line belongs below the headline. */
const DATA = /[{}\n]|\[[^\]]{40}|\S{60}/;
/** The punctuation that joins a clause to the one before it. */
const SEPARATOR = /^[:;.,]?\s*/;

/** The headline has as many clauses of the message as fit. If none fits, it has the code, the nodes and the time. */
export function headlineOf(finding: Finding, word: NodeWord): Headline {
  const headline = (statement: string, detail: string): Headline => ({
    sentence: `${finding.property}: ${statement}`,
    statement,
    detail,
  });
  const loss = lossOf(finding);
  if (loss !== undefined) return headline(amountOfLoss(loss), exampleOfLoss(finding));
  const clauses = clausesIn(finding);
  for (let count = clauses.length; count > 0; count--) {
    const statement = clauses.slice(0, count).join('').trim();
    const words = `${finding.property} ${statement}`.split(/\s+/).length;
    const wordsMax = count === 1 ? CLAUSE_WORDS_MAX : HEADLINE_WORDS_MAX;
    if (statement === '' || words > wordsMax || DATA.test(statement)) continue;
    const rest = clauses.slice(count).join('');
    return headline(statement, rest.replace(SEPARATOR, '').trim());
  }
  return headline(describeByCode(finding, word), finding.message.trim());
}

/** A line break also ends a clause. */
function clausesIn({ anomaly, message }: Finding): readonly string[] {
  return clausesOf(anomaly ?? { message }).flatMap((clause) => clause.split(/(?=\n)/));
}

function describeByCode({ check, anomaly }: Finding, word: NodeWord): string {
  if (anomaly === undefined) return `the checker ${check.checker} failed`;
  const { kind, nodes = [], time } = anomaly;
  const where = nodes.length === 0 || nodes.length > 3 ? '' : ` on ${nodeList(nodes, word)}`;
  const when = time === undefined ? '' : ` at ${formatTime(time)}`;
  return `the checker ${check.checker} found “${kind.replaceAll('-', ' ')}”${where}${when}`;
}

/** All checkers count a loss in these words. */
export function amountOfLoss({ lost, acknowledged, isPartial }: Loss): string {
  const where = isPartial === true ? ' on at least one node' : '';
  return `${formatCount(lost)} of ${formatCount(acknowledged)} acknowledged writes ${lost === 1 ? 'is' : 'are'} lost${where}`;
}

const exampleOfLoss = ({ anomaly, message }: Finding): string => anomaly?.example ?? message;

/** The whole message of a finding that does not get the headline. */
function evidenceOf(finding: Finding): string {
  const loss = lossOf(finding);
  return loss === undefined ? finding.message : `${amountOfLoss(loss)}. ${exampleOfLoss(finding)}`;
}

/** The headline, its data, its circumstances, and the other findings. `findings` has the cause first. */
export function violationReasons(
  findings: readonly Finding[],
  run: Run,
  word: NodeWord,
): readonly string[] {
  const [cause, ...others] = findings;
  if (cause === undefined) return [];
  const symptom = symptomOf(findings);
  const lineOf = (other: Finding): string =>
    `${relationOf(other, cause)}: ${other.check.checker}: ${evidenceOf(other)}`;
  const { sentence, detail } = headlineOf(cause, word);
  return [
    sentence,
    ...(detail === '' ? [] : [detail]),
    ...circumstancesOf(findings, run, word),
    ...others.filter((other) => other !== symptom).map(lineOf),
  ];
}

const LAST_STEPS = 3;

function describeCase({ faults, story }: Case): string {
  const told =
    faults.length > 0
      ? `its faults: ${faults.join(' ')}`
      : `it had no fault, and these last steps: ${story.slice(-LAST_STEPS).join(' ') || 'none'}`;
  return told.replace(/\.$/, '');
}

/** Clauses about the cause, which comes first in `findings`: the faults that met it, what clients saw, and its checker. */
export function circumstancesOf(
  findings: readonly Finding[],
  run: Run,
  word: NodeWord,
): readonly string[] {
  const [cause] = findings;
  if (cause === undefined) return [];
  const { checker, promise } = cause.check;
  const time = timeOf(cause, run);
  // The name of an invariant is a sentence.
  const name = checker.includes(' ') ? `"${checker}"` : checker;
  const found = `found by the checker ${name}${promise === undefined ? '' : `, which checks that ${promise}`}${kindsText(cause)}`;
  const { program } = factsOf(run);
  if (program !== undefined)
    return [['the smallest program that fails:', ...program].join('\n'), found];
  const failed = caseOf(cause, run);
  if (failed !== undefined) return [`the case: ${failed.title}`, found];
  const [searched] = factsOf(run).notes('search');
  if (searched !== undefined) return [describeCase(searched.value), found];
  const steps = factsOf(run).notes('step');
  if (steps.length === 0)
    return [
      describeFaults(cause, run, time, word),
      ...describeClients(cause, findings, run, time, word),
      found,
    ];
  const faults = steps.flatMap(({ value }, place) =>
    value.isInjected === true ? `${value.model} at step ${place + 1}` : [],
  );
  return [`the faults of the model until then: ${faults.join(', ') || 'none'}`, found];
}

const timeOf = (finding: Finding, run: Run): number | undefined =>
  finding.anomaly?.time ?? operationsOf(finding, run).at(-1)?.invoke.time;

/** The reason of a result that names the faults near its cause, which comes first in `findings`. */
export function faultsReasonOf(
  [cause]: readonly Finding[],
  run: Run,
  word: NodeWord,
): string | undefined {
  return cause && shortened(describeFaults(cause, run, timeOf(cause, run), word));
}

/** The headline has only one kind of anomaly. */
function kindsText({ check: { checker, kinds = {}, loss } }: Finding): string {
  // Its findings are listed by their names.
  if (checker === ATOMIC) return '';
  const counts = Object.entries(kinds).map(([kind, count]) => {
    // One anomaly stands for all writes that a read lacks.
    const isLoss = loss !== undefined && isLossKind(kind);
    return `${formatCount(isLoss ? loss.lost : count)} × ${kind}`;
  });
  return counts.length < 2 ? '' : `; it found ${counts.join(', ')}`;
}

const isLossKind = (kind: string): boolean =>
  (properties['Acknowledged write lost'].kinds as readonly string[]).includes(kind);

function describeFaults(
  cause: Finding,
  run: Run,
  time: number | undefined,
  word: NodeWord,
): string {
  const { length } = factsOf(run).timeline.faults;
  const isLoss = lossOf(cause) !== undefined;
  if (time === undefined && !isLoss && length > 0)
    return `its time is not known, so only shrinking can show which of the ${counted(length, 'fault')} it needs`;
  // Here only a loss or a run without faults can lack the time, and their descriptions do not use it.
  const scene = sceneOf(cause, run, time ?? 0);
  const met = countedOverlaps(cause, scene, run) ?? describeScene(scene, word);
  // Readers take a fault that is named for the cause, and the lack of one for a bug that needs none.
  return length > 1
    ? `${met}. Overlap alone does not show which of the run's ${counted(length, 'fault')} are needed`
    : met;
}

function isSeenByClients({ check: { layer = 'application', loss } }: Finding): boolean {
  return loss !== undefined || layer === 'contract' || layer === 'application';
}

/** The finding that shows the effect on clients, unless the cause shows that itself. */
function symptomOf(findings: readonly Finding[]): Finding | undefined {
  const seen = findings.filter(isSeenByClients);
  if (seen[0] === findings[0]) return undefined;
  return seen.find(({ check }) => check.loss !== undefined) ?? seen[0];
}

const SAID_MAX = 3;
/** Errors of operations within this time after a finding may be its effect. */
const AFTERMATH_NS = 2e9;

function describeClients(
  cause: Finding,
  findings: readonly Finding[],
  run: Run,
  time: number | undefined,
  word: NodeWord,
): readonly string[] {
  const symptom = symptomOf(findings);
  if (symptom !== undefined) {
    const { property, check } = symptom;
    return [`clients saw it as “${property}” (${check.checker}): ${evidenceOf(symptom)}`];
  }
  const operations = operationsOf(cause, run);
  if (operations.length > 0) {
    const said = operations.slice(-SAID_MAX).map((one) => operationText(one, word));
    const earlier = operations.length - said.length;
    const more = earlier === 0 ? '' : `, after ${counted(earlier, 'earlier operation')}`;
    return [`clients saw: ${said.join('; ')}${more}`];
  }
  if (!isSeenByClients(cause) && findings.every(({ check }) => check.layer !== 'progress'))
    return ['clients saw nothing wrong yet: no check of their responses failed'];
  if (time === undefined) return [];
  const ends = factsOf(run)
    .operations.flatMap(({ completion }) => completion ?? [])
    .filter((entry) => time <= entry.time && entry.time < time + AFTERMATH_NS);
  if (ends.length === 0) return [];
  const errors = errorsIn(ends.filter((entry) => !isAnswered(entry)));
  const seen = errors === '' ? 'got a response to every request' : `saw these errors: ${errors}`;
  return [`in the next ${AFTERMATH_NS / 1e9} s clients ${seen}`];
}

/** Says which faults affected the example of a scene, or its nodes. */
export function describeScene(scene: Scene, word: NodeWord): string {
  const { encounter, faults, from, to } = scene;
  const subject = (nodes: readonly number[]): string =>
    nodes.length === 0 ? `a ${word}` : nodeList(nodes, word);
  switch (encounter.code) {
    case 'no-fault-in-run':
      return 'no fault was injected in this run, so none is needed';
    case 'lost-writes':
      return describeGap(encounter.gap, word);
    case 'unanswered-call':
      return `the first unanswered call overlapped ${faultList(faults, word)}`;
    case 'call': {
      const { call, nodes, during, between } = encounter;
      const text = `the call ${call.f} of ${clientOf(call.invoke)} overlapped ${faultList(during, word)}`;
      if (between.length === 0) return text;
      return `${text}; from ${formatTime(from)} on, ${faultList(between, word)} also affected ${subject(nodes)}`;
    }
    case 'nodes': {
      const first = formatTime(from);
      const last = formatTime(to);
      const when = first === last ? `at ${last}` : `between ${first} and ${last}`;
      const spared = scene.example === undefined ? '' : 'no fault overlapped the calls, but ';
      return `${spared}${when} ${faultList(faults, word)} affected ${subject(encounter.nodes)}`;
    }
    case 'none': {
      const { nodes, time, activeElsewhere: active } = encounter;
      const elsewhere = active === 0 ? '' : `, with ${counted(active, 'fault')} active elsewhere`;
      return `no fault affected ${subject(nodes)} at ${formatTime(time)}${elsewhere}`;
    }
  }
}

function describeGap({ writes, opening, closing }: Gap, word: NodeWord): string {
  const first = formatTime(untilOf(writes[0]));
  const last = formatTime(untilOf(writes.at(-1) as Operation));
  const [node] = placeOf(writes[0]).nodes;
  const who = node === undefined ? 'the system' : `${word} ${node}`;
  const when = first === last ? `at ${first}` : `from ${first} to ${last}`;
  const lost =
    writes.length === 1
      ? `${who} acknowledged that write ${when}`
      : `${counted(writes.length, 'write')} in a row are lost, which ${who} acknowledged ${when}`;
  const met: string[] = [];
  if (opening.length > 0)
    met.push(`at the first write it was affected by ${faultList(opening, word)}`);
  if (closing.length > 0)
    met.push(`before its next surviving write it was affected by ${faultList(closing, word)}`);
  return `${lost}; ${met.join(', and ') || 'no fault affected it at that time'}`;
}

/** `kill of node 2`. A fault of clients has no nodes. */
export function faultName({ kind, nodes }: FaultRecord, word: NodeWord): string {
  return nodes.length === 0 ? kind : `${kind} of ${nodeList(nodes, word)}`;
}

const FAULTS_NAMED_MAX = 3;

/** Names a few faults with their times. More faults are counted by their kinds. */
function faultList(faults: readonly Fault[], word: NodeWord): string {
  if (faults.length > FAULTS_NAMED_MAX) {
    const kinds = [...new Set(faults.map(({ kind }) => kind))];
    const countOf = (name: string): number => faults.filter(({ kind }) => kind === name).length;
    return `${counted(faults.length, 'fault')} (${kinds.map((kind) => `${countOf(kind)} × ${kind}`).join(', ')})`;
  }
  const named = faults.map((fault) => {
    const { healed, verified, isMissed } = fault;
    const until = healed === undefined ? 'never healed' : `to ${formatTime(healed)}`;
    const doubt = verified === undefined && isMissed !== true ? ', not verified' : '';
    const event = fault.branch === undefined ? '' : ` at ${fault.branch}`;
    return `${faultName(fault, word)}${event} (${formatTime(beginningOf(fault))} ${until}${doubt})`;
  });
  return [named.slice(0, -1).join(', '), ...named.slice(-1)].filter(Boolean).join(' and ');
}

const ELEMENTS_SAID_MAX = 20;
const ERROR_MAX = 80;

export function operationText({ invoke, completion }: Operation, word: NodeWord): string {
  const [asked, got] = [invoke.value, completion?.value].map((value) =>
    Array.isArray(value) && value.length > ELEMENTS_SAID_MAX
      ? counted(value.length, 'element')
      : valueWords(value),
  );
  const call = [invoke.f, valueWords(invoke.key), asked].filter(Boolean).join(' ');
  const answer = got === undefined || got === asked ? '' : ` → ${got}`;
  const by = completion?.node === undefined ? '' : ` from ${word} ${completion.node}`;
  const error =
    completion?.error === undefined ? '' : ` (${shortened(completion.error, ERROR_MAX)})`;
  const outcome = completion?.type === 'info' ? 'outcome unknown' : completion?.type;
  const end =
    completion === undefined
      ? 'no response'
      : `${outcome}${error}${by} at ${formatTime(completion.time)}`;
  return `${clientOf(invoke)}: ${call}${answer}, ${end}`;
}
