/** The connection of coordinators and workers to Redis. */
import type * as BullMq from 'bullmq';
import type { Redis } from 'ioredis';
import { messageOf } from '../../base/thrown.ts';
import { whyNotUsable } from '../../build/optional-packages.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { refusalOf } from './refusal.ts';

export interface CampaignRedis {
  readonly client: Redis;
  readonly bullmq: typeof BullMq;
  /** Without its password. */
  readonly shown: string;
}

const ANSWER_MAX_MS = 10_000;

/**
 * Rejects with a HarnessError if Redis does not respond at `url`. Later the client connects again by itself, and `say` gets
 * a line when the connection is lost and when it is back. After `signal` aborts it does not connect again, and what waits for
 * Redis is rejected.
 */
export async function openRedis(
  url: string,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<CampaignRedis> {
  const shown = withoutPassword(url);
  const unusable = whyNotUsable(['bullmq', 'ioredis']);
  if (unusable !== undefined) {
    throw new HarnessError(
      'packages-missing',
      'Campaigns need packages that Umpire does not include.',
      unusable.remedy,
      unusable.why,
    );
  }
  const [bullmq, ioredis] = await Promise.all([import('bullmq'), import('ioredis')]);
  const client = new ioredis.Redis(url, { lazyConnect: true, maxRetriesPerRequest: null });
  const { db = 0 } = client.options;
  let problem = '';
  client.on('error', (error) => {
    problem = messageOf(error);
  });
  const timer = setTimeout(() => {
    problem = `It is silent for ${ANSWER_MAX_MS / 1000} seconds.`;
    client.disconnect();
  }, ANSWER_MAX_MS);
  try {
    await client.connect();
    await client.ping();
    // If its own SELECT fails, the client goes on in database 0.
    if (db !== 0) await client.select(db);
  } catch (error) {
    client.disconnect();
    if (isOfSelect(error)) {
      throw new HarnessError(
        'no-database',
        `Redis at ${shown} refuses database ${db}.`,
        'Name another database, or leave the number out to use database 0.',
        messageOf(error),
      );
    }
    throw (
      refusalOf(error, shown) ??
      new HarnessError(
        'no-redis',
        `Redis does not respond at ${shown}.`,
        'Start redis-server, or name another address with --redis.',
        problem === '' ? messageOf(error) : problem,
      )
    );
  } finally {
    clearTimeout(timer);
  }
  signal.addEventListener('abort', () => {
    if (client.status !== 'ready') client.disconnect();
  });
  let isLost = false;
  client.on('close', () => {
    if (signal.aborted) client.disconnect();
    else if (!isLost) say(`✕ Redis does not respond at ${shown}: waiting for it`);
    isLost = true;
  });
  client.on('ready', () => {
    if (isLost) say('✓ Redis responds again');
    isLost = false;
  });
  return { client, bullmq, shown };
}

const isOfSelect = (error: unknown): boolean =>
  (error as { command?: { name: string } }).command?.name === 'select';

export function closeRedis({ client }: CampaignRedis): void {
  client.removeAllListeners('close');
  client.disconnect();
}

function withoutPassword(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (
    url === undefined ||
    !/^rediss?:$/.test(url.protocol) ||
    url.hostname === '' ||
    !/^\/?\d*\/?$/.test(url.pathname)
  ) {
    // The text is not shown: it may contain a password.
    throw new HarnessError(
      'bad-redis-url',
      'The address of Redis is not a URL that Umpire can read.',
      'Write redis://host:port, or redis://user:password@host:port, or rediss:// for TLS. A database is a number: /3.',
    );
  }
  if (url.password !== '') url.password = '***';
  return url.href;
}
