/** The commands that change the role of a Redis server. */
import type { Replication, ReplicationStatus } from './description.ts';
import { redisCommands } from './redis-refusals.ts';

/** Writes go on after this time, should the harness never release them. */
const HOLD_MS = 300_000;

function roleIn(info: Readonly<Record<string, string>>): ReplicationStatus['role'] {
  if (info.role === 'master') return 'primary';
  // After a full copy, a replica has a valid append-only file only when it has rewritten that file.
  const isRewriting = info.aof_rewrite_in_progress !== '0' || info.aof_rewrite_scheduled !== '0';
  return info.master_link_status === 'up' && !isRewriting ? 'following' : 'disconnected';
}

export function redisReplication(replicas: number, requirepass?: string | number): Replication {
  const { run, endSessions } = redisCommands(requirepass);
  return {
    replicas,
    fault: 'switchover',
    readVariable: 'REDIS_READ_URL',
    restartsToFollow: false,
    follow: (at, { host, port }) => run(at, `REPLICAOF ${host} ${port}`),
    promote: (at) => run(at, 'REPLICAOF NO ONE'),
    holdWrites: (at, isHeld) =>
      run(at, isHeld ? `CLIENT PAUSE ${HOLD_MS} WRITE` : 'CLIENT UNPAUSE'),
    endSessions,
    async countSessions(at) {
      // The list also has the links of the replication, and the session that asks.
      const lines = await run(at, 'CLIENT LIST');
      return lines.filter((line) => /^id=.* flags=[^MS ]* /.test(line)).length - 1;
    },
    async statusOf(at) {
      const lines = await run(at, 'INFO replication', 'INFO persistence');
      const info = Object.fromEntries(lines.map((line) => line.split(':')));
      const offset = Number(info.master_repl_offset);
      return { role: roleIn(info), history: info.master_replid, received: offset, applied: offset };
    },
    remedy: 'To keep a write, send WAIT after it, and acknowledge it only if a replica has it',
  };
}
