/** A random run in which the members change while servers crash and links are cut. Reports broken promises as text. */
import { prngStream } from '../../../src/base/prng.ts';
import type { ConfigChange, Program } from '../../../src/client/core/program.ts';
import { zk } from '../../../src/client/core/zk.ts';
import type { WorldClient } from '../../../src/harness/interfaces/world.ts';
import { ChangingEnsemble, lineOf } from './changing-ensemble.ts';

const NODES = 5;
const STEPS = 50;
const all = Array.from({ length: NODES }, (_, index) => index + 1);

export interface RandomRun {
  /** Empty if all promises were kept. */
  readonly problems: readonly string[];
  readonly changes: number;
  readonly writes: number;
}

/** One client that begins again when its session has ended. Its programs run one at a time. */
class Worker {
  readonly #ensemble: ChangingEnsemble;
  #client: WorldClient;
  #isBusy = false;

  constructor(ensemble: ChangingEnsemble) {
    this.#ensemble = ensemble;
    this.#client = ensemble.client(...all);
  }

  /** Does nothing while an earlier program runs. */
  run(program: () => Program<unknown>, succeeded: () => void): void {
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.#client.run(program(), (outcome) => {
      this.#isBusy = false;
      if (outcome.ok) succeeded();
      else if (this.#client.session().state === 'lost')
        this.#client = this.#ensemble.client(...all);
    });
  }
}

/** With `hasGroups`, the servers are in groups and have weights, and each change draws them anew. */
export function runRandomly(seed: string, hasGroups = false): RandomRun {
  const groups = hasGroups ? ['group.1=1:2', 'group.2=3', 'weight.2=2'] : [];
  const ensemble = new ChangingEnsemble({ seed, nodes: NODES, members: 3, groups });
  const prng = prngStream(seed, 'membership');
  const [writer, administrator] = [new Worker(ensemble), new Worker(ensemble)];
  const written: string[] = [];
  const down = new Set<number>();
  const cuts = new Map<string, readonly [number, number]>();
  let changes = 0;
  let name = 0;

  const drawLine = (sid: number): string => lineOf(sid, prng.chance(200) ? 'observer' : undefined);
  const drawGroups = (): ConfigChange => {
    const sids = all.filter(() => prng.chance(700));
    const members = sids.map((sid) => lineOf(sid));
    const weights = sids.map((sid) => `weight.${sid}=${prng.int(0, 2)}`);
    const drawn = [1, 2, 3].map((group) => [group, [] as number[]] as const);
    for (const sid of sids) prng.pick(drawn)[1].push(sid);
    const lines = drawn.filter(([, group]) => group.length > 0);
    const list = lines.map(([group, own]) => `group.${group}=${own.join(':')}`);
    return { members: [...members, ...weights, ...list].join() };
  };
  const drawChange = (): ConfigChange => {
    if (hasGroups) return drawGroups();
    const sid = prng.int(1, NODES);
    if (prng.chance(250)) return { leaving: `${sid}` };
    if (prng.chance(333)) return { joining: drawLine(sid) };
    if (prng.chance(500)) return { joining: drawLine(sid), leaving: `${(sid % NODES) + 1}` };
    const members = all.filter(() => prng.chance(600)).map(drawLine);
    return { members: members.join() };
  };
  const join = (): void => {
    for (const [from, to] of cuts.values()) ensemble.inject({ action: 'join', from, to });
    cuts.clear();
  };
  const cut = (): void => {
    const [from, to] = [prng.int(1, NODES), prng.int(1, NODES)];
    if (from === to) return;
    for (const pair of [[from, to] as const, [to, from] as const]) {
      cuts.set(pair.join(), pair);
      ensemble.inject({ action: 'cut', from: pair[0], to: pair[1] });
    }
  };
  const crashOrStart = (): void => {
    const node = prng.int(1, NODES);
    if (down.delete(node)) ensemble.inject({ action: 'start', node });
    else if (down.size < 2) {
      down.add(node);
      ensemble.inject({ action: prng.chance(500) ? 'kill' : 'power-loss', node });
    }
  };

  ensemble.until(() => ensemble.leader !== 0);
  ensemble.ask(all, () => zk.create('/w', ''));
  for (let step = 0; step < STEPS; step++) {
    for (let pause = 0; pause < 6; pause++) {
      const own = `n${name++}`;
      writer.run(
        () => zk.create(`/w/${own}`, ''),
        () => written.push(own),
      );
      ensemble.pass(prng.int(1, 60));
    }
    const act = prng.int(0, 9);
    if (act < 4) {
      const change = drawChange();
      administrator.run(
        function* () {
          yield* zk.addAuth('digest', 'super:test');
          yield* zk.reconfig(change);
        },
        () => changes++,
      );
    } else if (act < 7) crashOrStart();
    else if (act === 7) cut();
    else if (act === 8) join();
    else ensemble.pass(prng.int(200, 3000));
  }
  join();
  for (const node of down) ensemble.inject({ action: 'start', node });
  return { problems: judge(ensemble, written), changes, writes: written.length };
}

function judge(ensemble: ChangingEnsemble, written: readonly string[]): readonly string[] {
  const problems = ensemble.exits.map(({ node, reason }) => `server ${node}: ${reason}`);
  const names = readAll(ensemble);
  if (names === undefined) return [...problems, 'no write was possible after the heal'];
  const lost = written.filter((one) => !names.has(one));
  if (lost.length > 0) problems.push(`acknowledged and lost: ${lost.join()}`);
  const applied = new Map<string, string>();
  const leaders = new Map<number, number>();
  for (const { node, act, args } of ensemble.events) {
    if (act === 'TxnApplied') {
      const effect = `${args.op} ${args.digest}`;
      if ((applied.get(args.zxid) ?? effect) !== effect) problems.push(`${args.zxid} differs`);
      applied.set(args.zxid, effect);
    } else if (act === 'LeaderEstablished') {
      if ((leaders.get(args.epoch) ?? node) !== node) problems.push(`two lead in ${args.epoch}`);
      leaders.set(args.epoch, node);
    }
  }
  return problems;
}

/** The children of /w, after a write. Undefined if the ensemble does not serve within 40 s. */
function readAll(ensemble: ChangingEnsemble): ReadonlySet<string> | undefined {
  for (let attempt = 0; attempt < 10; attempt++) {
    const outcome = ensemble.ask(all, function* () {
      yield* zk.create(`/w/last${attempt}`, '');
      yield* zk.sync('/w');
      return (yield* zk.getChildren('/w')).children;
    });
    if (outcome.ok) return new Set(outcome.value as readonly string[]);
  }
  return undefined;
}
