/** The published bugs of applications on MongoDB. Each is rebuilt as a model-written REST service. */
import type { Bug } from './bugs.ts';

const reports: readonly Pick<Bug, 'id' | 'library' | 'report' | 'bug'>[] = [
  {
    id: 'deathstarbench',
    library: 'DeathStarBench',
    report: 'https://github.com/delimitrou/DeathStarBench/pull/35',
    bug: 'Two first posts of a user both find no timeline and insert one, so one post fails with a duplicate key.',
  },
  {
    id: 'fitmart',
    library: 'FitMart',
    report: 'https://github.com/parthbuilds-community/FitMart/issues/259',
    bug: 'An order and its stock are written without a transaction, so a crash leaves an order whose stock was not taken.',
  },
];

export const mongodbBugs: readonly Bug[] = reports.map((report) => ({
  ...report,
  buggy: 'application@buggy',
  fixed: 'application@fixed',
  test: `applications/${report.id}.mjs`,
  set: 'mongodb',
}));
