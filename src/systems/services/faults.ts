/** The faults of a service that is one program. */

import { forAll } from '../../base/for-all.ts';
import type { Prng } from '../../base/prng.ts';
import {
  type BreakOrder,
  Breaks,
  drawPercent,
  type FaultContext,
  type FaultKind,
  type FaultSteps,
  type FaultTarget,
  MIN_DELAY_MS,
  PERCENT,
  type ServiceLink,
  type ServiceProgram,
  type World,
} from '../../harness/doors/basics.ts';
import { gapOf } from '../../harness/doors/simulation.ts';

interface Scene extends FaultContext {
  readonly name: string;
  readonly service: ServiceProgram;
  readonly world: World;
}

type Steps = { -readonly [Key in keyof FaultSteps]: FaultSteps[Key] };

interface Row extends Pick<FaultKind, 'title' | 'draw' | 'allowed' | 'stopsClock' | 'deposes'> {
  readonly isOfServer?: true;
  steps(scene: Scene): FaultSteps;
}

const SILENCE_MS = 500;
/** A fault waits so long for traffic. For the first half, `lose-reply` waits for a write. */
const TRAFFIC_MS = 6000;

const oneNode = (prng: Prng): FaultTarget => ({ pick: prng.pick(['leader', 'any'] as const) });
const drawNothing: Row['draw'] = () => ({ target: { pick: 'any' }, params: {} });
const drawBreaks: Row['draw'] = (prng, { nodes }) => ({
  target: { nodes: Array.from({ length: nodes }, (_, index) => index + 1) },
  params: { percent: drawPercent(prng) },
});

const rows = {
  reset: {
    title: 'the connections of the nodes with the service are reset',
    allowed: { percent: PERCENT },
    stopsClock: true,
    draw: drawBreaks,
    steps: (scene) => breakSteps(scene, 'reset'),
  },
  'lose-reply': {
    title: 'the service carries out writes, and a reset takes the place of their replies',
    allowed: { percent: PERCENT },
    stopsClock: true,
    draw: drawBreaks,
    steps: (scene) => breakSteps(scene, 'lose-reply'),
  },
  cut: {
    title: 'nothing passes between one node and the service, and neither is notified',
    deposes: true,
    draw: (prng) => ({ target: oneNode(prng), params: {} }),
    steps: (scene) => slowSteps(scene, Infinity, (link, isOn) => link.setCut(isOn)),
  },
  delay: {
    title: 'everything between one node and the service takes longer',
    allowed: { delayMs: { least: MIN_DELAY_MS, most: 10_000 } },
    draw: (prng) => ({ target: oneNode(prng), params: { delayMs: prng.int(150, 400) } }),
    steps(scene) {
      const delayMs = Number(scene.params.delayMs);
      return slowSteps(scene, 2 * delayMs, (link, isOn) => link.setDelay(isOn ? delayMs : 0));
    },
  },
  kill: {
    title: 'kill -9 of the service',
    isOfServer: true,
    stopsClock: true,
    draw: drawNothing,
    steps: (scene) => stopSteps(scene, 'kill'),
  },
  'power-loss': {
    title: 'the machine of the service loses its power',
    isOfServer: true,
    stopsClock: true,
    draw: drawNothing,
    steps: (scene) => stopSteps(scene, 'power-loss'),
  },
} as const satisfies Record<string, Row>;

/** A fault of a service, without the name of the service in front. */
export type ServiceFault = 'reset' | 'lose-reply' | 'cut' | 'delay' | 'kill' | 'power-loss';
export const SERVICE_FAULTS = Object.keys(rows) as readonly ServiceFault[];

/** The parameter of a cluster for which this service gets a mounted disk. */
export const diskSetting = (name: string): string => `${name}LosesPower`;

/** All services share one lane, because a fault of a link cannot be verified without its server. */
export function serviceFault(name: string, fault: ServiceFault): FaultKind {
  const { steps, isOfServer, ...row }: Row = rows[fault];
  return {
    allowed: {},
    ...row,
    name: `${name}-${fault}`,
    family: 'own',
    lane: 'client',
    needs: [],
    minNodes: 1,
    maxHoldMs: 6000,
    ...(fault === 'power-loss' && {
      settings: { [diskSetting(name)]: 1 },
      whyNot: (world) => gapOf(world, 'power-loss'),
    }),
    effect: (context) => ({
      nodes: isOfServer ? [] : context.victims,
      injections: [],
      expectations: [],
      steps: ({ world }) =>
        steps({
          ...context,
          name,
          world,
          service: world.used?.get(name) as unknown as ServiceProgram,
        }),
    }),
  };
}

function breakSteps(
  { name, service, world, victims, params, prng }: Scene,
  how: BreakOrder['how'],
): Steps {
  const order = { how, percent: Number(params.percent ?? 100) };
  const open = victims.map((node) => ({ node, breaks: new Breaks(order, prng) }));
  const startNs = world.nowNs();
  let ends: (() => void)[] = [];
  const steps: Steps = {
    evidence: unused(name),
    start(done) {
      ends = open.map(({ node, breaks }) => service.linkOf(node).breakConnections(breaks));
      done();
    },
    heal(done) {
      for (const end of ends.splice(0)) end();
      done();
    },
    verify(done) {
      if (ends.length === 0) return done(false);
      const waitedMs = (world.nowNs() - startNs) / 1e6;
      const seen = open.flatMap(
        ({
          node,
          breaks: {
            broken: [first],
          },
        }) => {
          if (first === undefined) return [];
          if (how === 'reset') return `node ${node} got a reset`;
          return `node ${node} lost ${first === '' ? 'a reply' : `the reply to ${first}`}`;
        },
      );
      steps.isMissed = seen.length === 0;
      if (!steps.isMissed) steps.evidence = seen.join(', ');
      else for (const { breaks } of open) breaks.prefersWrites = waitedMs < TRAFFIC_MS / 2;
      done(!steps.isMissed || waitedMs >= TRAFFIC_MS);
    },
  };
  return steps;
}

const unused = (name: string): string =>
  `no node used ${name} through the address that program() gets`;

/** Makes the round trips of the victims' links take so long. */
function slowSteps(
  scene: Scene,
  tripMs: number,
  set: (link: ServiceLink, isOn: boolean) => void,
): Steps {
  const { name, service, victims } = scene;
  const links = victims.map((node) => service.linkOf(node));
  const isCut = tripMs === Infinity;
  const setAll =
    (isOn: boolean) =>
    (done: () => void): void => {
      for (const link of links) set(link, isOn);
      done();
    };
  return whenUsed(scene, {
    evidence: `${name} ${isCut ? 'does not answer' : `takes ${tripMs} ms to answer`} through the link of node ${victims.join(', ')}`,
    start: setAll(true),
    heal: setAll(false),
    verify: (done) =>
      forAll<ServiceLink, number>(
        links,
        (link, timed) => link.roundTrip(isCut ? SILENCE_MS : tripMs + 2 * SILENCE_MS, timed),
        (times) =>
          done(
            !isCut && times.includes(Infinity)
              ? 'the link is silent'
              : Math.min(...times) >= tripMs,
          ),
      ),
  });
}

function stopSteps(scene: Scene, action: 'kill' | 'power-loss'): Steps {
  const { name, service } = scene;
  const steps: Steps = whenUsed(scene, {
    evidence: `${name} does not serve`,
    start: (done) =>
      service.change(action, (error) => {
        const evidence = action === 'kill' ? undefined : service.whyUnmet?.();
        if (evidence !== undefined) Object.assign(steps, { isMissed: true, evidence });
        done(error);
      }),
    heal: (done) => service.change('start', done),
    verify: (done) => service.isServing((isServing) => done(!isServing)),
  });
  return steps;
}

/** A fault of a service that no node uses tests nothing. */
function whenUsed({ name, service, world }: Scene, steps: Steps): Steps {
  const { start } = steps;
  const untilNs = world.nowNs() + TRAFFIC_MS * 1e6;
  steps.start = (done) => {
    if (!service.isUsed() && world.nowNs() < untilNs)
      return void world.schedule(100, () => steps.start(done));
    if (!service.isUsed()) Object.assign(steps, { isMissed: true, evidence: unused(name) });
    start(done);
  };
  return steps;
}
