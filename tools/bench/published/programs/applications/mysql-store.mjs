/** What the applications on MySQL share: a pool, and a transaction for each request. */
import mysql from 'mysql2/promise';
import { HttpError } from './rest.mjs';

const timeout = 5000;
const pool = mysql.createPool({ uri: process.env.DATABASE_URL, connectTimeout: timeout });

/** Runs `body` in a transaction. After an error the connection is closed, which also rolls back. */
export async function transaction(body) {
  const connection = await pool.getConnection();
  const query = async (sql, values) => (await connection.query({ sql, timeout }, values))[0];
  async function one(sql, values) {
    const [row] = await query(sql, values);
    if (row === undefined) throw new HttpError(404, 'Not found.');
    return row;
  }
  try {
    await query('START TRANSACTION');
    const result = await body({ query, one });
    await query('COMMIT');
    connection.release();
    return result;
  } catch (error) {
    connection.destroy();
    throw error;
  }
}
