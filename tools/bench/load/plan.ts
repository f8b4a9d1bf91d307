/** The rows of the benchmark, in sections. Each section starts its own servers. */

import { scaled } from '../scale.ts';
import type { Figures, Load, Target } from './generator.ts';
import { leaderLast, type Rig, residentMb, withServers } from './servers.ts';

export interface Run extends Rig {
  /** Measured time of a row. */
  readonly seconds: number;
  /** Time of mixed load before the rows. Reads follow for half as long. */
  readonly warmSeconds: number;
  readonly isWanted: (row: string) => boolean;
  readonly record: (row: string, figures: Figures) => void;
}

export interface Section {
  readonly rows: readonly string[];
  measure(run: Run): Promise<void>;
}

const ROW_WARMUP_SECONDS = scaled(700, 50) / 1000;
const STARTS = scaled(3);
const FAILOVERS = scaled(2);

const single = { sessions: 1, depth: 1 };
const many = { sessions: 24, depth: 1 };
const pipelined = { sessions: 12, depth: 20 };

const requests = (readPercent: number, level: Omit<Load, 'mode'>): Load => ({
  mode: 'requests',
  readPercent,
  ...level,
});

const COLD_ROW = 'cold_mixed70';
const warmRows: Readonly<Record<string, Load>> = {
  'get100.L1': requests(100, single),
  'get100.L2': requests(100, many),
  'get100.L3': requests(100, pipelined),
  'set100.L1': requests(0, single),
  'set100.L2': requests(0, many),
  'set100.L3': requests(0, pipelined),
  'create100.L3': { mode: 'creates', ...pipelined },
  'mix90.L2': requests(90, many),
  'mix90.L3': requests(90, pipelined),
  'churn.c24': { mode: 'churn', sessions: 24 },
  watch1000: { mode: 'watches', sessions: 1000 },
};

function throughput(prefix: string, serverCount: number): Section {
  return {
    rows: [COLD_ROW, ...Object.keys(warmRows)].map((name) => `${prefix}/${name}`),
    measure: (run) =>
      withServers(run, serverCount, async (servers) => {
        const { generate, seconds, warmSeconds } = run;
        const measureRow = async (name: string, load: Load): Promise<void> => {
          const row = `${prefix}/${name}`;
          if (!run.isWanted(row)) return;
          run.record(
            row,
            await generate(servers, { ...load, seconds, warmupSeconds: ROW_WARMUP_SECONDS }),
          );
        };
        for (const sizeBytes of [100, 1024]) await generate(servers, { mode: 'setup', sizeBytes });
        await measureRow(COLD_ROW, requests(70, { sessions: 12, depth: 8 }));
        await generate(servers, requests(50, { sessions: 12, depth: 8, seconds: warmSeconds }));
        await generate(
          servers,
          requests(100, { sessions: 12, depth: 16, seconds: warmSeconds / 2 }),
        );
        for (const [name, load] of Object.entries(warmRows)) await measureRow(name, load);
      }),
  };
}

function startup(name: string, serverCount: number): Section {
  const [timeRow, memoryRow] = [`startup/${name}_ms`, `startup/${name}_idle_mb`];
  return {
    rows: [timeRow, memoryRow],
    async measure(run) {
      for (let count = 0; count < STARTS; count++) {
        await withServers(run, serverCount, (servers, startMs) => {
          run.record(timeRow, { value: startMs });
          run.record(memoryRow, {
            value: servers.reduce((sum, server) => sum + residentMb(server), 0),
          });
        });
      }
    },
  };
}

const FAILOVER_ROW = 'failover/leader_kill_ms';
const failover: Section = {
  rows: [FAILOVER_ROW],
  async measure(run) {
    const killLeader = async (servers: readonly Target[]): Promise<Figures> => {
      await run.generate(servers, { mode: 'setup' });
      await run.generate(servers, requests(0, { sessions: 12, depth: 4, seconds: run.seconds }));
      return run.generate(await leaderLast(servers), { mode: 'failover', seconds: 40 });
    };
    for (let count = 0; count < FAILOVERS; count++)
      run.record(FAILOVER_ROW, await withServers(run, 3, killLeader));
  },
};

export const sections: readonly Section[] = [
  startup('solo', 1),
  startup('ens3', 3),
  throughput('solo', 1),
  throughput('ens3', 3),
  failover,
];
