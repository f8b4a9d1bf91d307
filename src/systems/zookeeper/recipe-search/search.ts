/** The search of the recipes with promises. Three users share one recipe, and lose their network at any of their messages. */
import type { Subject } from '../../../harness/interfaces/search.ts';
import { CaseSite } from '../../../harness/world/programs/case-site.ts';
import { sleep } from '../../../harness/world/programs/timers.ts';
import { CLIENTS, clientIndexOf, portOf } from '../case-cluster/client-network.ts';
import { Servers } from '../case-cluster/servers.ts';
import { failover } from './failover.ts';
import { type Scene, User } from './user.ts';
import { uses } from './uses.ts';

const LIMIT_MS = 600_000;
/** The last one outlasts a session. */
const OUTAGES_MS = [0, 0, 900, 5000];
/** A session that a client has given up has expired after this time. */
const SETTLE_MS = 4000;

export const recipeSearch: Subject = (choices) => {
  const [name, use] = choices.pick([
    ...Object.entries(uses),
    ...Array(3).fill(['failover', failover]),
  ]);
  const perMille = choices.pick([0, 20, 50, 100]);
  let outagesLeft = 0;
  const site: CaseSite = new CaseSite({
    seed: `${choices.seed()}`,
    watch(step, { kind }, _, { dialler }) {
      const user = users[clientIndexOf(dialler)];
      if (step !== 'sent' || kind !== 'data' || user === undefined || outagesLeft === 0) return;
      if (!choices.chance(perMille)) return;
      outagesLeft--;
      user.loseNetwork(dialler, choices.pick(OUTAGES_MS));
    },
  });
  const servers = new Servers(site, { isStandalone: choices.chance(800) });
  async function settle(): Promise<void> {
    outagesLeft = 0;
    await sleep(Math.max(0, ...users.map(({ network }) => network.backMs - site.nowMs)));
    await sleep(users.some((user) => user.network.mayExpire) ? SETTLE_MS : 100);
  }
  const shared = { recipe: name, choices, site, servers, settle };
  const users = CLIENTS.map((one) => new User(shared, one));
  const scene: Scene = { ...shared, users };

  async function main(): Promise<void> {
    while (!servers.areServing) await sleep(100);
    await Promise.all(users.map((user, index) => user.connect(portOf(index))));
    await users[0]?.client.create('/app');
    outagesLeft = choices.pick([2, 6]);
    await use(scene);
    outagesLeft = 0;
    await Promise.all(users.map(({ client }) => client.close()));
    await site.demandNothingOpen('A closed client');
  }
  site.run(site.addComputer('clients'), main, LIMIT_MS, () => `A call of ${name} never ended.`);
};
