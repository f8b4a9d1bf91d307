/** sessions.mjs URL IDLE VISITS: keeps so many sessions idle, while others begin and end one after the other. */
import pg from 'pg';

const [connectionString, idleCount, visits] = process.argv.slice(2);

async function connected() {
  const client = new pg.Client({ connectionString });
  await client.connect();
  return client;
}

for (let count = 0; count < Number(idleCount); count++) await connected();
for (let count = 0; count < Number(visits); count++) await (await connected()).end();
process.exit();
