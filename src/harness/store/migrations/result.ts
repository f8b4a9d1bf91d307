/** Upgrades `result.json`, of a run or of any other command. Its shape may not have been checked yet. */

import { property } from '../../../base/properties.ts';
import { withProperties } from '../../../checker/properties.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { inClauses } from '../../../checker/wording.ts';
import type { ResultKind, RunResult, StoredResult } from '../../interfaces/result.ts';
import { isObject } from '../../support/stored-format.ts';

/** A result from before 0.1.0 has no version. It must not get the version of this code if it is stored again. */
export function upgradeResult(stored: RunResult & { readonly kind?: ResultKind }): StoredResult {
  const { kind = kindOf(stored), umpireVersion = null } = stored;
  return { ...upgradeTexts(stored), kind, umpireVersion };
}

/** Earlier releases stored no `kind`, so only the properties of a result show which command wrote it. */
function kindOf(stored: object): ResultKind {
  if ('systems' in stored) return 'comparison';
  if ('tables' in stored) return 'tolerance';
  if ('runs' in stored || 'selfCheck' in stored) return 'job';
  return 'checkedBy' in stored ? 'check' : 'run';
}

/** The part of the upgrade that also applies to the results in the lines of a shard, which never have a version. */
export function upgradeTexts(stored: RunResult): RunResult {
  const result = withBugsAtEnd(stored);
  const detail = Array.isArray(result.reasons) ? result.reasons[1] : undefined;
  const upgradeAnomaly = (anomaly: unknown): unknown => {
    if (!isObject(anomaly) || typeof anomaly.message !== 'string') return anomaly;
    const message = withoutLabel(anomaly.message);
    const added = {
      ...clausesBefore(detail, message),
      ...exampleIn(message),
      ...propertyOf(anomaly.kind),
    };
    return { ...added, ...anomaly, message };
  };
  return mapList(result, 'checks', (check) =>
    withKinds(mapList(check, 'anomalies', upgradeAnomaly)),
  );
}

/** Before 0.5.0, if a check had one kind of anomaly and kept only some of them, only its summary had their number. */
function withKinds(check: unknown): unknown {
  if (!isObject(check) || typeof check.summary !== 'string' || !Array.isArray(check.anomalies))
    return check;
  const [, count, kind = ''] = / \((\d+) × ([\w-]+)\)$/.exec(check.summary) ?? [];
  return Number(count) > check.anomalies.length
    ? { kinds: { [kind]: Number(count) }, ...check }
    : check;
}

/** Up to 0.1.0 a check did not say what it tests. Only its system knows that: `properties` is by the name of the checker. */
export function upgradeChecks(
  stored: RunResult,
  properties: ReadonlyMap<string, string> | undefined,
): RunResult {
  return { ...stored, checks: withProperties(stored.checks, properties) };
}

/** Up to 0.1.0 the sentence of a violation began with the planted bugs. A reason may repeat the sentence. */
export function withBugsAtEnd<Judged extends Pick<RunResult, 'verdict' | 'sentence'>>(
  stored: Judged,
): Judged {
  const [, bugs, finding] = /^With the (planted bugs? [^:]+): (.*)$/s.exec(stored.sentence) ?? [];
  if (stored.verdict !== 'violation' || bugs === undefined) return stored;
  const sentence = `${finding} (with the ${bugs})`;
  return mapList({ ...stored, sentence }, 'reasons', (reason) =>
    reason === stored.sentence ? sentence : reason,
  );
}

/** Up to 0.1.0 some messages began with this label, even if they were about one server. The property now replaces it. */
function withoutLabel(message: string): string {
  return message.replace(/^split brain: /, '');
}

/** Before 0.5.0 an anomaly had no clauses. If the headline of its run left out the end of its message, that end is the second reason. */
function clausesBefore(detail: unknown, message: string): Partial<Anomaly> {
  if (typeof detail !== 'string' || detail === '' || !message.endsWith(detail)) return {};
  const statement = message.slice(0, -detail.length).replace(/[:;.,]?\s$/, '');
  return statement === '' ? {} : inClauses(statement, message.slice(statement.length));
}

/** Before 0.5.0 a message that counted lost writes had no separate example. */
function exampleIn(message: string): Partial<Anomaly> {
  const match = /^[\d,]+ of [\d,]+ \w+ lost(?: (on .+?))?[;:] (.*)$/s.exec(message);
  if (match === null) return {};
  const [, where, example = ''] = match;
  return { example: where === undefined ? example : `${where}, ${example}` };
}

/** Before 0.5.0 the general table of properties had this kind, so its anomalies did not name their property. */
function propertyOf(kind: unknown): Partial<Anomaly> {
  return kind === 'zxid-used-twice' ? { property: property('Acknowledged write lost') } : {};
}

/** Returns the value unchanged if it has no such list. */
function mapList<Value>(value: Value, name: string, upgrade: (item: unknown) => unknown): Value {
  const list = isObject(value) ? value[name] : undefined;
  return Array.isArray(list) ? { ...value, [name]: list.map(upgrade) } : value;
}
