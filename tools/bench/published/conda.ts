/** The bugs of Python libraries, whose releases come from conda-forge. */
import type { Bug } from './bugs.ts';

/** What both versions of a package need beside it. A compiled release that is not listed here selects its own Python. */
export const companions: Readonly<Record<string, readonly string[]>> = {
  aiohttp: ['python=3.12'],
  kombu: ['python=3.10', 'celery', 'redis-py=5.2.1'],
  rq: ['python=3.11', 'redis-py=5.2.1'],
  urllib3: ['python=3.12'],
};

export const condaBugs: readonly Bug[] = [
  {
    id: 'asyncpg-pool-leak',
    library: 'asyncpg',
    buggy: 'conda:asyncpg@0.18.1',
    fixed: 'conda:asyncpg@0.31.0',
    report: 'https://github.com/MagicStack/asyncpg/issues/385',
    bug: 'A connection that ends while it is in use never returns to the pool, until none is left.',
    test: 'bank.mjs',
    set: 'third',
  },
  {
    id: 'urllib3-short-body',
    library: 'urllib3',
    buggy: 'conda:urllib3@1.26.20',
    fixed: 'conda:urllib3@2.8.0',
    report: 'https://github.com/urllib3/urllib3/issues/311',
    bug: 'A streamed body ends without an error if its connection closes before the announced length.',
    test: 'replies.mjs',
    set: 'third',
  },
  {
    id: 'aiohttp-upload-retry',
    library: 'aiohttp',
    buggy: 'conda:aiohttp@3.13.5',
    fixed: 'conda:aiohttp@3.14.5',
    report: 'https://github.com/aio-libs/aiohttp/issues/13329',
    bug: 'An upload that loses its connection is repeated with only the unread rest of its file.',
    test: 'replies.mjs',
    set: 'third',
  },
  {
    id: 'celery-reconnect',
    library: 'Celery',
    buggy: 'conda:kombu@5.3.3',
    fixed: 'conda:kombu@5.6.2',
    report: 'https://github.com/celery/kombu/pull/2007',
    bug: 'A worker takes no more tasks after it has reconnected to Redis.',
    test: 'pubsub.mjs',
    set: 'third',
  },
  {
    id: 'rq-commands',
    library: 'RQ',
    buggy: 'conda:rq@1.9.0',
    fixed: 'conda:rq@2.4.1',
    report: 'https://github.com/rq/rq/issues/1836',
    bug: 'A worker hears no more commands after it has lost its connection to Redis.',
    test: 'pubsub.mjs',
    set: 'third',
  },
];
