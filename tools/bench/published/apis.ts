/** The published bugs of applications that call a third party's API. Each is rebuilt as a model-written REST service. */
import type { Bug } from './bugs.ts';

const reports: readonly Pick<Bug, 'id' | 'library' | 'report' | 'bug'>[] = [
  {
    id: 'akash',
    library: 'Akash Console',
    report: 'https://github.com/akash-network/console/pull/3449',
    bug: 'A payment has no idempotency key, so a customer who retries a slow purchase is charged twice.',
  },
  {
    id: 'cargo',
    library: 'Cargo for Statamic',
    report: 'https://github.com/duncanmcclean/statamic-cargo/pull/195',
    bug: 'The checkout saves the order again after its payment call, which undoes the work of an early webhook.',
  },
];

export const apiBugs: readonly Bug[] = reports.map((report) => ({
  ...report,
  buggy: 'application@buggy',
  fixed: 'application@fixed',
  test: `applications/${report.id}.mjs`,
  set: 'apis',
}));
