/** Uses of the recipes with promises. Each keeps its outcomes in plain variables. */
import { isDeepStrictEqual } from 'node:util';
import { NotAttemptedError } from '../../../client/core/recipes/counter.ts';
import { type HeldLock, lockModes, lockNames } from '../../../client/core/recipes/lock.ts';
import { hasCode } from '../../../client/core/recipes/retry.ts';
import { part, toText } from '../../../client/core/zk.ts';
import { NoIdError, Segments, Snowflake } from '../../../client/ids.ts';
import * as recipes from '../../../client/recipes.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import { DIR, inTurns, type Scene, type Use, type User } from './user.ts';

interface Claim {
  readonly held: HeldLock | undefined;
  readonly isShared?: boolean;
  release(held: HeldLock): Promise<unknown>;
}

/** A living session keeps no node that its user has given up. */
async function demandNoNodes(scene: Scene): Promise<void> {
  await scene.settle();
  for (const user of scene.users) {
    const left = await user.call('getEphemerals', () => user.client.getEphemerals());
    user.demand(!left?.length, `has left ${left} behind`);
  }
}

async function contend(scene: Scene, max: number, claim: (user: User) => Promise<Claim>) {
  const holders = new Set<{ user: User; session: bigint; isShared: boolean }>();
  await inTurns(scene, async (user) => {
    const { session } = user;
    const { held, isShared = false, release } = await claim(user);
    if (held === undefined) return;
    const own = { user, session, isShared };
    const rivals = [...holders].filter(
      (one) => user.lives(session) && user.lives(one.session) && !(one.isShared && isShared),
    );
    user.demand(rivals.length < max, `holds it beside ${rivals.map((one) => one.user.name)}`);
    holders.add(own);
    await user.pause();
    holders.delete(own);
    await user.call('release', () => release(held));
  });
  await demandNoNodes(scene);
}

const lock: Use = (scene) => {
  const names = scene.choices.pick(lockNames);
  return contend(scene, 1, async (user) => {
    const own = new recipes.Lock(user.client, DIR, { names });
    const mode = scene.choices.pick(lockModes);
    const held = await user.wait(`acquire (${mode})`, (wait) => own.acquire({ ...wait, mode }));
    return { held, isShared: mode === 'shared', release: (one) => own.release(one) };
  });
};

const semaphore: Use = (scene) => {
  const max = scene.choices.pick([1, 2]);
  return contend(scene, max, async (user) => {
    const own = new recipes.Semaphore(user.client, DIR, max);
    const held = await user.wait('acquire', (wait) => own.acquire(wait));
    return { held, release: (one) => own.release(one) };
  });
};

const election: Use = (scene) =>
  contend(scene, 1, async (user) => {
    const own = new recipes.Election(user.client, DIR);
    const held = await user.wait('campaign', (wait) => own.campaign(user.name, wait));
    return {
      held,
      async release() {
        if (held === undefined) return;
        await user.call('act', async () => {
          await own.act(held, [part.setData('/app', held.path)]);
          const [leader, { data }] = await Promise.all([own.leader(), user.client.getData('/app')]);
          const isShown = leader?.id === user.name && toText(data) === held.path;
          user.demand(isShown, 'leads, but does not see its name and its write');
        });
        await own.resign(held);
      },
    };
  });

const queue: Use = async (scene) => {
  const [put, taken] = [new Set<string | null>(), new Set<string | null>()];
  let unknown = 0;
  const take = async (user: User, wait: recipes.WaitOptions) => {
    unknown++;
    const item = await new recipes.Queue(user.client, DIR).take(wait);
    unknown--;
    const text = item && toText(item.data);
    user.demand(text === undefined || !taken.has(text), `got ${text}, which was taken before`);
    return text === undefined ? undefined : taken.add(text);
  };
  await inTurns(scene, async (user, round) => {
    const text = `${user.name}${round}`;
    if (scene.choices.chance(400)) await user.wait('take', (wait) => take(user, wait), false);
    else if (await user.call('put', () => new recipes.Queue(user.client, DIR).put(text)))
      put.add(text);
  });
  await scene.settle();
  for (const user of scene.users) while (await user.call('take', () => take(user, {})));
  const lost = [...put].filter((text) => !taken.has(text));
  demand(lost.length <= unknown, `The queue has lost ${lost}.`);
};

/** The next id of an object that gives `step` ids for each request follows the last one without a gap. */
async function drawIds(
  scene: Scene,
  step: number,
  next: (user: User) => Promise<bigint | number | undefined>,
): Promise<void> {
  const given = new Set<bigint>();
  const last = new Map<User, bigint>();
  await inTurns(scene, async (user) => {
    for (let count = scene.choices.pick([1, 4]); count > 0; count--) {
      const value = await next(user);
      if (value === undefined) continue;
      const [id, before] = [BigInt(value), last.get(user) ?? 0n];
      user.demand(!given.has(id), `got the id ${id}, which was given before`);
      const fits = before % BigInt(step) === 0n ? id > before : id === before + 1n;
      user.demand(fits, `got the id ${id} after ${before}`);
      given.add(id);
      last.set(user, id);
    }
  });
}

const unless =
  (Expected: new (...args: never[]) => Error) =>
  (error: unknown): undefined => {
    if (!(error instanceof Expected)) throw error;
  };

const nextOf = <Id>(user: User, source?: { next(wait: recipes.WaitOptions): Promise<Id> }) =>
  user.wait('next', async (wait) =>
    source?.next(wait).catch((error: unknown) => {
      user.demand(!hasCode(error, 'SessionExpired'), 'got no new session for its ids');
      return unless(NoIdError)(error);
    }),
  );

const segments: Use = (scene) => {
  const size = scene.choices.pick([1, 3]);
  const own = new Map(scene.users.map((user) => [user, new Segments(user.client, DIR, size)]));
  return drawIds(scene, size, (user) => nextOf(user, own.get(user)));
};

const snowflake: Use = async (scene) => {
  const own = new Map(scene.users.map((user) => [user, new Snowflake(user.client, DIR)]));
  await drawIds(scene, 1, (user) => nextOf(user, own.get(user)));
  if (scene.choices.chance(500)) await scene.settle();
  await Promise.all(Array.from(own.values(), (ids) => ids.release({ timeoutMs: Infinity })));
  await demandNoNodes(scene);
};

const sequentialIds: Use = (scene) =>
  drawIds(scene, 1, async (user) => {
    const made = await user.call('next', () => new recipes.IdSource(user.client, DIR).next());
    return made && Number(made.id) + 1;
  });

const counter: Use = async (scene) => {
  await drawIds(scene, 1, (user) =>
    user.call('increment', () =>
      new recipes.Counter(user.client, '/app').increment().catch(unless(NotAttemptedError)),
    ),
  );
};

/** Memberships and views outlive sessions, so all users end with the true list. */
const group: Use = async (scene) => {
  const members = new Map<string, recipes.KeptRegistration>();
  const views = new Map<User, { names?: string[]; hasFirst?: boolean }>();
  const stop = new AbortController();
  const watching = scene.users.flatMap((user) => {
    const show = (view: object): void => void views.set(user, { ...views.get(user), ...view });
    return [
      new recipes.Group(user.client, DIR).watch(
        (all) => show({ names: [...all.keys()].sort() }),
        stop.signal,
      ),
      new recipes.WatchedNode(user.client, `${DIR}/a`).follow(
        (node) => show({ hasFirst: node !== undefined }),
        stop.signal,
      ),
    ];
  });
  await inTurns(scene, async (user) => {
    const own = members.get(user.name);
    members.delete(user.name);
    user.note(own === undefined ? 'joins' : 'withdraws');
    if (own === undefined)
      members.set(user.name, await new recipes.Group(user.client, DIR).join(user.name));
    else await user.call('withdraw', () => own.withdraw());
  });
  await scene.settle();
  const truth = { names: [...members.keys()].sort(), hasFirst: members.has('a') };
  for (const user of scene.users) {
    const view = views.get(user);
    const [seen, due] = [view, truth].map((one) => JSON.stringify(one));
    user.demand(isDeepStrictEqual(view, truth), `sees ${seen} instead of ${due}`);
  }
  stop.abort();
  await Promise.all([...watching, ...Array.from(members.values(), (own) => own.withdraw())]);
  await demandNoNodes(scene);
  for (const user of scene.users) {
    const own = new recipes.Group(user.client, DIR);
    const { ended } = await own.join(user.name);
    await user.closeDuring(ended, () => own.join(user.name));
  }
};

const barrier: Use = async (scene) => {
  const [keeper, ...others] = scene.users as [User, ...User[]];
  const gate = new recipes.Barrier(keeper.client, DIR);
  const repeat = async (name: 'close' | 'open'): Promise<void> => {
    while (!(await keeper.call(name, () => gate[name]().then(() => true))));
  };
  await repeat('close');
  let isOpen = false;
  const passing = inTurns({ ...scene, users: others }, async (user) => {
    await user.call('sync', () => user.client.sync('/'));
    const own = new recipes.Barrier(user.client, DIR);
    user.demand(!(await user.wait('pass', (wait) => own.pass(wait))) || isOpen, 'passed too early');
  });
  await keeper.pause();
  isOpen = true;
  await Promise.all([repeat('open'), passing]);
};

const doubleBarrier: Use = async (scene) => {
  const begun = new Set<User>();
  const inside = new Map<User, bigint>();
  await Promise.all(
    scene.users.map(async (user) => {
      const own = new recipes.DoubleBarrier(user.client, DIR, 2);
      await user.pause();
      begun.add(user);
      if (!(await user.wait('enter', (wait) => own.enter(wait), false))) return;
      user.demand(begun.size >= 2, 'entered alone');
      const before = new Map(inside.set(user, user.session));
      await user.pause();
      inside.delete(user);
      if (!(await user.wait('leave', (wait) => own.leave(wait)))) return;
      for (const [other, session] of before)
        user.demand(!inside.has(other) || !user.lives(session), `left before ${other.name}`);
    }),
  );
  await demandNoNodes(scene);
};

export const uses: Readonly<Record<string, Use>> = {
  ...{ lock, semaphore, election, queue, segments, snowflake, sequentialIds },
  ...{ counter, group, barrier, doubleBarrier },
};
