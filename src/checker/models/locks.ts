/**
 * Locks and semaphores. These models do not check who holds them: that is the task of the workload's checks.
 */

import { holds } from '../fast/holds.ts';
import { tokens } from '../fast/tokens.ts';
import type { Op } from '../history/columns.ts';
import { type Exact, isNumber } from '../history/numbers.ts';
import { checkOptions } from '../options.ts';
import type { Model } from './model.ts';
import { builtIn } from './vocabulary.ts';

const describe = (op: Op): string => (op.outcome === 'ok' ? op.f : `${op.f} (${op.outcome})`);

/** `acquire` and `release` of one lock. */
export function mutexModel(
  options: { readonly init?: 'free' | 'held' } = {},
): Model<'free' | 'held'> {
  checkOptions('mutexModel', options, { init: ['free', 'held'] });
  const { init = 'free' } = options;
  return builtIn({
    name: 'mutex',
    init,
    step: (state, op) => {
      if (op.f === 'acquire') return state === 'free' ? 'held' : undefined;
      return op.f === 'release' && state === 'held' ? 'free' : undefined;
    },
    fastPaths: init === 'free' ? [holds({ permits: 1 })] : [],
    describe,
    reason: (state) => `the lock is ${state}`,
  });
}

/** `acquire` and `release` of one of several permits; `try-acquire` → whether it got one. */
export function semaphoreModel(options: { readonly permits: number }): Model<number> {
  checkOptions('semaphoreModel', options, { permits: 'any' });
  const { permits } = options;
  return builtIn({
    name: 'semaphore',
    init: permits,
    step: (free, op) => {
      switch (op.f) {
        case 'acquire':
          return free > 0 ? free - 1 : undefined;
        case 'try-acquire':
          if (op.outcome === 'ok' && op.output === false) return free === 0 ? free : undefined;
          return free > 0 ? free - 1 : undefined;
        case 'release':
          return free < permits ? free + 1 : undefined;
        default:
          return undefined;
      }
    },
    pure: (op) => op.f === 'try-acquire' && op.output === false,
    fastPaths: [holds({ permits })],
    describe: (op) => (op.f === 'try-acquire' ? `${op.f} → ${String(op.output)}` : describe(op)),
    reason: (free) => `${free} of ${permits} permits are free`,
  });
}

/**
 * `acquire-read`, `release-read`, `acquire-write`, `release-write`. The state is the number of readers, or -1
 * for a writer.
 */
export function sharedLockModel(): Model<number> {
  return builtIn({
    name: 'shared-lock',
    init: 0,
    step: (state, op) => {
      switch (op.f) {
        case 'acquire-read':
          return state >= 0 ? state + 1 : undefined;
        case 'release-read':
          return state > 0 ? state - 1 : undefined;
        case 'acquire-write':
          return state === 0 ? -1 : undefined;
        case 'release-write':
          return state === -1 ? 0 : undefined;
        default:
          return undefined;
      }
    },
    fastPaths: [holds({ permits: Infinity })],
    describe,
    reason: (state) =>
      state < 0 ? 'a writer holds the lock' : `${state === 0 ? 'no' : state} readers hold the lock`,
  });
}

interface FencedState {
  readonly holder: Exact | null;
  readonly last: Exact | null;
}

/** `acquire` → a token larger than all before, `release` token. */
export function fencedLockModel(): Model<FencedState> {
  return builtIn({
    name: 'fenced-lock',
    init: { holder: null, last: null },
    step: ({ holder, last }, op) => {
      if (op.f === 'acquire') {
        // A client that got no token cannot release one. So no other operation shows whether it held the
        // lock.
        const token = op.output;
        if (!isNumber(token)) return undefined;
        if (holder !== null || (last !== null && token <= last)) return undefined;
        return { holder: token, last: token };
      }
      return op.f === 'release' && op.input === holder ? { holder: null, last } : undefined;
    },
    fastPaths: [tokens()],
    describe: (op) =>
      op.f === 'acquire'
        ? `acquire → ${String(op.output ?? '?')}`
        : `${op.f} ${String(op.input)}${op.outcome === 'ok' ? '' : ` (${op.outcome})`}`,
    reason: ({ holder, last }) =>
      holder === null
        ? `the lock is free, its last token is ${last ?? 'none'}`
        : `token ${holder} holds it`,
  });
}
