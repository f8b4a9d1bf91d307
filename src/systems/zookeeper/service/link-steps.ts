/** The steps of faults of links. A cut and a delay are verified by a question through the link, and an expiry by the servers. */

import { forAll } from '../../../base/for-all.ts';
import { type FaultSteps, MIN_DELAY_MS } from '../../../harness/interfaces/fault-kind.ts';
import type { World } from '../../../harness/interfaces/world.ts';
import type { LinkCommand } from '../../../server/link/link-core.ts';
import type { Deployment, Done } from './deployment.ts';

export interface Scene {
  readonly deployment: Deployment;
  readonly world: Pick<World, 'schedule' | 'nowNs'>;
  readonly victims: readonly number[];
}

type Values = Readonly<Record<string, string>>;
type Steps = { -readonly [Key in keyof FaultSteps]: FaultSteps[Key] };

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

/** Calls back with the values of the links that did it, each with its `node`, and with the first refusal. */
function command(
  { deployment, victims }: Scene,
  sent: LinkCommand,
  done: (error: string | undefined, answers: readonly Values[]) => void,
): void {
  let error: string | undefined;
  forAll<number, Values[]>(
    victims,
    (node, answered) =>
      deployment.linkOf(node).ask(sent, (answer) => {
        if (!answer.ok) error ??= answer.reason;
        answered(answer.ok ? [{ ...answer.values, node: `${node}` }] : []);
      }),
    (answers) => done(error, answers.flat()),
  );
}

/** The time until an answer or a close, for each port of the victims' links. Infinite for silence. */
function roundTrips(scene: Scene, timeoutMs: number, done: (ms: readonly number[]) => void): void {
  const { deployment, world, victims } = scene;
  const startNs = world.nowNs();
  forAll(
    victims.flatMap((node) => deployment.linkOf(node).addresses),
    (address, timed: (ms: number) => void) =>
      deployment.askStatus(address, timeoutMs, (answer) =>
        timed(answer === undefined ? Infinity : (world.nowNs() - startNs) / 1e6),
      ),
    done,
  );
}

/** A fault of a link that no client uses tests nothing. */
function awaitUse(
  scene: Scene,
  steps: Steps,
  count: 'live' | 'handshakes',
  next: () => void,
): void {
  const { world, victims } = scene;
  const untilNs = world.nowNs() + SESSION_WAIT_MS * 1e6;
  const look = (): void =>
    command(scene, { do: 'count' }, (_, answers) => {
      if (answers.some((values) => values[count] !== '0')) next();
      else if (world.nowNs() < untilNs) world.schedule(POLL_MS, look);
      else {
        steps.isMissed = true;
        steps.evidence = `node ${victims.join(', ')} had no session through the connectString that program() gets`;
        next();
      }
    });
  look();
}

export function cutSteps(scene: Scene, needed: 'live' | 'handshakes' = 'handshakes'): Steps {
  const steps: Steps = {
    evidence: `no server answers through the link of node ${scene.victims.join(', ')}`,
    start: (done) => awaitUse(scene, steps, needed, () => command(scene, { do: 'cut' }, done)),
    heal: (done) => command(scene, { do: 'join' }, done),
    verify: (done) =>
      roundTrips(scene, SILENCE_MS, (times) => done(Math.min(...times) === Infinity)),
  };
  return steps;
}

export function resetSteps(scene: Scene): Steps {
  const untilNs = scene.world.nowNs() + SESSION_WAIT_MS * 1e6;
  const steps: Steps = {
    evidence: '',
    start: (done) => done(),
    verify: (done) =>
      command(scene, { do: 'reset' }, (_, answers) => {
        steps.isMissed = answers.every(({ ended }) => ended === '0');
        steps.evidence = `node ${scene.victims.join(', ')} ${steps.isMissed ? 'had no' : 'lost its'} connection`;
        done(!steps.isMissed || scene.world.nowNs() >= untilNs);
      }),
  };
  return steps;
}

export function delaySteps(scene: Scene, ms: number): Steps {
  const steps: Steps = {
    evidence: `answers through the link of node ${scene.victims.join(', ')} take ${2 * ms} ms longer`,
    start(done) {
      if (!Number.isSafeInteger(ms) || ms < MIN_DELAY_MS)
        done(`delayMs must be a whole number from ${MIN_DELAY_MS} on`);
      else awaitUse(scene, steps, 'handshakes', () => command(scene, { do: 'delay', ms }, done));
    },
    heal: (done) => command(scene, { do: 'delay', ms: 0 }, done),
    verify: (done) =>
      roundTrips(scene, 2 * (ms + SILENCE_MS), (times) => {
        const answered = times.filter(Number.isFinite);
        // The link's clock has whole milliseconds.
        done(answered.length === 0 ? 'the link is silent' : Math.max(...answered) >= 2 * (ms - 1));
      }),
  };
  return steps;
}

/**
 * The link stays cut for the session's whole timeout first. No real ensemble ends a session earlier, and correct applications
 * rely on that. `afterwards` runs when the session has ended.
 */
export function expireSteps(
  scene: Scene,
  afterwards: (steps: Steps, done: Done) => void = (_, done) => done(),
): Steps {
  const steps = cutSteps(scene, 'live');
  const verifyCut = steps.verify;
  steps.timeoutMs = EXPIRE_LIMIT_MS;
  steps.verify = (done) =>
    command(scene, { do: 'expire', afterTimeout: true }, (error, answers) => {
      if (error !== undefined) {
        done(error);
        return;
      }
      const ended = answers.filter(({ sessions }) => sessions !== '');
      steps.isMissed = ended.length === 0;
      for (const { sessions } of ended) steps.evidence += `, the servers ended session ${sessions}`;
      steps.verify = verifyCut;
      verifyCut((isCut) => afterwards(steps, (failure) => done(failure ?? isCut)));
    });
  return steps;
}

/** Many applications create their nodes only once for each session. */
export function lostRenewalSteps(scene: Scene): Steps {
  return expireSteps(scene, (steps, done) => {
    const match = { op: 'create', onlySuccess: true, withinMs: WRITE_WAIT_MS } as const;
    command(scene, { do: 'lose-reply', ...match }, (_, lost) => {
      steps.evidence += `, then ${lost.length === 0 ? 'it created no node' : describeLost(lost)}`;
      done();
    });
    command(scene, { do: 'join' }, () => {});
  });
}

/** Each victim loses the reply to a write, and then to a read. If all are idle, they lose that of a ping. */
export function lostReplySteps(scene: Scene): Steps {
  const lost: Values[] = [];
  const lose = (op: 'write' | 'read' | 'ping', withinMs: number, next: () => void): void =>
    command(scene, { do: 'lose-reply', op, withinMs }, (_, answers) => {
      lost.push(...answers);
      next();
    });
  const steps: Steps = {
    evidence: 'no request was answered through the connectString that program() gets',
    start: (done) => done(),
    verify(done) {
      const finish = (): void => {
        steps.isMissed = lost.length === 0;
        if (lost.length > 0) steps.evidence = describeLost(lost);
        done(true);
      };
      lose('write', WRITE_WAIT_MS, () =>
        lose('read', READ_WAIT_MS, () =>
          lost.length > 0 ? finish() : lose('ping', PING_WAIT_MS, finish),
        ),
      );
    },
  };
  return steps;
}

function describeLost(lost: readonly Values[]): string {
  return lost
    .map(({ node, op, path }) => `node ${node} lost the reply to ${op} ${path}`.trim())
    .join(', ');
}
