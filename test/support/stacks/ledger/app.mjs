// Takes 1 from an account, and notes that in a ledger. With BUG it reads the balance without a lock, and so loses an update.
import { createServer } from 'node:http';
import mysql from 'mysql2/promise';

const { BUG, DATABASE_URL, PORT = 8000, HOST } = process.env;
const pool = mysql.createPool(DATABASE_URL);

async function pay(reference) {
  const connection = await pool.getConnection();
  try {
    await connection.beginTransaction();
    const [[{ balance }]] = await connection.execute(`SELECT balance FROM accounts WHERE id = ?${BUG ? '' : ' FOR UPDATE'}`, [1]);
    await connection.query('UPDATE `accounts` SET balance = ? WHERE id = 1', [balance - 1]);
    await connection.execute('INSERT INTO ledger (reference) VALUES (?)', [reference]);
    await connection.commit();
    connection.release();
  } catch (error) {
    connection.destroy();
    throw error;
  }
}

createServer((request, response) => {
  const done = request.method === 'POST' ? pay(Number(request.url.slice(1))) : Promise.resolve();
  done.then(
    () => response.end(),
    (error) => response.writeHead(500).end(error.message),
  );
}).listen(Number(PORT), HOST);
