/** The rows of both tables of controls for MongoDB. rows.ts describes a row. */
import { sized } from '../setup/size.ts';
import { SERVICE_FAULTS } from './service-faults.ts';

const LONE = { settings: { net: { maxIncomingConnections: 40 } } };
const THREE = { replicas: 2 };

const row = (database, faults, forMs = 500) => ({
  title: `${faults.join(', ')} on ${database === THREE ? 'three members' : 'one member'}`,
  system: 'mongodb',
  world: 'simulation',
  database,
  script: faults.map((fault) => ({ fault: `db-${fault}`, afterMs: 700, forMs })),
  members: { pauseMs: 20, catchUpMs: 2000, progressMs: 5000 },
  timeLimitMs: 1000,
  nodes: 1,
  concurrency: 1,
});

/** Only its fault causes the error that the program hides. */
export const brokenRows = [
  { ...row(LONE, ['cancel']), bug: 11_601, concurrency: 3 },
  { ...row(LONE, ['terminate']), bug: 251 },
  { ...row(LONE, ['conflict']), bug: 112 },
  { ...row(LONE, ['read-only']), bug: 10_107 },
  { ...row(LONE, ['full'], 3000), bug: 'MongoServerSelectionError' },
  { ...row(THREE, ['step-down']), bug: 'knows one server', sentence: /^Unavailable/ },
  { ...row(THREE, ['failover']), bug: 'w: 1', reason: /acknowledged writes with w: 1/ },
];

export const correctRows = [
  row(LONE, ['cancel', 'terminate', 'conflict', 'read-only', 'full', 'lose-reply', 'power-loss']),
  row(THREE, ['step-down', 'failover']),
  ...sized(
    [],
    [LONE, THREE].flatMap((database) =>
      SERVICE_FAULTS.filter((name) => name !== 'blackhole').map((name) =>
        row(database, [name], 15_000),
      ),
    ),
  ),
];
