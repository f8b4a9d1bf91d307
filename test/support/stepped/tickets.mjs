// A node, a service and the clients are all Python programs.
import { checkUniqueIds } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { service } from 'umpire/services';

const command = ['/usr/bin/python3', `${import.meta.dirname}/tickets.py`];
const at = (ROLE, HOST, port) => ({ ROLE, HOST, PORT: `${port}` });

const system = defineSystem({
  name: 'tickets',
  ports: { http: 7000 },
  uses: { counter: service({ program: ({ host, port }) => ({ command, environment: at('service', host, port) }) }) },
  program: ({ host, ports }, _all, { counter }) => ({
    command,
    environment: { ...at('node', host, ports.http), MOST: process.env.MOST ?? '1000000', SERVICE_HOST: counter.host, SERVICE_PORT: `${counter.port}` },
  }),
  client: { command, environment: { ROLE: 'client' } },
});

export const workload = defineWorkload(system, {
  name: 'numbers',
  pauseMs: 100,
  draw: () => ({ f: 'generate' }),
  check: checkUniqueIds,
});
