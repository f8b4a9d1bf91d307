"""A correct service on FastAPI and asyncpg. Each order gets one receipt, in the same transaction."""

import os

import asyncpg
from fastapi import FastAPI
from varying import varying

app = FastAPI()


@app.on_event("startup")
async def open_pool():
    # An empty pool lets the service start while its database is down.
    app.state.pool = await asyncpg.create_pool(os.environ["DATABASE_URL"], min_size=0, timeout=2, command_timeout=2)


@app.post("/orders/{order}")
async def place_order(order: int):
    async with app.state.pool.acquire(timeout=2) as connection, connection.transaction():
        is_new = await connection.fetchval("INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING RETURNING true", order)
        if is_new:
            await connection.execute("INSERT INTO receipts VALUES ($1)", order)
    return varying()
