/** Transactions in a process of its own: what it takes to read a history, and to judge it. */
import { checkRwRegister, readHistory } from '../../../src/api/checker.ts';
import { cpuMs } from './measure.ts';
import { hiddenAnomalies, snapshotHistory } from './transactions.ts';

export interface TransactionsResult {
  readonly anomaly: string;
  readonly operations: number;
  readonly verdict: string;
  readonly found: string;
  /** Least of several turns that take turns with each other. */
  readonly readMs: number;
  readonly checkedMs: number;
  readonly peakMegabytes: number;
}

const TURNS = 3;

const [readPermille, anomaly] = process.argv.slice(2);
const hidden = hiddenAnomalies.find((name) => name === anomaly) ?? 'none';
const events = snapshotHistory(Number(readPermille), hidden);
const operations = events.reduce(
  (sum, { type, value }) => sum + (type === 'ok' ? (value as readonly unknown[]).length : 0),
  0,
);
const text = events.map((event) => JSON.stringify(event)).join('\n');
let readMs = Number.POSITIVE_INFINITY;
let checkedMs = Number.POSITIVE_INFINITY;
let verdict = '';
let found = '';
for (let turn = 0; turn < TURNS; turn++) {
  const begun = process.cpuUsage();
  const history = readHistory(text);
  readMs = Math.min(readMs, cpuMs(begun));
  const read = process.cpuUsage();
  const judged = checkRwRegister(history, { level: 'snapshot-isolation', order: 'session' });
  checkedMs = Math.min(checkedMs, cpuMs(read));
  verdict = judged.verdict;
  found = judged.anomalies.map(({ name }) => name).join();
}
const peakMegabytes = process.resourceUsage().maxRSS / 1024;
const result: TransactionsResult = {
  ...{ anomaly: hidden, operations, verdict, found },
  ...{ readMs, checkedMs, peakMegabytes },
};
process.stdout.write(JSON.stringify(result));
