/** The published bugs of applications. Each is rebuilt in a model-written program of `programs/applications`, which has both versions. */
import type { Bug } from './bugs.ts';

const reports: readonly Pick<Bug, 'id' | 'library' | 'report' | 'bug'>[] = [
  {
    id: 'claudecraft',
    library: 'World of Claudecraft',
    report: 'https://github.com/levy-street/world-of-claudecraft/issues/126',
    bug: 'BEGIN and COMMIT are sent through the pool, so the statements of a transaction use different connections.',
  },
  {
    id: 'code-org',
    library: 'Code.org',
    report: 'https://github.com/code-dot-org/code-dot-org/pull/61815',
    bug: 'Each request saves its session again, which can undo a concurrent sign-out.',
  },
  {
    id: 'dotcms',
    library: 'dotCMS',
    report: 'https://github.com/dotCMS/core/issues/22430',
    bug: 'A database error is treated as "not found", and that result is cached.',
  },
  {
    id: 'eliza',
    library: 'elizaOS',
    report: 'https://github.com/elizaOS/eliza/pull/10160',
    bug: 'A webhook is marked as seen before it is queued, so the retry of a failed delivery is dropped as a duplicate.',
  },
  {
    id: 'gim',
    library: 'gim',
    report: 'https://github.com/alberliu/gim/issues/32',
    bug: 'Messages are numbered by a counter in Redis, so numbers repeat after Redis has lost data.',
  },
  {
    id: 'hindsight',
    library: 'Hindsight',
    report: 'https://github.com/vectorize-io/hindsight/issues/991',
    bug: 'The tasks that a dead worker has claimed are never claimed again.',
  },
  {
    id: 'openbot',
    library: 'OpenBot',
    report: 'https://github.com/CopilotKit/OpenBot/issues/310',
    bug: 'A server listens again after a reconnect, but does not catch up on the notifications that it has missed.',
  },
  {
    id: 'openrisk',
    library: 'OpenRisk',
    report: 'https://github.com/opendefender/OpenRisk/issues/344',
    bug: 'The event of a change is written to the outbox after the change has committed, so a crash loses the event.',
  },
  {
    id: 'railsdevs',
    library: 'RailsDevs',
    report: 'https://github.com/joemasilotti/railsdevs.com/issues/211',
    bug: 'A job is queued before its row commits, and a worker that does not find the row discards the job.',
  },
  {
    id: 'saleor',
    library: 'Saleor',
    report: 'https://github.com/saleor/saleor/issues/543',
    bug: 'A checkout reads the stock without a lock, so concurrent checkouts allocate more than there is.',
  },
];

export const applicationBugs: readonly Bug[] = reports.map((report) => ({
  ...report,
  buggy: 'application@buggy',
  fixed: 'application@fixed',
  test: `applications/${report.id}.mjs`,
  set: 'applications',
}));
