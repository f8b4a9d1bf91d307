/** The steps of faults of links. A cut and a delay are verified by a question through the link, and an expiry by the servers. */

import type { CommandAnswer } from '../../../base/server-core.ts';
import { all, now, sleep, type Task, until } from '../../../base/task.ts';
import { type FaultSteps, MIN_DELAY_MS } from '../../../harness/interfaces/fault-kind.ts';
import type { World } from '../../../harness/interfaces/world.ts';
import type { LinkCommand } from '../../../server/link/link-core.ts';
import type { Deployment } from './deployment.ts';

export interface Scene {
  readonly deployment: Deployment;
  readonly world: Pick<World, 'schedule' | 'nowNs'>;
  readonly victims: readonly number[];
}

type Values = Readonly<Record<string, string>>;

const SILENCE_MS = 500;
/** A node may just be starting. */
const SESSION_WAIT_MS = 10_000;
const POLL_MS = 100;
const WRITE_WAIT_MS = 3000;
const READ_WAIT_MS = 1000;
/** Clients send a ping within a third of their session timeout. */
const PING_WAIT_MS = 15_000;
/** The link has its own limit, which depends on the session's timeout. */
const EXPIRE_LIMIT_MS = 600_000;

/** Returns the responses of the victims' links. The values of each have its `node`. */
function* send({ deployment, victims }: Scene, command: LinkCommand): Task<CommandAnswer[]> {
  function* ask(node: number): Task<CommandAnswer> {
    const answer = yield* until<CommandAnswer>((done) =>
      deployment.linkOf(node).ask(command, done),
    );
    return answer.ok ? { ...answer, values: { ...answer.values, node: `${node}` } } : answer;
  }
  return yield* all(victims.map(ask));
}

/** Returns the values of the links that have carried out the command. */
function* attempt(scene: Scene, command: LinkCommand): Task<Values[]> {
  const answers = yield* send(scene, command);
  return answers.flatMap((answer) => (answer.ok ? [answer.values] : []));
}

/** The same, but throws if a link refuses. */
function* order(scene: Scene, command: LinkCommand): Task<Values[]> {
  const answers = yield* send(scene, command);
  return answers.map((answer) => {
    if (!answer.ok) throw new Error(answer.reason);
    return answer.values;
  });
}

/** The time until a response or a close, for each port of the victims' links. It is infinite for silence. */
function roundTrips({ deployment, world, victims }: Scene, timeoutMs: number): Task<number[]> {
  const startNs = world.nowNs();
  const addresses = victims.flatMap((node) => deployment.linkOf(node).addresses);
  return all(
    addresses.map(function* (address) {
      const answer = yield* until<string | undefined>((done) =>
        deployment.askStatus(address, timeoutMs, done),
      );
      return answer === undefined ? Infinity : (world.nowNs() - startNs) / 1e6;
    }),
  );
}

/** A fault of a link that no client uses tests nothing. */
function* awaitUse(scene: Scene, steps: FaultSteps, count: 'live' | 'handshakes'): Task {
  const { world, victims } = scene;
  const deadlineNs = world.nowNs() + SESSION_WAIT_MS * 1e6;
  for (;;) {
    const counts = yield* attempt(scene, { do: 'count' });
    if (counts.some((values) => values[count] !== '0')) return;
    if (world.nowNs() >= deadlineNs) break;
    yield* sleep(world, POLL_MS);
  }
  steps.isMissed = true;
  steps.evidence = `node ${victims.join(', ')} had no session through the connectString that program() gets`;
}

export function cutSteps(scene: Scene, needed: 'live' | 'handshakes' = 'handshakes'): FaultSteps {
  const steps: FaultSteps = {
    evidence: `no server answers through the link of node ${scene.victims.join(', ')}`,
    *start() {
      yield* awaitUse(scene, steps, needed);
      yield* order(scene, { do: 'cut' });
    },
    *heal() {
      yield* order(scene, { do: 'join' });
    },
    *verify() {
      const times = yield* roundTrips(scene, SILENCE_MS);
      return Math.min(...times) === Infinity;
    },
  };
  return steps;
}

export function resetSteps(scene: Scene): FaultSteps {
  const deadlineNs = scene.world.nowNs() + SESSION_WAIT_MS * 1e6;
  const steps: FaultSteps = {
    evidence: '',
    start: () => now(undefined),
    *verify() {
      const answers = yield* attempt(scene, { do: 'reset' });
      steps.isMissed = answers.every(({ ended }) => ended === '0');
      steps.evidence = `node ${scene.victims.join(', ')} ${steps.isMissed ? 'had no' : 'lost its'} connection`;
      return !steps.isMissed || scene.world.nowNs() >= deadlineNs;
    },
  };
  return steps;
}

export function delaySteps(scene: Scene, ms: number): FaultSteps {
  const steps: FaultSteps = {
    evidence: `answers through the link of node ${scene.victims.join(', ')} take ${2 * ms} ms longer`,
    *start() {
      if (!Number.isSafeInteger(ms) || ms < MIN_DELAY_MS)
        throw new Error(`delayMs must be a whole number from ${MIN_DELAY_MS} on`);
      yield* awaitUse(scene, steps, 'handshakes');
      yield* order(scene, { do: 'delay', ms });
    },
    *heal() {
      yield* order(scene, { do: 'delay', ms: 0 });
    },
    *verify() {
      const times = yield* roundTrips(scene, 2 * (ms + SILENCE_MS));
      const answered = times.filter(Number.isFinite);
      if (answered.length === 0) throw new Error('the link is silent');
      // The link's clock has whole milliseconds.
      return Math.max(...answered) >= 2 * (ms - 1);
    },
  };
  return steps;
}

/**
 * The link stays cut for the session's whole timeout first. No real ensemble ends a session earlier, and correct applications
 * rely on that. `afterwards` runs when the session has ended.
 */
export function expireSteps(scene: Scene, afterwards?: (steps: FaultSteps) => Task): FaultSteps {
  const steps = cutSteps(scene, 'live');
  const verifyCut = steps.verify;
  steps.timeoutMs = EXPIRE_LIMIT_MS;
  steps.verify = function* () {
    const answers = yield* order(scene, { do: 'expire', afterTimeout: true });
    const ended = answers.filter(({ sessions }) => sessions !== '');
    steps.isMissed = ended.length === 0;
    for (const { sessions } of ended) steps.evidence += `, the servers ended session ${sessions}`;
    steps.verify = verifyCut;
    const isCut = yield* verifyCut();
    if (afterwards !== undefined) yield* afterwards(steps);
    return isCut;
  };
  return steps;
}

/** Many applications create their nodes only once for each session. */
export function lostRenewalSteps(scene: Scene): FaultSteps {
  return expireSteps(scene, function* (steps) {
    const match = { op: 'create', onlySuccess: true, withinMs: WRITE_WAIT_MS } as const;
    const [lost = []] = yield* all([
      attempt(scene, { do: 'lose-reply', ...match }),
      order(scene, { do: 'join' }),
    ]);
    steps.evidence += `, then ${lost.length === 0 ? 'it created no node' : describeLost(lost)}`;
  });
}

/** Each victim loses the reply to a write, and then to a read. If all are idle, they lose that of a ping. */
export function lostReplySteps(scene: Scene): FaultSteps {
  const lose = (op: 'write' | 'read' | 'ping', withinMs: number): Task<Values[]> =>
    attempt(scene, { do: 'lose-reply', op, withinMs });
  const steps: FaultSteps = {
    evidence: 'no request was answered through the connectString that program() gets',
    start: () => now(undefined),
    *verify() {
      const lost = yield* lose('write', WRITE_WAIT_MS);
      lost.push(...(yield* lose('read', READ_WAIT_MS)));
      if (lost.length === 0) lost.push(...(yield* lose('ping', PING_WAIT_MS)));
      steps.isMissed = lost.length === 0;
      if (lost.length > 0) steps.evidence = describeLost(lost);
      return true;
    },
  };
  return steps;
}

function describeLost(lost: readonly Values[]): string {
  return lost
    .map(({ node, op, path }) => `node ${node} lost the reply to ${op} ${path}`.trim())
    .join(', ');
}
