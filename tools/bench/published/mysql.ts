/** The published bugs of applications on MySQL or MariaDB. Each is rebuilt as a model-written REST service. */
import type { Bug } from './bugs.ts';

const reports: readonly Pick<Bug, 'id' | 'library' | 'report' | 'bug'>[] = [
  {
    id: 'ury',
    library: 'URY',
    report: 'https://github.com/ury-erp/ury/pull/366',
    bug: 'After it has locked one item, a transaction reads the other items from its old snapshot, so a finished ticket stays open.',
  },
  {
    id: 'vendure',
    library: 'Vendure',
    report: 'https://github.com/vendurehq/vendure/pull/4930',
    bug: 'Two payments read the stock without a lock, so both allocate the last units.',
  },
];

export const mysqlBugs: readonly Bug[] = reports.map((report) => ({
  ...report,
  buggy: 'application@buggy',
  fixed: 'application@fixed',
  test: `applications/${report.id}.mjs`,
  set: 'mysql',
}));
