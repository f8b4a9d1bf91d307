/** The published bugs of applications whose tests state only requests and a business rule. Each is rebuilt as a model-written REST service. */
import type { Bug } from './bugs.ts';

const reports: readonly Pick<Bug, 'id' | 'library' | 'report' | 'bug'>[] = [
  {
    id: 'aico',
    library: 'Aico',
    report: 'https://github.com/Panafor-Ai-Team/Aico/issues/364',
    bug: 'The idempotency key of a credit never reaches the database, so a repeated request credits the wallet twice.',
  },
  {
    id: 'archivebox',
    library: 'ArchiveBox',
    report: 'https://github.com/ArchiveBox/ArchiveBox/issues/1309',
    bug: 'A snapshot that is deleted while it is queued comes back when the worker saves it.',
  },
  {
    id: 'autumn',
    library: 'Autumn',
    report: 'https://github.com/useautumn/autumn/pull/2153',
    bug: 'Deductions are removed from Redis before they are written to PostgreSQL, so a failed write loses them.',
  },
  {
    id: 'debateai',
    library: 'DebateAI',
    report: 'https://github.com/AOSSIE-Org/DebateAI/issues/475',
    bug: 'Removing a like lowers the count even if a concurrent request has already removed that like.',
  },
  {
    id: 'first-tree',
    library: 'First Tree',
    report: 'https://github.com/first-tree-ai/first-tree/issues/1650',
    bug: 'The check for the last administrator takes no lock, so concurrent demotions leave an organization without one.',
  },
  {
    id: 'friendica',
    library: 'Friendica',
    report: 'https://github.com/friendica/friendica/issues/15286',
    bug: 'The lock of the worker never expires, so no task runs again after a worker has died with the lock.',
  },
  {
    id: 'gc-notify',
    library: 'GC Notify',
    report: 'https://github.com/cds-snc/notification-api/pull/1912',
    bug: 'A slow job is taken for a dead one and started again, so both workers send its notifications.',
  },
  {
    id: 'hyperswitch',
    library: 'Hyperswitch',
    report: 'https://github.com/juspay/hyperswitch/issues/13182',
    bug: 'Concurrent refunds are validated against the same earlier refunds, so together they exceed the payment.',
  },
  {
    id: 'mattermost-remind',
    library: 'Mattermost Remind',
    report: 'https://github.com/scottleedavis/mattermost-plugin-remind/pull/218',
    bug: 'Each tick sends only the reminders of the current second, so those of a missed second are never sent.',
  },
  {
    id: 'status-list',
    library: 'Status List Server',
    report: 'https://github.com/adorsys/status-list-server/issues/223',
    bug: 'An update reads the whole list and writes it back, which erases a concurrent update.',
  },
  {
    id: 'wacrm',
    library: 'wacrm',
    report: 'https://github.com/ArnasDon/wacrm/issues/370',
    bug: 'A broadcast and its recipients are stored without a transaction, so an error leaves a broadcast without recipients.',
  },
  {
    id: 'zenml',
    library: 'ZenML',
    report: 'https://github.com/zenml-io/zenml/issues/5255',
    bug: 'An idempotency key stays in progress forever if the server dies during the request.',
  },
];

export const requestBugs: readonly Bug[] = reports.map((report) => ({
  ...report,
  buggy: 'application@buggy',
  fixed: 'application@fixed',
  test: `applications/${report.id}.mjs`,
  set: 'requests',
}));
