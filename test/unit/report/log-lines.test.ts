import { expect, test } from 'vitest';
import { logLines } from '../../../src/report/log-lines.ts';
import { sampleRun } from './sample-run.ts';

const input = sampleRun({ operations: 4 });
const shown = (text: string) => logLines({ ...input, output: [{ node: 2, time: 7, text }] })[0];

test.each([
  ['pino', '{"level":40,"time":1,"pid":9,"msg":"slow"}', 'warn', 'pid=9 time=1'],
  ['winston', '{"level":"error","message":"slow","timestamp":"x"}', 'error', 'timestamp=x'],
  [
    'zap',
    '{"level":"dpanic","ts":1.5,"msg":"slow","id":18446744073709551615}',
    'fatal',
    'id=18446744073709551615 ts=1.5',
  ],
  ['slog', '{"time":"x","level":"INFO+2","msg":"slow","at":{"a":1}}', 'info', 'at={"a":1} time=x'],
  ['logrus', '{"level":"warning","msg":"slow"}', 'warn', ''],
  [
    'MongoDB',
    '{"t":{"$date":"x"},"s":"D2",  "c":"REPL","msg":"slow"}',
    'debug',
    'c=REPL t={"$date":"x"}',
  ],
  ['a logger with its own levels', '{"level":"AUDIT","msg":"slow"}', 'audit', ''],
])('a line of %s has a level, a message and other fields', (_, line, level, fields) => {
  expect(shown(line)).toEqual({ node: 2, time: 7, level, text: 'slow', fields });
});

test.each(['WARN slow', '{"term":3}', '{"msg":"cut', '["msg"]', ''])(
  '%j stays as it is',
  (text) => {
    expect(shown(text)).toEqual({ node: 2, time: 7, text });
  },
);

test('control characters that JSON has escaped stay escapes', () => {
  expect(shown('{"msg":"a\\u001b","b":"\\u202e"}')).toMatchObject({
    text: 'a\\u001b',
    fields: 'b=\\u202e',
  });
});

test('the records of simulated servers are lines too', () => {
  const record = { node: 3, time: 9, level: 'warn', message: 'cut', fields: { zxid: 17n } };
  expect(logLines({ ...input, logRecords: [record] })).toEqual([
    { node: 3, time: 9, level: 'warn', text: 'cut', fields: 'zxid=0x11' },
  ]);
});
