/** ZAB as a server runs it, in a scope of seconds. test/simulation/models.test.ts checks its mutants. */
import { describe, expect, test } from 'vitest';
import { check } from '../../../../../spec/kernel/check.ts';
import { explore } from '../../../../../spec/kernel/explore.ts';
import type { Spec } from '../../../../../spec/kernel/model.ts';
import { fle } from '../../../../../spec/models/zab/fle.ts';
import {
  change,
  end,
  initialState,
  type Server,
} from '../../../../../spec/models/zab/system-state.ts';
import { zabCoarse } from '../../../../../spec/models/zab/zab-coarse.ts';
import { zabSystem } from '../../../../../spec/models/zab/zab-system.ts';

const twoServers = { servers: 2, txns: 1, epochs: 2, crashes: 1, timeouts: 0, window: 1 } as const;

describe('system-level ZAB', () => {
  test('keeps its promises with two servers and a crash', () => {
    const result = check(zabSystem, { scope: twoServers });
    expect(result).toMatchObject({ verdict: 'pass', distinct: 809, depth: 45 });
  });

  test('a crash while a snapshot replaces a log may take the end that the snapshot lacks', () => {
    const log = [1, 2].map((value) => ({ zxid: [1, value] as const, value }));
    const following = { role: 'following', leader: 's2', log, flushed: 2 } as const;
    const flushedAfterCrash = (fields: Partial<Server>) =>
      end(change(initialState(2), 's1', { ...following, ...fields }), 's1', 'down').servers.s1
        ?.flushed;
    expect(flushedAfterCrash({ phase: 'loading', target: [1, 1] })).toBe(1);
    expect(flushedAfterCrash({ phase: 'loading', target: [1, 1], snapshots: [0, 2] })).toBe(2);
    expect(flushedAfterCrash({ phase: 'synchronization', target: [1, 1] })).toBe(2);
    // So may a crash while the log is cut, one file after the other.
    expect(flushedAfterCrash({ phase: 'truncating', target: [1, 1] })).toBe(1);
  });
});

describe('coarse ZAB', () => {
  test('every state of it is one of the fine model', () => {
    const fine = statesOf(zabSystem.define({ ...zabSystem.scope, ...twoServers }));
    const coarse = statesOf(zabCoarse.define({ ...zabCoarse.scope, ...twoServers }));
    expect(coarse.size).toBe(460);
    expect([...coarse].filter((state) => !fine.has(state))).toEqual([]);
  });
});

describe('Fast Leader Election', () => {
  test('two servers with crashes and time-outs', () => {
    const result = check(fle, { scope: { servers: 2, crashes: 2, timeouts: 2 } });
    expect(result).toMatchObject({ verdict: 'pass', distinct: 1443, depth: 21 });
  });
});

/** Every reachable state, ghosts aside, as text. */
function statesOf<S extends object>(spec: Spec<S>): ReadonlySet<string> {
  const texts = new Set<string>();
  const sorted = (_: string, value: unknown): unknown =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value;
  const state = (_: number, found: S): undefined => {
    const known = Object.entries(found).filter(([field]) => spec.ghosts?.includes(field) !== true);
    texts.add(JSON.stringify(Object.fromEntries(known), sorted));
  };
  explore(spec, { listeners: [{ property: 'collect', state }] });
  return texts;
}
