import { describe, expect, it } from 'vitest';
import type { HistoryEntry } from '../../../src/checker/history.ts';
import type { Anomaly } from '../../../src/checker/verdict.ts';
import { buildPayload } from '../../../src/report/build-payload.ts';
import type { ReportInput } from '../../../src/report/input.ts';
import { reportOperations } from '../../../src/report/operations.ts';
import { operationTypes, type Payload, type PayloadAnomaly } from '../../../src/report/payload.ts';
import { serverTimeline } from '../../../src/report/server-spans.ts';
import { sampleRun } from './sample-run.ts';

const invoke = (index: number, process: number, time: number): HistoryEntry => ({
  index,
  process,
  type: 'invoke',
  f: 'write',
  key: '/a',
  time,
});
const complete = (
  index: number,
  process: number,
  time: number,
  type: 'ok' | 'fail' | 'info',
  error?: string,
): HistoryEntry => ({
  index,
  process,
  type,
  f: 'write',
  key: '/a',
  time,
  ...(error === undefined ? {} : { error }),
});

describe('pairing', () => {
  it('keeps the order of invocation and what never completed', () => {
    const operations = reportOperations({
      history: [
        invoke(0, 0, 10),
        invoke(1, 1, 20),
        { index: 2, process: 'nemesis', type: 'info', f: 'kill', time: 25 },
        complete(3, 1, 30, 'ok'),
      ],
    });
    expect(operations.map(({ outcome }) => outcome)).toEqual(['pending', 'ok']);
    expect(operations[1]?.completion?.index).toBe(3);
  });
});

describe('payload', () => {
  it('gives back every operation', () => {
    const input = sampleRun({ operations: 500 });
    const { operations: columns, texts } = buildPayload(input);
    const operations = reportOperations(input);
    expect(columns.start.length).toBe(operations.length);
    let time = 0;
    let index = 0;
    for (const [row, operation] of operations.entries()) {
      time += columns.start[row] as number;
      index += columns.index[row] as number;
      expect(time).toBe(operation.invoke.time);
      expect(index).toBe(operation.invoke.index);
      expect(operationTypes[columns.type[row] as number]).toBe(operation.outcome);
      expect(texts[columns.key[row] as number]).toBe(operation.invoke.key);
      expect(texts[columns.error[row] as number]).toBe(operation.completion?.error ?? '');
    }
  });

  it('links anomalies to rows, whether they name invocation or completion', () => {
    const input = sampleRun({ operations: 500 });
    const operations = reportOperations(input);
    const [anomaly] = buildPayload(input).anomalies;
    const wanted = input.result.checks[0]?.anomalies[0]?.entries[0];
    const row = anomaly?.rows[0] as number;
    expect([operations[row]?.invoke.index, operations[row]?.completion?.index]).toContain(wanted);
  });
});

describe('server timeline', () => {
  it('shows the role, the epoch and the time between two incarnations', () => {
    const input = sampleRun({ operations: 500 });
    const { spans, marks } = serverTimeline(input, 30_000_000_000);
    const leading = spans.filter(({ role, from, to }) => role === 'leading' && to - from > 1e8);
    expect(leading.map(({ node, epoch }) => [node, epoch])).toEqual([
      [1, 1],
      [2, 3],
      [3, 2],
    ]);
    expect(spans.filter(({ role }) => role === 'elected')).toHaveLength(leading.length);
    expect(spans.filter(({ role }) => role === 'down').map(({ node }) => node)).toEqual([1, 2, 3]);
    expect(marks.some(({ text }) => text === 'leader of epoch 2, quorum 2 3')).toBe(true);
    for (const node of [1, 2, 3]) {
      const own = spans.filter((span) => span.node === node);
      for (const [position, span] of own.slice(1).entries()) {
        expect(span.from).toBe(own[position]?.to);
      }
    }
  });
});

describe('the axis of time', () => {
  const input = sampleRun({ operations: 40 });
  const last = input.history.at(-1)?.time ?? 0;
  const withAnomaly = (anomaly: Partial<Anomaly>, events = input.events): Payload => {
    const found = { kind: 'late', message: 'it shows late', entries: [], ...anomaly };
    const result = { ...input.result, checks: [{ ...input.result.checks[0], anomalies: [found] }] };
    return buildPayload({ ...input, result, events });
  };
  const mainOf = ({ anomalies, main }: Payload): PayloadAnomaly | undefined => anomalies[main];

  it('goes on to an anomaly beyond the last operation, which the headline names', () => {
    const payload = withAnomaly({ time: last + 9e9 });
    expect(payload.end).toBe(last + 9e9);
    expect(mainOf(payload)).toMatchObject({ kind: 'late', time: last + 9e9 });
  });

  const withEvent = (time: number, zxid: string): ReportInput['events'] => {
    const lines = input.events.get(1) ?? [];
    const event = { ...lines.at(-1), time, args: { zxid } } as (typeof lines)[number];
    return new Map([...input.events, [1, [...lines, event]] as const]);
  };

  it('goes on to the last event of a server', () => {
    expect(withAnomaly({}, withEvent(last + 5e9, '0x1')).end).toBe(last + 5e9);
  });

  it('gives every anomaly a time: of its entries, of its zxid, or the end of the run', () => {
    const [, entry] = input.history;
    expect(mainOf(withAnomaly({ entries: [entry?.index ?? 0] }))?.time).toBe(entry?.time);
    const events = withEvent(last + 5e9, '0xabc');
    expect(mainOf(withAnomaly({ zxid: '0xabc' }, events))?.time).toBe(last + 5e9);
    const unplaced = withAnomaly({});
    expect(mainOf(unplaced)?.time).toBe(unplaced.end);
  });
});

it('ends the time axis before the idle time, unless a finding needs it', () => {
  const sample = sampleRun({ operations: 10, verdict: 'pass' });
  const index = sample.history.length;
  const look: HistoryEntry = {
    index,
    process: 'nemesis',
    type: 'info',
    f: 'invariant',
    time: 9e11,
  };
  const history = [...sample.history, look];
  expect(buildPayload({ ...sample, history }).end).toBe(buildPayload(sample).end);

  const anomalies = [{ kind: 'rows', message: 'the query returns a row', entries: [index] }];
  const checks = sample.result.checks.map((check) => ({ ...check, anomalies }));
  expect(buildPayload({ ...sample, history, result: { ...sample.result, checks } }).end).toBe(9e11);
});
