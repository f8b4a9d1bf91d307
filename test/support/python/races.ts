// One workload for each model-planted race of races.py. FIXED=1 removes the races, and PYTHON names the interpreter.
import assert from 'node:assert';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';
import { RACES } from './race-names.ts';

const { PYTHON = '/usr/bin/python3', FIXED = '' } = process.env;

const schema = `
  CREATE TABLE counters AS SELECT id, 0 AS value FROM generate_series(0, 1) AS id;
  CREATE TABLE invoices (number INT);
  CREATE TABLE jobs (id SERIAL PRIMARY KEY, is_claimed BOOLEAN DEFAULT false);
  INSERT INTO jobs SELECT FROM generate_series(1, 20)`;

const system = defineSystem({
  name: 'races',
  command: `${PYTHON} -m uvicorn races:app --host $HOST --port $PORT --no-access-log`,
  environment: { FIXED },
  uses: { db: postgres({ schema }) },
});

// Requests race in memory only if they reach the same node.
export const options = { nodes: 1 };

export const workloads = RACES.map((name) =>
  defineWorkload(system, {
    name,
    pauseMs: 50,
    requests: { take: { method: 'POST', path: (id) => `/${name}?id=${id}` } },
    check(operations) {
      const tickets = new Set<unknown>();
      for (const { completion } of operations) {
        if (completion?.type !== 'ok') continue;
        assert(!tickets.has(completion.value), `ticket ${completion.value} was handed out twice`);
        tickets.add(completion.value);
      }
    },
  }),
);
