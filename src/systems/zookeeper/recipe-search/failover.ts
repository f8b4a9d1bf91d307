/** Uses of the elector of one active process. Its targets are slow, fail, quit and join again. */
import { ActiveStandbyElector, type Candidacy } from '../../../client/active-standby.ts';
import { SLEEP_AFTER_FAILURE_MS } from '../../../client/core/recipes/failover.ts';
import { toText } from '../../../client/core/zk.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import { sleep } from '../../../harness/world/programs/timers.ts';
import { OpCode } from '../../../wire/client.ts';
import { DIR, inTurns, type Use, type User } from './user.ts';

type Told = 'active' | 'standby' | 'neutral';

export const failover: Use = async (scene) => {
  const { choices, site } = scene;
  /** Those that would write to the shared data. */
  const writers = new Set<string>();
  /** Those that have quit in good order. */
  const retired = new Set<string>();
  const told = new Map<User, Told>();
  /** Those whose targets have yet to hear of a lost connection. */
  const cutOff = new Set<User>();
  const candidacies = new Map<User, Candidacy>();
  let failuresLeft = choices.pick([0, 0, 1, 2]);

  function join(user: User): Candidacy {
    let failure:
      | { readonly atMs: number; readonly session: bigint; isReported: boolean }
      | undefined;
    const begin = (what: string): void => {
      user.note(what);
      if (failure === undefined) return;
      user.demand(failure.isReported, 'was not told why it could not become active');
      const hasSlept = site.nowMs >= failure.atMs + SLEEP_AFTER_FAILURE_MS - 2;
      user.demand(
        hasSlept && user.session !== failure.session,
        'gave the others no chance after its failure',
      );
    };
    const mayFail = (): void => {
      if (failuresLeft === 0 || !choices.chance(400)) return;
      failuresLeft--;
      failure = { atMs: site.nowMs, session: user.session, isReported: false };
      user.note('fails');
      throw new Error('The target has failed.');
    };
    const tell = (state: Told): void => {
      user.demand(told.get(user) !== state, `was told twice that it is ${state}`);
      told.set(user, state);
    };
    told.set(user, 'neutral');
    retired.delete(user.name);
    return new ActiveStandbyElector(user.client, DIR).join(Buffer.from(user.name), {
      async fence(data) {
        const earlier = toText(data) ?? '';
        begin(`fences ${earlier}`);
        user.demand(!retired.has(earlier), `fences ${earlier}, which has quit in good order`);
        mayFail();
        writers.delete(earlier);
        await user.pause();
      },
      async becomeActive() {
        begin('becomes active');
        mayFail();
        tell('active');
        // The shared data refuses a process whose successor has come.
        if (!user.lives()) return;
        writers.delete(user.name);
        user.demand(writers.size === 0, `became active, and ${[...writers]} is not fenced`);
        writers.add(user.name);
      },
      async becomeStandby() {
        begin('stands by');
        tell('standby');
        writers.delete(user.name);
      },
      enterNeutralMode() {
        user.note('becomes neutral');
        user.demand(
          user.network.backMs > 0 || !candidacies.has(user),
          'became neutral without an outage',
        );
        cutOff.delete(user);
        tell('neutral');
      },
      couldNotBecomeActive() {
        if (failure !== undefined) failure.isReported = true;
      },
    });
  }

  async function quit(user: User, own: Candidacy, needsFencing: boolean): Promise<void> {
    user.note(needsFencing ? 'quits, and needs fencing' : 'quits');
    const isActive = told.get(user) === 'active';
    if (isActive && !needsFencing) writers.delete(user.name);
    candidacies.delete(user);
    cutOff.delete(user);
    await own.quit({ needsFencing });
    // The search itself has one listener.
    user.demand(user.client.listenerCount('disconnected') === 1, 'has quit, but still listens');
    if (user.network.backMs > 0) return;
    user.demand(!user.lives(), 'has quit, but keeps its session');
    if (isActive && !needsFencing) retired.add(user.name);
  }

  for (const user of scene.users) {
    user.client.on('disconnected', () => {
      if (candidacies.has(user) && told.get(user) !== 'neutral') cutOff.add(user);
    });
    user.client.on('connected', () => {
      // A candidate that has taken the lock first finishes its attempt to become active.
      const isBusy = told.get(user) === 'standby' && user.hasLogged(OpCode.create2);
      user.demand(!cutOff.has(user) || isBusy, 'lost its connection, and did not become neutral');
    });
  }
  await inTurns(scene, async (user) => {
    const own = candidacies.get(user);
    if (own !== undefined) await quit(user, own, choices.chance(300));
    if (own === undefined || choices.chance(700)) candidacies.set(user, join(user));
  });
  await sleep(3000);
  failuresLeft = 0;
  await scene.settle();
  await sleep(5000);
  const states = Array.from(candidacies.keys(), (user) => told.get(user)).sort();
  const isOrderly = states.every((state, at) => state === (at === 0 ? 'active' : 'standby'));
  demand(isOrderly, `Without faults, the candidates stay ${states.join(' and ')}.`);
  for (const [user, own] of candidacies) {
    candidacies.delete(user);
    await (choices.chance(500) ? quit(user, own, true) : user.closeDuring(own.ended));
  }
};
