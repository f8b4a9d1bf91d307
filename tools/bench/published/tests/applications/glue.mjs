/** What the tests of applications share. */
import { defineSystem } from 'umpire/harness';
import { mysql, postgres } from 'umpire/services';
import { environment } from '../../programs/library.mjs';
import { systemOf } from '../glue.mjs';

export { isFixed } from '../../programs/library.mjs';
export { call, remote } from '../glue.mjs';

/** Nodes that run a file of `programs/applications`. `uses` has `db`, `redis` or both. */
export const applicationOf = (name, uses) => systemOf(`applications/${name}`, uses.db, { name, uses });

/**
 * A REST service of `programs/applications`, which starts with a command. `others` has the options of its other processes by name.
 * Each of them runs the same file, with its name as the argument.
 */
export function restServiceOf(name, uses, others) {
  const command = `node ../../programs/applications/${name}.mjs`;
  if (others === undefined) return defineSystem({ name, uses, environment, command });
  const processes = { web: command };
  for (const [role, options] of Object.entries(others)) processes[role] = { ...options, command: `${command} ${role}` };
  return defineSystem({ name, uses, environment, processes });
}

/** The options of a workload that state its business rule: `invariants` or `check`. PUBLISHED_ATOMIC=1 replaces them. */
export const rule = (options) => (process.env.PUBLISHED_ATOMIC === '1' ? { atomic: true } : options);

// Without these, a node that vanishes inside a transaction keeps its locks for two hours.
const settings = { tcp_keepalives_idle: 10, idle_in_transaction_session_timeout: '10s' };

export const database = (schema) => postgres({ schema, settings });

export const mysqlDatabase = (schema) => mysql({ schema, settings: { tcp_keepalive_time: 10, idle_transaction_timeout: 10 } });
