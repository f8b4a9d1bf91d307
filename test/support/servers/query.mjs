/** query.mjs URL SQL: prints the rows of one statement. */
import pg from 'pg';

const [connectionString, sql] = process.argv.slice(2);
const client = new pg.Client({ connectionString });
await client.connect();
const { rows } = await client.query(sql);
console.log(JSON.stringify(rows));
await client.end();
