// Runs failing.py. FAILS is start, always, later or main.
import { defineSystem, defineWorkload } from 'umpire/harness';

const { FAILS = '' } = process.env;
const server = FAILS === 'main' ? 'failing.py' : '-m gunicorn failing:app --bind $HOST:$PORT';
const system = defineSystem({ command: `/usr/bin/python3 ${server}`, environment: { FAILS } });

export const workload = defineWorkload(system, {
  name: 'home',
  pauseMs: 100,
  progressMs: 1000,
  requests: { home: { path: '/' } },
  check() {},
});
