/** The forms of operations whose values are lists of smaller operations: transactions, long forks and logs. */
import { isNumber } from '../history/numbers.ts';
import { isSameValue } from '../history/values.ts';
import { confirms, type Form, isNothing, isPair, isRecord, type Kind } from './forms.ts';

type Step = readonly unknown[];

export const isReadStep = (step: Step): boolean => step[0] === 'r' || step[0] === 'read';
const isWriteStep = (step: Step): boolean => step[0] === 'w' || step[0] === 'write';

const isSteps = (value: unknown, has: (step: Step) => boolean): value is readonly Step[] =>
  Array.isArray(value) && value.every((step) => Array.isArray(step) && has(step));

const steps = (words: string, has: (step: Step) => boolean): Kind => ({
  words: `a list of ${words}`,
  has: (value) => isNothing(value) || isSteps(value, has),
});

/** The answer has the steps of the request, in their order. */
function repeats(input: unknown, output: unknown, isSame: (a: Step, b: Step) => boolean): boolean {
  if (!Array.isArray(output)) return false;
  if (!Array.isArray(input)) return true;
  return input.length === output.length && input.every((step, at) => isSame(step, output[at]));
}

const isSameStep = (asked: Step, done: Step): boolean =>
  isReadStep(asked) === isReadStep(done) &&
  isSameValue(asked[1], done[1]) &&
  (isReadStep(asked) || isNothing(asked[2]) || isSameValue(asked[2], done[2]));

function transaction(
  words: string,
  isWrite: (step: Step) => boolean,
  isResult: (value: unknown) => boolean = () => true,
): Form {
  return {
    role: 'query',
    asked: steps(words, (step) =>
      isReadStep(step)
        ? step.length === 2 || step.length === 3
        : step.length === 3 && isWrite(step),
    ),
    answered: steps(
      words,
      (step) => step.length === 3 && (isReadStep(step) ? isResult(step[2]) : isWrite(step)),
    ),
    holdsAnswer: (input) =>
      isSteps(input, () => true) && input.some((step) => isReadStep(step) && !isNothing(step[2])),
    agrees: {
      words: 'its value must repeat the request, with the results of the reads',
      holds: (input, output) =>
        isNothing(output) ? isSteps(input, isWrite) : repeats(input, output, isSameStep),
    },
  };
}

export const registerTransaction: Form = transaction('["r" or "w", key, value]', isWriteStep);

export const listTransaction: Form = transaction(
  '["append", key, element] and ["r", key, list]',
  (step) => step[0] === 'append',
  (list) => isNothing(list) || Array.isArray(list),
);

const isNamed = (step: Step): boolean =>
  step.length === 3 &&
  (isReadStep(step) || isWriteStep(step)) &&
  (typeof step[1] === 'string' || isNumber(step[1]));

export const multiRegisterTransaction: Form = {
  ...registerTransaction,
  asked: {
    words: 'a list of ["read" or "write", name, value]',
    has: (value) => isSteps(value, isNamed),
  },
  keysOf: (input) => (input as readonly Step[]).map(([, name]) => name as string | number),
};

/** Jepsen's form of a write of `long-fork`: `[["w", key, value]]`. */
export const isLoneWrite = (value: unknown): value is readonly [Step] =>
  isSteps(value, (step) => step.length === 3 && isWriteStep(step)) && value.length === 1;

const isForkRead = (value: unknown): boolean =>
  isSteps(value, (step) => step.length === 2 || (step.length === 3 && isReadStep(step)));

const forkTransaction: Kind = {
  words: 'one ["w", key, value] or several ["r", key, value] in a list',
  has: (value) => isLoneWrite(value) || isSteps(value, isReadStep),
};

export const longForkForms: Readonly<Record<string, Form>> = {
  write: {
    role: 'update',
    asked: {
      words: '[key, value] or [["w", key, value]]',
      has: (value) => isLoneWrite(value) || (isPair(value) && !isSteps(value, isWriteStep)),
    },
  },
  read: {
    role: 'query',
    answered: { words: 'a list of [key, value] or of ["r", key, value]', has: isForkRead },
  },
  txn: { ...registerTransaction, asked: forkTransaction },
};

const isOffset = (value: unknown): boolean => isNothing(value) || isNumber(value);
const isMapOf = (value: unknown, has: (member: unknown) => boolean): boolean =>
  isRecord(value) && Object.values(value).every(has);
const isRecords = (value: unknown): boolean =>
  value === null ||
  isMapOf(value, (pairs) => pairs === null || isSteps(pairs, (pair) => pair.length === 2));
const offsets: Kind = {
  words: '{key: offset}',
  has: (value) => isNothing(value) || isMapOf(value, isOffset),
};

const isLogStep = (step: Step): boolean => step[0] === 'send' || step[0] === 'poll';

function isSameLogStep(asked: Step, done: Step): boolean {
  if (asked[0] !== done[0]) return false;
  if (asked[0] === 'poll') return isRecords(done[1] ?? null);
  const sent = isPair(done[2]) ? done[2][1] : done[2];
  return isSameValue(asked[1], done[1]) && isSameValue(asked[2], sent);
}

/** `isPlain` accepts the answer to a request that is not a list of steps. */
const logForm = (words: string, isPlain: (output: unknown) => boolean): Form => ({
  role: 'query',
  agrees: {
    words: `it must return ${words}the request's list as ["send", key, [offset, value]] and ["poll", records]`,
    holds: (input, output) =>
      isSteps(input, isLogStep) && input.length > 0
        ? isSteps(output, isLogStep) && repeats(input, output, isSameLogStep)
        : isPlain(output),
  },
});

const keys: Kind = {
  words: 'a list of keys',
  has: (value) => isNothing(value) || Array.isArray(value),
};

export const logForms: Readonly<Record<string, Form>> = {
  send: logForm('an offset, or ', (output) => isOffset(output) || isSteps(output, isLogStep)),
  poll: logForm('records, which are {key: [[offset, value], …]}, or ', isRecords),
  txn: logForm('', (output) => isSteps(output, isLogStep)),
  assign: { role: 'aside', asked: keys },
  subscribe: { role: 'aside', asked: keys },
  commit_offsets: {
    role: 'query',
    asked: offsets,
    answered: { ...offsets, has: (value) => offsets.has(value) || confirms(null, value) },
  },
  list_committed_offsets: { role: 'query', asked: keys, answered: offsets },
  // Jepsen's clients crash on purpose, and describe their partitions.
  crash: { role: 'aside' },
  'debug-topic-partitions': { role: 'aside' },
};
