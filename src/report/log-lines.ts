/** The logs of all nodes as one list. A JSON line is divided into its level, its message and its other fields. */
import { printable } from '../base/plain-text.ts';
import { fieldsOfLine, fieldText, type LogFields } from '../harness/output/json-line.ts';
import { type OutputLine, TimedOutput } from '../harness/output/timed-output.ts';
import { toJson } from '../harness/plan/plan-hash.ts';
import type { ReportInput } from './input.ts';
import type { PayloadLine } from './payload.ts';

/** The names that pino, bunyan, winston, zap, slog, logrus, zerolog, hclog and MongoDB give these fields. */
const MESSAGE_NAMES = ['msg', 'message', '@message', 'M'];
const LEVEL_NAMES = ['level', 'severity', '@level', 'log.level', 'L', 's'];
const TIME_NAMES = ['time', 'timestamp', '@timestamp', 'ts', 'T', 't'];

/** The numbers are those of pino and bunyan, and the letters are those of MongoDB. */
const LEVELS: readonly (readonly [RegExp, string])[] = [
  [/^(10|20|d\d?|trace|debug|verbose|silly)$/, 'debug'],
  [/^(30|i|info|notice)$/, 'info'],
  [/^(40|w|warn|warning)$/, 'warn'],
  [/^(50|e|err|error)$/, 'error'],
  [/^(60|f|fatal|d?panic|crit|critical)$/, 'fatal'],
];

export function logLines({ output, logRecords = [] }: ReportInput): PayloadLine[] {
  return (output ?? asOutput(logRecords)).map(({ text: whole, ...line }) => {
    const text = line.source === undefined ? whole : whole.slice(`${line.source}: `.length);
    return { ...line, ...(partsOf(fieldsOfLine(text) ?? {}) ?? { text: printable(text) }) };
  });
}

/** The records of simulated servers get the form and the bounds of printed lines. */
function asOutput(records: NonNullable<ReportInput['logRecords']>): readonly OutputLine[] {
  const output = new TimedOutput();
  for (const { node, time, level, message, fields } of records)
    output.add(node, time, toJson({ ...fields, level, msg: message }));
  return output.lines();
}

/** Returns undefined if the object has no message. The list has the times of the run, so the line's own time comes last. */
function partsOf(fields: LogFields): Pick<PayloadLine, 'level' | 'text' | 'fields'> | undefined {
  const [message, level, time] = [MESSAGE_NAMES, LEVEL_NAMES, TIME_NAMES].map((names) =>
    names.find((name) => Object.hasOwn(fields, name)),
  );
  if (message === undefined) return undefined;
  const pair = (name: string): string => printable(`${name}=${fieldText(fields[name])}`);
  const others = Object.keys(fields).filter((name) => ![message, level, time].includes(name));
  return {
    text: printable(fieldText(fields[message])),
    ...(level !== undefined && { level: levelOf(fields[level]) }),
    fields: [...others, ...(time === undefined ? [] : [time])].map(pair).join(' '),
  };
}

function levelOf(value: unknown): string {
  // slog writes levels between the usual ones as `WARN+2`.
  const word = fieldText(value)
    .toLowerCase()
    .replace(/[+-]\d+$/, '');
  return LEVELS.find(([pattern]) => pattern.test(word))?.[1] ?? printable(word);
}
