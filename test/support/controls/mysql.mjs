// A set in MySQL. Each write is a transaction on two tables. A `bug` that is the code of an error makes the program hide that error.
// With the `bug` keeps a read-only session, only a broken connection leaves the pool.
// With the `bug` holds a lock, the second write of its first process never commits.
import { existsSync, writeFileSync } from 'node:fs';
import mysql from 'mysql2/promise';

const { bug } = JSON.parse(process.env.CONTROL);
let pool;
let writesUntilStop = Infinity;

export function start({ db }) {
  pool = mysql.createPool(db.url);
  if (bug === 'holds a lock' && !existsSync('data/started')) writesUntilStop = 2;
  writeFileSync('data/started', '', { flush: true });
}

async function write(n) {
  const connection = await pool.getConnection();
  try {
    await connection.beginTransaction();
    await connection.query('UPDATE counter SET n = n + 1 WHERE id = 1');
    if (--writesUntilStop === 0) await new Promise(() => {});
    await connection.execute('INSERT INTO numbers VALUES (?)', [n]);
    await connection.commit();
    connection.release();
  } catch (error) {
    if (bug === 'keeps a read-only session' && !error.fatal) connection.release();
    else connection.destroy();
    throw error;
  }
}

export async function add(n) {
  try {
    await write(n);
  } catch (error) {
    if (error.code !== bug) throw error;
  }
}

export const read = async () => (await pool.query('SELECT n FROM numbers'))[0].map(({ n }) => n);
