/** Finds the first system call in which two runs of one seed differ. native/library/call-log.c writes a line for each call. */
import { existsSync, readFileSync } from 'node:fs';
import { OWN_FOLDER } from './launch.ts';
import { nameOfCall } from './stepper-tools.ts';

interface Call {
  readonly timeUs: number;
  readonly thread: string;
  readonly number: number;
  readonly result: string;
  /** The start of its path, or of the bytes that it has moved. */
  readonly bytes: Buffer;
}

interface Difference {
  readonly machine: string;
  readonly calls: readonly [Call, Call];
}

const NEWLINE = 10;
/** A message shows so many bytes before and after the first one that differs. */
const CONTEXT_BYTES = 40;

function callAt(log: Buffer, offset: number): Call {
  const start = log.subarray(0, offset).lastIndexOf(NEWLINE) + 1;
  const line = log.toString('latin1', start, log.indexOf(NEWLINE, start));
  const [timeUs, thread = '', number, result = '', , digits = ''] = line.split(' ');
  const bytes = Buffer.from(digits, 'hex');
  return { timeUs: Number(timeUs), thread, number: Number(number), result, bytes };
}

/** Returns -1 if one is the start of the other. */
function firstDifference(one: Buffer, other: Buffer): number {
  return one.subarray(0, other.length).findIndex((byte, at) => byte !== other[at]);
}

function describe({ number, result, bytes }: Call, differentAt: number): string {
  const shown = bytes.subarray(
    Math.max(0, differentAt - CONTEXT_BYTES),
    differentAt + CONTEXT_BYTES,
  );
  return `${nameOfCall(number)}(${shown.length === 0 ? '' : JSON.stringify(`${shown}`)}) = ${result}`;
}

/** The logs of all machines of one run. */
export class CallLogs {
  readonly #logs = new Map<string, Buffer>();

  keep(machine: string, disk: string): void {
    const path = `${disk}/${OWN_FOLDER}/calls`;
    if (existsSync(path)) this.#logs.set(machine, readFileSync(path));
  }

  /** Returns a sentence, or undefined if both runs have made the same calls. */
  differenceFrom(other: CallLogs): string | undefined {
    const differences = this.#logs.entries().flatMap(([machine, own]): Difference[] => {
      const theirs = other.#logs.get(machine) ?? Buffer.alloc(0);
      const at = firstDifference(own, theirs);
      return at < 0 ? [] : [{ machine, calls: [callAt(own, at), callAt(theirs, at)] }];
    });
    const timeOf = ({ calls }: Difference): number => Math.min(calls[0].timeUs, calls[1].timeUs);
    const [first] = [...differences].sort((one, next) => timeOf(one) - timeOf(next));
    if (first === undefined) return undefined;
    const [own, theirs] = first.calls;
    const at = Math.max(0, firstDifference(own.bytes, theirs.bytes));
    const subject = `The first system call that differs is in thread ${own.thread} of ${first.machine}`;
    return `${subject}: ${describe(own, at)} in one run, and ${describe(theirs, at)} in the other.`;
  }
}
