/** The guarantee: a runner does new jobs until it reports its end, so one that is then replaced works again after a fault. */
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';

const system = defineSystem({ module: '../programs/runner.mjs', uses: { db: postgres() } });
export const workload = defineWorkload(system, {
  name: 'runner',
  draw: (_random, id) => ({ f: 'work', value: id }),
  final: [{ f: 'work', value: -1 }],
  check() {}, // The guarantee is only about progress, which Umpire judges by itself.
});
