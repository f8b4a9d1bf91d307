/**
 * Mistakes in a workload that its own history shows. Without this, some of them would look like violations of the
 * system.
 */

import { formatCount } from '../../base/counted.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { Model } from '../../checker/models/model.ts';
import { isReadStep } from '../../checker/models/transaction-forms.ts';
import { misfitOf } from '../../checker/models/vocabulary.ts';
import { field } from '../../checker/report.ts';
import { PROGRAM_FAILED, unknownOutcomeOf } from '../history/outcome.ts';
import { mayBeMisdescribed, type System } from '../interfaces/system.ts';
import type { Plan } from '../plan/plan.ts';

/** True if servers that never serve show a mistake of the setup, as with a wrong command, class path or version of Java. */
export function mayBeMisconfigured({ system: servers, zoo }: Plan, system: System): boolean {
  return (
    mayBeMisdescribed(system) ||
    (servers !== undefined && servers !== system.name && zoo === undefined)
  );
}

/** `check`: a model, or a function that may use any words. */
export function mistakesIn(
  history: readonly HistoryEntry[],
  check: unknown,
  isRead: (f: string) => boolean = (f) => READING.test(f),
): readonly string[] {
  const entries = history.filter(({ process }) => process !== 'nemesis');
  const model = typeof check === 'function' ? undefined : (check as Model);
  const silence = nothingSucceeded(entries);
  return [
    ...(silence.length > 0 ? silence : neverSettled(entries)),
    ...foreignWords(entries, model),
    ...refusedByAnswer(entries, model),
    ...otherTypes(entries),
    ...unconverted(entries, model),
    ...unreturnedReads(entries),
    ...hiddenAnswers(entries.filter(({ f }) => isRead(f) || f === 'generate')),
    ...neverConverted(entries),
  ];
}

function nothingSucceeded(entries: readonly HistoryEntry[]): readonly string[] {
  const ended = entries.filter(({ type }) => type !== 'invoke');
  if (ended.length === 0 || ended.some(({ type }) => type === 'ok')) return [];
  const errors = errorsIn(ended);
  if (errors === '') return [];
  return [
    `none of ${formatCount(ended.length)} operations succeeded, so that nothing was tested: ${errors}`,
  ];
}

type Failed = HistoryEntry & { readonly reason?: string };

/** The most frequent errors: `12 × write: timeout; 3 × read: NotConnected (wrong password)`. */
export function errorsIn(entries: readonly HistoryEntry[]): string {
  const counts = new Map<string, number>();
  // A reason may name the operation's value, so the first one stands for all.
  const reasons = new Map<string, string>();
  for (const { type, f, error = 'error', reason } of entries as readonly Failed[]) {
    // A broken program is reported with its own error.
    if (type === 'invoke' || type === 'ok' || unknownOutcomeOf({ type, error }) === PROGRAM_FAILED)
      continue;
    const text = `${f}: ${error}`;
    if (reason !== undefined && !reasons.has(text)) reasons.set(text, ` (${reason})`);
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  const most = [...counts].sort(([, a], [, b]) => b - a).slice(0, 3);
  return most.map(([text, count]) => `${count} × ${text}${reasons.get(text) ?? ''}`).join('; ');
}

/** So many operations of one kind must have been tried before their silence is a mistake. */
const FEW = 5;

function neverSettled(entries: readonly HistoryEntry[]): readonly string[] {
  const ended = entries.filter(({ type }) => type !== 'invoke');
  return [...new Set(ended.map(({ f }) => f))].flatMap((f) => {
    const own = ended.filter((entry) => entry.f === f);
    if (own.length < FEW || own.some((entry) => unknownOutcomeOf(entry) !== 'timeout')) return [];
    return [
      `none of the ${own.length} promises of ${f} was settled in time; if it needs longer, set \`timeoutMs\` of the workload`,
    ];
  });
}

const isGarbled = (value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.values(value).some(isGarbled)
    : value === 'NaN' || value === 'Invalid Date';

/** The answers that hold NaN or an invalid Date. If all answers of an operation do, that is its form, and none of them counts. */
export function garbledAnswers(entries: readonly HistoryEntry[]): ReadonlySet<HistoryEntry> {
  const answers = entries.filter(({ type }) => type === 'ok');
  const garbled = new Set(answers.filter(({ value }) => isGarbled(value)));
  const readable = new Set(answers.filter((one) => !garbled.has(one)).map(({ f }) => f));
  return new Set([...garbled].filter(({ f }) => readable.has(f)));
}

/** Operations and values that the model accepts in no state, because they are not in its vocabulary. */
function foreignWords(
  entries: readonly HistoryEntry[],
  model: Model | undefined,
): readonly string[] {
  // A model of the workload's own may have the name of one of ours.
  if (model?.isBuiltIn !== true) return [];
  const garbled = garbledAnswers(entries);
  for (const entry of entries.filter((one) => !garbled.has(one))) {
    const misfit = misfitOf(model.name, entry as Parameters<typeof misfitOf>[1]);
    if (misfit !== undefined) return [`the workload does not fit its check: ${misfit.why}`];
  }
  return [];
}

const LOCKS_AND_CAS = ['cas-register', 'mutex', 'semaphore', 'shared-lock', 'fenced-lock'];

/** Many client libraries answer false where nothing happened. The models would take it for a success. */
function refusedByAnswer(
  entries: readonly HistoryEntry[],
  model: Model | undefined,
): readonly string[] {
  if (model?.isBuiltIn !== true || !LOCKS_AND_CAS.includes(model.name)) return [];
  const entry = entries.find(
    ({ type, f, value }) => type === 'ok' && value === false && /^(cas|acquire|release)/.test(f),
  );
  if (entry === undefined) return [];
  return [
    `${entry.f} returned false, and an operation that returns has succeeded. ` +
      "If false means that it did not happen, throw new Refused('why') instead",
  ];
}

/** Only the answers of these are compared with what was written. A write may return anything, such as its revision. */
export const READING = /^(read|get|contains|dequeue|pop|poll|drain)$/;

/** A client library that returns numbers as texts: nothing that is read equals what was written. */
function otherTypes(entries: readonly HistoryEntry[]): readonly string[] {
  const written = new Set<unknown>();
  for (const { type, value } of entries) if (type === 'invoke') written.add(value);
  for (const { type, f, value } of entries) {
    if (type !== 'ok' || typeof value !== 'string' || written.has(value) || value === '') continue;
    if (!READING.test(f) || !written.has(Number(value))) continue;
    return [
      `${f} returns the text ${JSON.stringify(value)} where the number ${value} was written: convert it`,
    ];
  }
  return [];
}

/** Bytes are not equal to their text, and a drawn Date is not equal to the text that an answer holds for it. */
function unconverted(
  entries: readonly HistoryEntry[],
  model: Model | undefined,
): readonly string[] {
  if (model?.isBuiltIn !== true) return [];
  const written = entries.filter(({ type }) => type === 'invoke').map(({ value }) => value);
  if (written.some((value) => value instanceof Date))
    return ['draw() returns a Date: return its toISOString() instead'];
  const texts = new Set(written.filter((value) => typeof value !== 'object').map(String));
  for (const { type, f, value } of entries) {
    const bytes =
      type === 'ok' && READING.test(f) && field(value, 'type') === 'Buffer'
        ? field(value, 'data')
        : undefined;
    if (!Array.isArray(bytes) || !texts.has(new TextDecoder().decode(Uint8Array.from(bytes))))
      continue;
    return [`${f} returns bytes where a text or a number was written: convert them`];
  }
  return [];
}

/** If a function returns nothing, its answer is the drawn value itself. Then every read of a transaction shows null. */
function unreturnedReads(entries: readonly HistoryEntry[]): readonly string[] {
  const drawn = new Set(entries.filter(({ type }) => type === 'invoke').map(({ value }) => value));
  let name: string | undefined;
  for (const { type, f, value } of entries) {
    if (type !== 'ok' || !Array.isArray(value)) continue;
    const reads = value.filter(Array.isArray).filter(isReadStep);
    if (reads.length === 0) continue;
    if (!drawn.has(value) || reads.some((read) => (read[2] ?? null) !== null)) return [];
    name = f;
  }
  return name === undefined
    ? []
    : [`${name} returns nothing: return its list with the results of the reads`];
}

/** A write may return the Response of `fetch`, because no checker looks at it. A read has to return the content. */
function hiddenAnswers(entries: readonly HistoryEntry[]): readonly string[] {
  for (const { type, f, value } of entries) {
    const [first] = Array.isArray(value) ? value : [value];
    if (type !== 'ok' || typeof first !== 'string') continue;
    const name = /^\[object (?!Object\])(\w+)\]$/.exec(first)?.[1];
    if (name !== undefined) return [`${f} returns a ${name}: return its content as plain data`];
  }
  return [];
}

/** The checkers judge a garbled answer among sound ones. A read that has no other answer is probably converted wrongly. */
function neverConverted(entries: readonly HistoryEntry[]): readonly string[] {
  const reads = entries.filter(({ type, f }) => type === 'ok' && READING.test(f));
  const isSound = ({ value }: HistoryEntry): boolean =>
    typeof value !== 'string' || !isGarbled(value);
  const sound = new Set(reads.filter(isSound).map(({ f }) => f));
  const read = reads.find(({ f }) => !sound.has(f));
  if (read === undefined) return [];
  return [`every result of ${read.f} is ${String(read.value)}: check how it is converted`];
}
