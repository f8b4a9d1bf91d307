// A module that adds a column at its start, unless the table has it.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { hasLock, gapMs = 0, table = 'ids' } = JSON.parse(process.env.CONTROL);

export async function start({ db }) {
  const client = new pg.Client(db.url);
  await client.connect();
  if (hasLock) await client.query('SELECT pg_advisory_lock(1)');
  const { fields } = await client.query(`SELECT * FROM ${table}`);
  await sleep(gapMs);
  if (fields.length === 1) await client.query('ALTER TABLE ids ADD age INT');
  await client.end();
}

export const generate = () => randomUUID();
