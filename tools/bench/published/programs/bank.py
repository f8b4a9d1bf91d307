"""Moves money between accounts in PostgreSQL, in transactions of asyncpg's pool."""
import asyncio

import asyncpg
from serve import event_loop, serve, url


async def connect():
    return await asyncpg.create_pool(url)


async def transfer(low, high, amount):
    change = 'UPDATE accounts SET balance = balance + $1 WHERE id = $2'
    async with pool.acquire() as connection:
        async with connection.transaction():
            await connection.execute(change, -amount, low)
            await asyncio.sleep(0.005)  # This stands for the application's work.
            await connection.execute(change, amount, high)


async def read():
    async with pool.acquire() as connection:
        return {row['id']: row['balance'] for row in await connection.fetch('SELECT * FROM accounts')}


run = event_loop()
pool = run(connect())
serve(transfer=lambda value: run(transfer(*value)), read=lambda _: run(read()))
