/** What the checkers check that a test file names as functions. Each sentence completes "it checks that …". */
import type { CheckResult } from './verdict.ts';

const promises: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'set-full': 'each element that was added is in the last reads, and only once',
    'total-queue': 'every acknowledged value comes out, and no value that was not put in',
    'unique-ids': 'no id is given twice',
    'counter-bounds':
      'every read lies between the least and the greatest sum that was possible during it',
    'g-counter':
      'every final read is the sum of all acknowledged adds and of some adds without a response',
    'pn-counter':
      'every final read is the sum of all acknowledged adds and of some adds without a response',
    kafka:
      'every log has one order, no acknowledged record is lost, and consumers read without gaps',
    bank: 'in every read, the balances add up to the expected total',
    'long-fork': 'all reads see the writes in one order',
    causal: 'each operation on a register sees the one that it is linked to',
    'causal-reverse': 'a read that sees a write also sees what was acknowledged before that write',
    'list-append': 'the transactions on lists keep their isolation level',
    'rw-register': 'the transactions on registers keep their isolation level',
    'fresh-reads': 'a read shows at least the writes that were acknowledged before it began',
    stats: 'every kind of operation succeeds at least once',
    'unhandled-errors': 'no operation fails with an unexpected error',
  }),
);

export const promiseOfCheck = ({ checker }: CheckResult): string | undefined =>
  promises.get(checker);
