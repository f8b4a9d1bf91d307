/** The routes of races.py: five races in memory, and five in SQL. */
export const RACES = [
  'update-around-io',
  'update-around-computing',
  'update-around-call',
  'lazy-initialization',
  'check-then-await',
  'read-then-update',
  'lock-without-transaction',
  'check-then-insert',
  'write-skew',
  'claim-without-lock',
];
