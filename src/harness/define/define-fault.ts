/** Describes a fault by async functions. It is drawn into plans as data, so it is replayed and shrunk like the others. */

import { assert } from '../../base/assert.ts';
import type { Prng } from '../../base/prng.ts';
import { settled, sleep, start, type Task } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import { checkedParams, checkedTarget, isRole } from '../generate/script.ts';
import type {
  FaultContext,
  FaultKind,
  FaultSite,
  FaultSteps,
  FaultTag,
} from '../interfaces/fault-kind.ts';
import type { ScriptTarget } from '../interfaces/script-step.ts';
import type { World } from '../interfaces/world.ts';
import { isBuiltInName } from '../nemesis/faults.ts';
import { STEP_RETRY_MS, STEP_TIMEOUT_MS, withinLimit } from '../nemesis/own-steps.ts';
import { HarnessError } from '../support/harness-error.ts';
import { isServingMode, probeModes } from '../world/shared/ensemble.ts';
import {
  checkMilliseconds,
  refuseUnknownMembers,
  requireMembers,
  withCheckedChance,
} from './required-members.ts';
import type { Node } from './system-definition.ts';

/** One use of a fault. All its functions get the same object. */
export interface Strike<Port extends string = string> {
  /** The first victim. */
  readonly node: Node<Port>;
  readonly victims: readonly Node<Port>[];
  readonly all: readonly Node<Port>[];
  /** From `draw`, or from the script. */
  readonly params: Readonly<Record<string, number | string | boolean>>;
  /** Kills a node. If it is still down after `heal`, the harness starts it. */
  stopNode(node: Node<Port>): Promise<void>;
  /** Starts a node that this fault has stopped, and does not wait until it serves. `program` gets the `variant` from now on. */
  startNode(node: Node<Port>, variant?: string): Promise<void>;
}

/** The argument of `defineFault`. */
export interface FaultDefinition<Port extends string = string, Name extends string = string> {
  /** For `--nemesis`, scripts and reports: letters, digits and dashes. */
  readonly name: Name;
  /** One sentence for `umpire list`. */
  readonly title?: string;
  /** The victims. Default: `any`, which is one node that runs. */
  readonly target?: ScriptTarget;
  /** Draws the `params`. It may only depend on its argument. */
  draw?(random: Prng): Strike['params'];
  start(strike: Strike<Port>): unknown;
  /** Also called after a `start` that failed. Leave it out for a change that stays, such as an upgrade. */
  heal?(strike: Strike<Port>): unknown;
  /**
   * Asks the system whether the fault is in effect. It is repeated, also after an error, until it returns true after
   * `start`, and false after `heal`. Without `heal`, the fault does not count if it was true before `start`.
   */
  verify(strike: Strike<Port>): boolean | Promise<boolean>;
  /** The time for the victims to serve, for `start`, for `heal`, and for each verification. Default: 30,000. */
  readonly timeoutMs?: number;
  /** Where it is drawn, it waits until the system serves, and overlaps with no other fault. */
  readonly isAlone?: boolean;
  /** It is drawn only if `--nemesis` names it. */
  readonly isOnRequest?: boolean;
}

const members = {
  name: true,
  title: true,
  target: true,
  draw: true,
  start: true,
  heal: true,
  verify: true,
  timeoutMs: true,
  isAlone: true,
  isOnRequest: true,
} as const;

/**
 * Describes a fault of one's own, for `faults` of `defineSystem`.
 *
 * @example
 * ```ts
 * import { defineFault } from 'umpire/harness';
 * export const readOnly = defineFault({
 *   name: 'read-only',
 *   start: ({ node }) => fetch(`http://${node.dial.admin}/read-only`, { method: 'PUT' }),
 *   heal: ({ node }) => fetch(`http://${node.dial.admin}/read-only`, { method: 'DELETE' }),
 *   verify: async ({ node }) => (await fetch(`http://${node.dial.admin}/read-only`)).ok,
 * });
 * ```
 */
export function defineFault<Port extends string = string, Name extends string = string>(
  definition: FaultDefinition<Port, Name>,
): FaultKind & { readonly name: Name } {
  const { name, title = 'a fault of the test file' } = definition;
  const subject = name === undefined ? 'a fault' : `the fault ${name}`;
  requireMembers(subject, definition, ['name', 'start', 'verify']);
  checkMilliseconds(subject, 'timeoutMs', definition.timeoutMs, 1);
  checkName(name);
  for (const member of ['draw', 'start', 'heal', 'verify'] as const) {
    if (['function', 'undefined'].includes(typeof definition[member])) continue;
    throw new HarnessError(
      'definition-invalid',
      `\`${member}\` of ${subject} is not a function`,
      'Pass the function itself, and do not call it.',
    );
  }
  refuseUnknownMembers(subject, definition, members);
  const tags: FaultTag[] = ['slow-steps'];
  if (definition.isAlone === true) tags.push('alone');
  return {
    name,
    title,
    family: 'own',
    tags,
    ...(definition.isOnRequest === true && { occasion: 'on-request' }),
    ...(definition.isAlone === true && { disturbs: () => true }),
    needs: isRole(definition.target)
      ? [{ of: 'addresses' }, { of: 'roles' }]
      : [{ of: 'addresses' }],
    maxHoldMs: 4000,
    draw(prng, { nodes }) {
      const target = checkedTarget(subject, definition.target ?? 'any', nodes);
      try {
        return {
          target,
          params: checkedParams(subject, definition.draw?.(withCheckedChance(prng)) ?? {}),
        };
      } catch (error) {
        throw new HarnessError(
          'draw-failed',
          `draw() of ${subject} failed`,
          'Correct it.',
          messageOf(error),
        );
      }
    },
    effect: (context) => ({
      nodes: context.victims,
      injections: [],
      expectations: [],
      steps: (site) => stepsOf(definition, strikeOf(context, site), site.world),
    }),
  };
}

/** Notes of the harness in a history have these names. */
const reserved: readonly string[] = ['phase', 'modes', 'other', 'own'];

function checkName(name: string): void {
  const isWord = typeof name === 'string' && /^[a-z][\w-]*$/i.test(name);
  if (isWord && !isBuiltInName(name) && !reserved.includes(name)) return;
  const why = isWord
    ? 'Umpire uses this name itself'
    : 'use a letter, then letters, digits and dashes';
  throw new HarnessError(
    'definition-invalid',
    `a fault cannot be called ${JSON.stringify(name)}: ${why}`,
    'Choose another name.',
  );
}

function strikeOf({ victims: ids, params }: FaultContext, site: FaultSite): Strike {
  const { machines } = site.world;
  assert(machines.kind === 'real', 'a fault with async steps runs on real machines');
  const all = machines
    .addresses()
    .map(({ node: id, host, ports, dial }): Node => ({ id, host, ports, dial }));
  const victims = ids.flatMap((id) => all.filter((node) => node.id === id));
  const change = (node: Node, act: (id: number) => Task): Promise<void> =>
    new Promise((changed, failed) => {
      if (typeof node?.id !== 'number')
        throw new TypeError(`${String(node)} is not a node; pass one of \`all\``);
      start(act(node.id), (end) => (end.state === 'failed' ? failed(end.error) : changed()));
    });
  return {
    node: victims[0] as Node,
    victims,
    all,
    params: { ...params },
    stopNode: (node) => change(node, site.stopNode),
    startNode: (node, variant) => change(node, (id) => site.startNode(id, variant)),
  };
}

function stepsOf(definition: FaultDefinition, strike: Strike, world: World): FaultSteps {
  const { timeoutMs = STEP_TIMEOUT_MS } = definition;
  function* call(name: 'start' | 'heal' | 'verify'): Task<unknown> {
    try {
      return yield* settled(Promise.resolve(definition[name]?.(strike)));
    } catch (cause) {
      throw new Error(withCause(cause), { cause });
    }
  }
  /** Returns a doubt if `verify` is true before the start. */
  function* verifyBefore(): Task<string | undefined> {
    try {
      if (!(yield* steps.verify())) return undefined;
      return 'verify() was true before start() already, so it shows no effect; let it ask for something that start() changes';
    } catch {
      // An error is no doubt, because an old version may not know the question.
      return undefined;
    }
  }
  const steps: FaultSteps = {
    evidence: 'verify() returned true',
    timeoutMs,
    *prepare(nodes) {
      yield* awaitNodes(world, nodes, timeoutMs);
      // With a heal, its verification shows that `verify` can be false.
      if (steps.heal !== undefined) return;
      const late = (): string => 'verify() did not return before start()';
      const doubt = yield* withinLimit(world, timeoutMs, verifyBefore(), late);
      if (doubt === undefined) return;
      steps.isMissed = true;
      steps.evidence = doubt;
    },
    *start() {
      yield* call('start');
    },
    *verify() {
      const answer = yield* call('verify');
      if (typeof answer === 'boolean') return answer;
      throw new Error(`it must return true or false, not a value of type ${typeof answer}`);
    },
  };
  if (definition.heal !== undefined) {
    steps.heal = function* () {
      yield* call('heal');
    };
  }
  return steps;
}

/** The end of the time is no failure, because a fault may work on a node that does not serve. */
function* awaitNodes(world: World, nodes: readonly number[], timeoutMs: number): Task {
  const deadlineNs = world.nowNs() + timeoutMs * 1e6;
  while (world.nowNs() < deadlineNs) {
    const responses = yield* probeModes(world, nodes);
    if (responses.every(({ mode }) => isServingMode(mode))) return;
    yield* sleep(world, STEP_RETRY_MS);
  }
}

/** The message of `fetch` alone does not say what failed. */
function withCause(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  return messageOf(error) + (cause === undefined ? '' : ` (${messageOf(cause)})`);
}
