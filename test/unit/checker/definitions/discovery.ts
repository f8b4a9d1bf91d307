/** Plain definitions of the promises of service registries. An entry's index is its time in milliseconds. */

import type { Operation } from '../../../../src/api/checker.ts';
import type { Prng } from '../../../../src/base/prng.ts';
import {
  checkAgreement,
  checkCurrentLists,
  checkNodesAnswer,
} from '../../../../src/checker/discovery/check.ts';
import type { Step } from '../jepsen/steps.ts';
import {
  type Answer,
  answer,
  asked,
  type Definition,
  drawType,
  end,
  holds,
  isBefore,
  isOk,
  isUnanswered,
  named,
  type Ops,
  start,
  times,
} from './agreement.ts';

const ADDRESSES = ['a', 'b'];
const LIMIT_MS = 2;
/** Node 1 is stopped for a moment. */
const STOPPED_AT = 9;
const faults = [{ from: STOPPED_AT * 1e6, until: STOPPED_AT * 1e6, nodes: [1], stopsNodes: true }];

/** Two providers register, perhaps confirm it, and perhaps leave or die, while a consumer looks them up. */
function draw(prng: Prng): Step[] {
  const mayConfirm = prng.chance(700);
  const parts = ADDRESSES.map((value, process): Step[] => {
    const common = { value, process };
    const first = { ...common, f: 'register', answer: { is: 'registered' }, type: drawType(prng) };
    return [
      ...(first.type === 'ok' ? [first] : [first, { ...first, type: 'ok' as const }]),
      ...times(mayConfirm ? 2 : 0, () => ({
        ...common,
        f: 'stay',
        answer: { is: 'confirmed' },
        type: drawType(prng),
      })),
      ...times(prng.int(0, 1), () => ({
        ...common,
        f: prng.pick(['leave', 'die']),
        type: drawType(prng),
      })),
    ];
  });
  const node = prng.int(1, 2);
  parts.push(times(5, () => ({ f: 'look-up', process: 2, node, type: drawType(prng) })));
  const listed = new Set<unknown>();
  return prng.shuffle(parts.flatMap((part) => part.map(() => part))).map((part) => {
    const step = part.shift() as Step;
    if (step.f === 'register') listed.add(step.value);
    if (step.f === 'leave') listed.delete(step.value);
    if (step.f !== 'look-up') return step;
    const list = ADDRESSES.filter((address) => listed.has(address) !== prng.chance(120));
    return { ...step, answer: prng.chance(100) ? [...list, ...list] : list };
  });
}

const recordedEnd = (one: Operation): number => one.completion?.index ?? Number.POSITIVE_INFINITY;

/** A list has only providers that had asked to be registered. `isRight` judges it by the operations of one provider. */
const everyList = (
  operations: Ops,
  isRight: (lookUp: Operation, own: Ops, isListed: boolean) => boolean,
): Answer =>
  holds(
    named(operations, 'look-up')
      .filter(isOk)
      .every((lookUp) =>
        ADDRESSES.every((address) => {
          const own = operations.filter((one) => asked<string>(one) === address);
          const isListed = answer<string[]>(lookUp).includes(address);
          return !(isListed && isBefore(lookUp, own[0])) && isRight(lookUp, own, isListed);
        }),
      ),
  );

const isRegisteredAt = (own: Ops, time: number): boolean =>
  named(own, 'register').some((one) => isOk(one) && end(one) <= time);

const isConfirmedAfter = (own: Ops, lookUp: Operation): boolean =>
  named(own, 'stay').some((one) => isOk(one) && isBefore(lookUp, one));

export const discoveryDefinitions: readonly Definition[] = [
  {
    name: 'current-lists',
    draw,
    check: checkCurrentLists,
    define: (operations) =>
      everyList(operations, (lookUp, own, isListed) => {
        if (!isListed)
          return !(isRegisteredAt(own, start(lookUp)) && isConfirmedAfter(own, lookUp));
        const hasLeft = named(own, 'leave').some((one) => isOk(one) && isBefore(one, lookUp));
        return !hasLeft || named(own, 'register').some(isUnanswered);
      }),
  },
  {
    name: 'agreement',
    draw,
    check: (operations) => checkAgreement(operations, faults, { agreementMs: LIMIT_MS }),
    define: (operations) =>
      everyList(operations, (lookUp, own, isListed) => {
        const since = start(lookUp) - LIMIT_MS;
        const isQuiet = STOPPED_AT < since || end(lookUp) < STOPPED_AT;
        const ends = [...named(own, 'leave').map(start), ...named(own, 'die').map(recordedEnd)];
        const isAlive = named(operations, 'stay').some(isOk)
          ? isConfirmedAfter(own, lookUp)
          : ends.every((time) => time > end(lookUp));
        return isListed || !(isQuiet && isRegisteredAt(own, since) && isAlive);
      }),
  },
  {
    name: 'nodes-answer',
    draw,
    check: (operations) => checkNodesAnswer(operations, faults, { answerMs: LIMIT_MS }),
    define(operations) {
      const lookUps = named(operations, 'look-up');
      const isExcused = (one: Operation): boolean =>
        one.completion?.node !== 2 && start(one) <= STOPPED_AT && STOPPED_AT <= recordedEnd(one);
      const isSilent = (from: Operation, to: Operation): boolean =>
        lookUps
          .slice(lookUps.indexOf(from), lookUps.indexOf(to) + 1)
          .every((one) => !isOk(one) && !isExcused(one));
      const ended = lookUps.filter(({ completion }) => completion !== undefined);
      return holds(
        !ended.some((from) =>
          ended.some((to) => start(to) - start(from) >= LIMIT_MS && isSilent(from, to)),
        ),
      );
    },
  },
];
