/** What the tests of applications share. */
import { postgres } from 'umpire/services';
import { systemOf } from '../glue.mjs';

export { isFixed } from '../../programs/library.mjs';
export { call, remote } from '../glue.mjs';

/** Nodes that run a file of `programs/applications`. `uses` has `db`, `redis` or both. */
export const applicationOf = (name, uses) => systemOf(`applications/${name}`, uses.db, { name, uses });

// Without these, a node that vanishes inside a transaction keeps its locks for two hours.
const settings = { tcp_keepalives_idle: 10, idle_in_transaction_session_timeout: '10s' };

export const database = (schema) => postgres({ schema, settings });
