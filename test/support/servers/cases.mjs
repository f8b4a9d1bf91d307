// node cases.mjs URL CASE…: runs cases against PostgreSQL or Redis, and prints the answer of each. Real and simulated servers get the same.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import pg from 'pg';

const [url, ...names] = process.argv.slice(2);
const { hostname: host, port, password } = new URL(url);
const ROUNDS = Number(process.env.ROUNDS ?? 60);
const closers = [];

async function session(...first) {
  const client = new pg.Client(url).on('error', () => {});
  await client.connect();
  closers.push(() => client.end());
  const ask = async (...query) => Object.values((await client.query(...query)).rows?.[0] ?? {})[0];
  for (const sql of first) await ask(sql);
  return Object.assign(ask, { client });
}

function redis() {
  const client = new Redis(url).on('error', () => {});
  closers.push(() => client.disconnect());
  return client;
}

/** Returns true as soon as a round shows the anomaly. */
async function occurs(round, rounds = ROUNDS) {
  for (let number = 0; number < rounds; number++) if (await round()) return true;
  return false;
}

/** Returns undefined if the server has refused it as not serializable. */
async function attempt(ask, work) {
  try {
    return await work(ask);
  } catch (error) {
    if (error.code !== '40001') throw error;
    await ask('ROLLBACK');
  }
}

const transaction = (ask, work) =>
  attempt(ask, async () => {
    await ask('BEGIN');
    const result = await work(ask);
    await ask('COMMIT');
    return result;
  });

const RESET = 'DELETE FROM ids; UPDATE t SET n = 1';
const SHIFT = 'UPDATE t SET n = n + 3 - 2 * id';
const NEXT = 'INSERT INTO ids SELECT coalesce(max(id), 0) + 1 FROM ids RETURNING id';
const both = (sessions, work) => Promise.all(sessions.map(work));

/** Each gets two sessions at one level of isolation, and a third one that looks. */
const anomalies = {
  async 'lost update'(two, look) {
    const add = async (ask) => await ask('UPDATE t SET n = $1 WHERE id = 1 RETURNING 1', [1 + (await ask('SELECT n FROM t WHERE id = 1'))]);
    const done = await both(two, (ask) => transaction(ask, add));
    return (await look('SELECT n FROM t WHERE id = 1')) !== 1 + done.filter(Boolean).length;
  },
  async 'read skew'([a, b]) {
    const read = async () => (await a('SELECT n FROM t WHERE id = 1')) + (await a('SELECT n FROM t WHERE id = 2'));
    const [sum = 2] = await Promise.all([transaction(a, read), transaction(b, () => b(SHIFT))]);
    return sum !== 2;
  },
  async 'read skew within a function'([a, b]) {
    await b('SET synchronous_commit = off');
    const sums = [];
    for (let times = 0; times < 10; times++)
      sums.push((await Promise.all([attempt(a, () => a('SELECT total()')), attempt(b, () => b(SHIFT))]))[0] ?? 2);
    return sums.some((sum) => sum !== 2);
  },
  async 'write skew'(two, look) {
    const leave = async (ask, id) => (await ask('SELECT sum(n)::int FROM t')) === 2 && (await ask(`UPDATE t SET n = 0 WHERE id = ${id}`));
    await both(two, (ask, at) => transaction(ask, () => leave(ask, at + 1)));
    return (await look('SELECT sum(n)::int FROM t')) === 0;
  },
  async 'ids that commit out of order'([a, b], look) {
    const insert = (ask) => ask("INSERT INTO ids VALUES (nextval('numbers')) RETURNING id");
    const slow = transaction(a, async () => (await insert(a), a('SELECT 1')));
    const [id, ids] = [await sleep(1).then(() => insert(b)), await look('SELECT array_agg(id) FROM ids')];
    return (await slow) !== undefined && !ids.includes(id - 1) && (await look('SELECT min(id) FROM ids')) < id;
  },
  async 'two single statements'(two) {
    const [first, second] = await both(two, (ask) => attempt(ask, () => ask(NEXT)));
    return first === second;
  },
  async 'two single statements without a flush'(two) {
    await both(two, (ask) => ask('SET synchronous_commit = off'));
    // About one attempt in sixty meets this race.
    return await occurs(() => anomalies['two single statements'](two), 6);
  },
};

async function anomaliesAt(level) {
  const look = await session(`DROP TABLE IF EXISTS t, ids; CREATE SEQUENCE IF NOT EXISTS numbers;
    CREATE TABLE ids (id INT); CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 1), (2, 1);
    CREATE OR REPLACE FUNCTION total() RETURNS INT LANGUAGE plpgsql AS $$ DECLARE a INT; b INT;
      BEGIN SELECT n INTO a FROM t WHERE id = 1; SELECT n INTO b FROM t WHERE id = 2; RETURN a + b; END $$`);
  const found = [];
  for (const [name, round] of Object.entries(anomalies)) {
    const two = await both([1, 2], () => session(`SET default_transaction_isolation = '${level}'`));
    if (await occurs(async () => (await look(RESET), round(two, look)))) found.push(name);
  }
  return found;
}

const codeOf = (promise) => promise.then(() => 'done', ({ code }) => code);

const cases = {
  'read committed': () => anomaliesAt('read committed'),
  'repeatable read': () => anomaliesAt('repeatable read'),
  serializable: () => anomaliesAt('serializable'),
  async deadlock() {
    const two = await both([1, 2], (id) => session('BEGIN', `SELECT pg_advisory_xact_lock(${id})`));
    const codes = await both(two, (ask, at) => codeOf(ask(`SELECT pg_advisory_xact_lock(${2 - at}); COMMIT`)));
    return codes.sort();
  },
  timeout: async () => codeOf((await session('SET statement_timeout = 200'))('SELECT pg_sleep(3600)')),
  async cancel() {
    const ask = await session();
    const code = codeOf(ask('SELECT pg_sleep(3600)'));
    const look = await session();
    while (!(await look("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"))) await sleep(10);
    const request = Buffer.alloc(16);
    for (const [at, word] of [16, 80_877_102, ask.client.processID, ask.client.secretKey].entries()) request.writeInt32BE(word, 4 * at);
    connect(port, host).on('error', () => {}).end(request).resume();
    return await code;
  },
  async 'large values'() {
    const text = 'abcdefg'.repeat(500_000);
    const ask = await session();
    const digest = createHash('md5').update(text).digest('hex');
    return [(await ask('SELECT md5($1)', [text])) === digest, (await ask("SELECT repeat('abcdefg', 500000)")) === text];
  },
  async 'back pressure'() {
    const [ask, look] = [await session(), await session()];
    const { stream } = ask.client.connection;
    const rows = ask.client.query("SELECT repeat('x', 100000) FROM generate_series(1, 200)");
    stream.pause();
    while (!(await look("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'ClientWrite'"))) await sleep(10);
    stream.resume();
    return (await rows).rowCount;
  },
  async notify() {
    const heard = once((await session('LISTEN news')).client, 'notification');
    await session("NOTIFY news, 'hello'");
    return (await heard)[0].payload;
  },
  async 'parallel workers'() {
    const cheap = ['parallel_setup_cost', 'parallel_tuple_cost', 'min_parallel_table_scan_size'].map((name) => `SET ${name} = 0`);
    const ask = await session('CREATE TABLE many AS SELECT generate_series(1, 20000) AS n', ...cheap);
    const [{ Plan }] = await ask('EXPLAIN (ANALYZE, FORMAT JSON) SELECT n FROM many WHERE n % 1000 = 0');
    return [Plan['Workers Launched'], Plan['Actual Rows']];
  },
  async clock() {
    const ask = await session();
    await ask("DO $$ DECLARE e TIMESTAMPTZ = clock_timestamp() + '20 ms'; BEGIN WHILE clock_timestamp() < e LOOP END LOOP; END $$");
    const [before, now] = [Date.now(), await ask('SELECT now()')];
    return [before <= now && now <= Date.now(), await ask('SELECT inet_client_addr() IS NOT NULL')];
  },
  async 'redis races'() {
    const two = [redis(), redis()];
    const losesUpdate = (isWatched) => async () => {
      await two[0].set('n', 0);
      const done = await both(two, async (one) => {
        if (isWatched) await one.watch('n');
        return await one.multi().set('n', Number(await one.get('n')) + 1).exec();
      });
      return Number(await two[0].get('n')) !== done.filter(Boolean).length;
    };
    const hasTwoHolders = (leaseMs) => async () => {
      await two[0].del('lock');
      await two[0].set('lock', 1, 'NX', 'PX', leaseMs);
      await sleep(3);
      return (await two[1].set('lock', 2, 'NX')) !== null;
    };
    const giver = redis();
    const races = {
      'lost update': losesUpdate(false),
      'lost update under WATCH': losesUpdate(true),
      'a short lease ends': hasTwoHolders(2),
      'a long lease ends': hasTwoHolders(600_000),
      async 'two pops get one element'() {
        const [popped] = await Promise.all([both(two, (one) => one.blpop('jobs', 0)), giver.rpush('jobs', 'a'), giver.rpush('jobs', 'b')]);
        return popped[0][1] === popped[1][1];
      },
      async 'the later pop wins'() {
        const [[[, first]]] = await Promise.all([both(two, (one) => one.blpop('jobs', 0)), giver.rpush('jobs', 'a', 'b')]);
        return first === 'b';
      },
    };
    const found = [];
    for (const [name, round] of Object.entries(races)) if (await occurs(round)) found.push(name);
    return found;
  },
  async 'redis pipeline'() {
    const [client, value] = [redis(), 'x'.repeat(1_000_000)];
    await client.set('large', value);
    const answers = await client.pipeline(Array(2000).fill(['incr', 'count'])).get('large').exec();
    return [answers[1999][1], answers[2000][1] === value];
  },
  async 'redis half close'() {
    const socket = connect({ port, host, allowHalfOpen: true }).end(`${password && `AUTH ${password}\r\n`}PING\r\n`);
    return Buffer.concat(await socket.toArray()).toString().replace('+OK\r\n', '');
  },
  async 'redis rewrite'() {
    const client = redis();
    await client.bgrewriteaof();
    while (!/aof_rewrite_in_progress:0/.test(await client.info())) await client.incr('meanwhile');
    await client.flushall('ASYNC');
    return /aof_last_bgrewrite_status:(\w+)/.exec(await client.info())[1];
  },
  async 'random values'() {
    if (url.startsWith('postgres')) return await (await session())('SELECT concat(random(), gen_random_uuid(), now(), pg_backend_pid())');
    const client = redis();
    await client.sadd('set', ...'abcdefghijklmnop');
    return [await client.spop('set', 5), await client.xadd('log', '*', 'a', 1), await client.info('everything')];
  },
};

for (const name of names) {
  console.log(JSON.stringify(await cases[name]()));
  await Promise.all(closers.splice(0).map((close) => close()));
}
