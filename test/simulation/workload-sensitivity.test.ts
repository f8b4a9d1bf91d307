/**
 * The checkers of the workloads are tested by mutation: good runs pass, and each anomaly of the catalogue,
 * put into the history of a good run, is found by its name.
 */
import { describe, expect, test } from 'vitest';
import type { HistoryEntry } from '../../src/checker/history.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import { formatHex, parseHex } from '../../src/wire/zxid.ts';
import { workloads } from '../../workloads/index.ts';

type Entry = { -readonly [K in keyof HistoryEntry]: HistoryEntry[K] };
type Value = Record<string, unknown>;
interface View {
  state: Value & { children?: string[] };
  zxid: string;
  confirmed?: string;
}
interface Anomaly {
  readonly workload: string;
  readonly name: string;
  readonly found: string;
  /** False if the run has no place for it. */
  readonly inject: (history: Entry[]) => boolean;
}

const goodRuns = new Map<string, readonly Evidence[]>();

/** A few seeds: not every run has a place for every anomaly. */
function goodRunsOf(name: string): readonly Evidence[] {
  const known = goodRuns.get(name);
  if (known !== undefined) return known;
  const workload = workloads.get(name) as Workload;
  const runs = ['1', '2', '3'].map((seed) => {
    const plan = generatePlan({
      seed,
      workload,
      nemesis: [seed === '2' ? 'partition-one' : 'none'],
      nodes: 3,
      concurrency: 4,
      timeLimitMs: 5000,
      world: 'simulation',
    });
    const settings = { now: () => 0, commit: null };
    return runSimulated(plan, workload, settings).evidence as Evidence;
  });
  goodRuns.set(name, runs);
  return runs;
}

const hex = (text: unknown): bigint => parseHex(String(text)) ?? -1n;
const valueOf = (entry: Entry): Value => entry.value as Value;
const viewsOf = (entry: Entry): View[] => valueOf(entry).views as View[];
const ok = (history: Entry[], ...fs: string[]): Entry[] =>
  history.filter(({ type, f }) => type === 'ok' && fs.includes(f));
const views = (history: Entry[]): View[] => ok(history, 'watch').flatMap(viewsOf);
const invocationOf = (history: Entry[], { op, process }: Entry): Entry =>
  history.find(
    (entry) => entry.type === 'invoke' && entry.op === op && entry.process === process,
  ) as Entry;

/** Changes what `pick` finds; false if it finds nothing. */
function edit<T>(found: T | undefined, change: (item: T) => void): boolean {
  if (found !== undefined) change(found);
  return found !== undefined;
}

const exactWithdrawals = (history: Entry[]): Entry[] =>
  ok(history, 'withdraw').filter((entry) => valueOf(entry).isExact === true);

/** A provider that was registered and withdrawn in between lived up to the withdrawal. */
function livedUntil(history: Entry[]): { name: string; from: bigint; until: bigint }[] {
  return exactWithdrawals(history).flatMap((entry) => {
    const { name } = valueOf(entry);
    const entered = ok(history, 'register').find((other) => valueOf(other).name === name);
    if (entered === undefined) return [];
    return [{ name: String(name), from: hex(entered.zxid), until: hex(entry.zxid) }];
  });
}

const registration: readonly Omit<Anomaly, 'workload'>[] = [
  {
    name: 'a list names a provider that has withdrawn',
    found: 'dead-provider-listed',
    inject: (history) =>
      exactWithdrawals(history).some((entry) =>
        edit(
          views(history).find(({ zxid }) => hex(zxid) >= hex(entry.zxid)),
          ({ state }) => state.children?.push(String(valueOf(entry).name)),
        ),
      ),
  },
  {
    name: 'a consumer keeps a provider although it was answered from beyond its end',
    found: 'dead-provider-kept',
    inject: (history) =>
      livedUntil(history).some(({ name, until }) =>
        edit(
          views(history).find(({ state }) => state.children?.includes(name)),
          (view) => {
            view.confirmed = formatHex(until);
          },
        ),
      ),
  },
  {
    name: 'a list lacks a provider that lives',
    found: 'live-provider-missing',
    inject: (history) =>
      livedUntil(history).some(({ name, from, until }) =>
        edit(
          views(history).find(({ zxid }) => hex(zxid) >= from && hex(zxid) < until),
          ({ state }) => state.children?.splice(state.children.indexOf(name), 1),
        ),
      ),
  },
  {
    name: 'a consumer gets no event for a new provider before an answer from a later zxid',
    found: 'new-provider-not-reported',
    inject: (history) =>
      livedUntil(history).some(({ from, until }) =>
        edit(
          views(history).find(({ zxid }) => hex(zxid) < from && from < until),
          (view) => {
            view.confirmed = formatHex(from);
          },
        ),
      ),
  },
  {
    name: 'a list names a provider that was never registered',
    found: 'provider-from-nowhere',
    inject: (history) => edit(views(history).at(-1), ({ state }) => state.children?.push('ghost')),
  },
  {
    name: 'a provider goes while its session lives',
    found: 'provider-vanished',
    inject: (history) =>
      edit(exactWithdrawals(history).at(-1), (entry) => {
        entry.type = 'fail';
        entry.error = 'NoNode';
      }),
  },
  {
    name: 'a client that keeps its registration is not listed again',
    found: 'provider-not-listed-again',
    inject: (history) =>
      edit(ok(history, 'keep').at(-1), (entry) => {
        entry.value = { ...valueOf(entry), unlistedMs: 1000 };
      }),
  },
  {
    name: 'a client that keeps its registration is refused its own name',
    found: 'provider-refused',
    inject: (history) =>
      edit(ok(history, 'keep').at(-1), (entry) => {
        entry.type = 'fail';
        entry.error = 'NodeExists';
      }),
  },
];

const configuration: readonly Omit<Anomaly, 'workload'>[] = [
  {
    name: 'what is read is older than its zxid',
    found: 'stale-view',
    inject: (history) => {
      const [first, second] = ok(history, 'publish').filter(
        ({ key }) => key === '/settings/limits',
      );
      const later = ok(history, 'watch')
        .filter(({ key }) => key === '/settings/limits')
        .flatMap(viewsOf)
        .find(({ zxid }) => hex(zxid) >= hex(second?.zxid));
      return edit(later, ({ state }) => {
        state.value = first?.value;
        state.mzxid = first?.zxid;
      });
    },
  },
  {
    name: 'a watcher gets an answer from after a change without the event of the change',
    found: 'change-not-reported',
    inject: (history) =>
      ok(history, 'publish').some((entry) =>
        edit(
          ok(history, 'watch')
            .filter(({ key }) => key === entry.key)
            .flatMap(viewsOf)
            .find(({ zxid }) => hex(zxid) < hex(entry.zxid)),
          (view) => {
            view.confirmed = entry.zxid as string;
          },
        ),
      ),
  },
  {
    name: 'a value that was not published',
    found: 'value-from-nowhere',
    inject: (history) =>
      edit(views(history).at(-1), ({ state }) => {
        state.value = 'phantom';
      }),
  },
  {
    name: 'a publication that was refused is seen',
    found: 'refused-write-visible',
    inject: (history) =>
      edit(
        ok(history, 'publish').find(({ value }) =>
          views(history).some(({ state }) => state.value === value),
        ),
        (entry) => {
          entry.type = 'fail';
        },
      ),
  },
];

const queue: readonly Omit<Anomaly, 'workload'>[] = [
  {
    name: 'two takers get one item',
    found: 'item-delivered-twice',
    inject: (history) => {
      const [first, second] = ok(history, 'take');
      return edit(second, (entry) => {
        entry.value = first?.value;
      });
    },
  },
  {
    name: 'a take finds the queue empty while it has an item',
    found: 'false-empty',
    inject: (history) => {
      // The item must stay until a write that began after the empty answer.
      const empty = history.find(
        ({ error, session, index }) =>
          error === 'Empty' &&
          history.some(
            (seen) => seen.session === session && seen.index < index && hex(seen.zxid) > 0n,
          ),
      );
      const last = ok(history, 'take').at(-1);
      if (
        empty === undefined ||
        last === undefined ||
        invocationOf(history, last).index < empty.index
      )
        return false;
      const isSame = (entry: Entry): boolean => valueOf(entry).name === valueOf(last).name;
      return edit(ok(history, 'put').find(isSame), (entry) => {
        entry.zxid = '0x1';
      });
    },
  },
  {
    name: 'an item is lost',
    found: 'item-lost',
    inject: (history) =>
      edit(ok(history, 'take').at(-1), (entry) => {
        entry.type = 'fail';
        entry.error = 'Empty';
        delete entry.value;
      }),
  },
  {
    name: 'a later item leaves first',
    found: 'item-out-of-order',
    inject: (history) => {
      const [first, second] = ok(history, 'take');
      return edit(second, (entry) => {
        [entry.value, (first as Entry).value] = [first?.value, entry.value];
      });
    },
  },
  {
    name: 'an item that was not put there',
    found: 'item-from-nowhere',
    inject: (history) =>
      edit(ok(history, 'take')[0], (entry) => {
        entry.value = { ...valueOf(entry), value: 'phantom' };
      }),
  },
  {
    name: 'an item that was taken stays',
    found: 'taken-item-still-queued',
    inject: (history) =>
      edit(ok(history, 'final-children')[0], (entry) => {
        const { name } = valueOf(ok(history, 'take')[0] as Entry);
        entry.value = { ...valueOf(entry), children: [name] };
      }),
  },
];

const ofOneSource = (history: Entry[]): Entry[] =>
  ok(history, 'next-id').filter(({ key }) => key === '/ids/users');

const uniqueIds: readonly Omit<Anomaly, 'workload'>[] = [
  {
    name: 'an id is given twice',
    found: 'duplicate-id',
    inject: (history) => {
      const [first, second] = ofOneSource(history);
      return edit(second, (entry) => {
        entry.value = first?.value;
      });
    },
  },
  {
    name: 'ids do not follow their zxids',
    found: 'ids-against-zxids',
    inject: (history) => {
      const [first, second] = ofOneSource(history);
      return edit(second, (entry) => {
        [entry.zxid, (first as Entry).zxid] = [first?.zxid ?? '', entry.zxid ?? ''];
      });
    },
  },
  {
    name: 'who asks later gets a smaller id',
    found: 'ids-against-time',
    inject: (history) => {
      const [first] = ofOneSource(history);
      const last = ofOneSource(history).at(-1);
      return edit(last, (entry) => {
        [entry.value, (first as Entry).value] = [first?.value, entry.value];
      });
    },
  },
];

const idsOf = (entry: Entry | undefined): string[] => valueOf(entry as Entry).ids as string[];

const snowflake: readonly Omit<Anomaly, 'workload'>[] = [
  {
    name: 'two makers give the same id',
    found: 'id-given-twice',
    inject: (history) => {
      const [first, ...others] = ok(history, 'make-ids');
      const other = others.find((entry) => valueOf(entry).maker !== valueOf(first as Entry).maker);
      return edit(other, (entry) => {
        idsOf(entry)[0] = idsOf(first)[0] as string;
      });
    },
  },
  {
    name: 'a maker gives a smaller id after a larger one',
    found: 'smaller-id',
    inject: (history) => edit(ok(history, 'make-ids')[0], (entry) => idsOf(entry).reverse()),
  },
  {
    name: 'two blocks have a number in common',
    found: 'segment-overlap',
    inject: (history) => {
      const [first, second] = ok(history, 'take-segment');
      return edit(second, (entry) => {
        valueOf(entry).first = valueOf(first as Entry).last;
      });
    },
  },
];

const election: readonly Omit<Anomaly, 'workload'>[] = [
  {
    name: 'a leader acts after it has resigned',
    found: 'resigned-leader-acted',
    inject: (history) =>
      edit(ok(history, 'act-late')[0], (entry) => {
        valueOf(entry).isRefused = false;
      }),
  },
  {
    name: 'a leader acts after the next one was recorded',
    found: 'deposed-leader-acted',
    inject: (history) =>
      ok(history, 'act').some((entry) => {
        const next = ok(history, 'campaign').find(({ zxid }) => hex(zxid) > hex(entry.zxid));
        if (next === undefined) return false;
        entry.zxid = formatHex(hex(next.zxid) + 1n);
        return true;
      }),
  },
  {
    name: 'a leader is recorded under an older token',
    found: 'record-order',
    inject: (history) => {
      const [first, second] = ok(history, 'campaign');
      return edit(second, (entry) => {
        const older = formatHex(hex(valueOf(first as Entry).token) - 1n);
        entry.value = { ...valueOf(entry), token: older };
      });
    },
  },
  {
    name: 'a read returns an older leader',
    found: 'stale-leader',
    inject: (history) => {
      const [first] = ok(history, 'leader').filter((entry) => valueOf(entry).value !== null);
      const last = ok(history, 'leader').at(-1);
      if (first === undefined || valueOf(first).value === valueOf(last).value) return false;
      return edit(last, (entry) => {
        entry.value = { ...valueOf(entry), value: valueOf(first).value };
      });
    },
  },
  {
    name: 'a read returns a leader that was never a candidate',
    found: 'leader-from-nowhere',
    inject: (history) =>
      edit(ok(history, 'leader').at(-1), (entry) => {
        const [, token] = String(valueOf(entry).value).split(' ');
        entry.value = { ...valueOf(entry), value: `stranger ${token}` };
      }),
  },
  {
    name: 'two leaders are proven to lead at once',
    found: 'granted-twice',
    inject: (history) =>
      ok(history, 'resign').some((entry) => {
        // The next leader, who waits already, is answered before this one asks to resign.
        const asked = invocationOf(history, entry);
        const next = ok(history, 'campaign').find(({ index }) => index > entry.index);
        if (next === undefined || invocationOf(history, next).index > asked.index) return false;
        history.splice(history.indexOf(next), 1);
        history.splice(history.indexOf(asked), 0, next);
        next.time = asked.time;
        for (const [index, moved] of history.entries()) moved.index = index;
        return true;
      }),
  },
];

const tree: readonly Omit<Anomaly, 'workload'>[] = [
  {
    name: 'a client throws an error that no server has answered',
    found: 'error-from-nowhere',
    inject: (history) =>
      edit(ok(history, 'alone')[0], (entry) => {
        entry.value = { refusals: ['NoNode for /t at zxid 0x100000001'] };
      }),
  },
];

const register: readonly Omit<Anomaly, 'workload'>[] = [
  {
    name: 'a client returns an earlier answer instead of the one that it got',
    found: 'answer-from-nowhere',
    inject: (history) =>
      ok(history, 'plain-read').some((entry) => {
        const asked = invocationOf(history, entry);
        const earlier = ok(history, 'plain-read').find(
          ({ key, index, zxid }) => key === entry.key && index < asked.index && zxid !== entry.zxid,
        );
        return edit(earlier, ({ value, zxid }) => Object.assign(entry, { value, zxid }));
      }),
  },
];

const coordination: readonly Omit<Anomaly, 'workload'>[] = [
  {
    name: 'three clients hold two permits',
    found: 'too-many-holders',
    inject: (history) => {
      const shares = ok(history, 'share').filter((entry) => valueOf(entry).held !== undefined);
      const rounds = shares.map(({ key }) => shares.filter((other) => other.key === key));
      return edit(
        rounds.find(({ length }) => length > 2),
        (together) => {
          for (const entry of together) valueOf(entry).held = valueOf(together[0] as Entry).held;
        },
      );
    },
  },
  {
    name: 'a client passes a closed gate',
    found: 'passed-early',
    inject: (history) => {
      const gates = ok(history, 'gate');
      const keeper = gates.find((entry) => valueOf(entry).held !== undefined);
      const passer = gates.find(
        (entry) => entry.key === keeper?.key && valueOf(entry).passed !== undefined,
      );
      return edit(passer, (entry) => {
        valueOf(entry).passed = valueOf(keeper as Entry).held;
      });
    },
  },
  {
    name: 'a member begins before the others have arrived',
    found: 'begun-early',
    inject: (history) => {
      // A member that gave up may have arrived at any time.
      const arrived = ok(history, 'meet').filter((entry) => valueOf(entry).arrived !== undefined);
      const isKnown = ({ key }: Entry): boolean =>
        history.filter(
          (entry) => entry.f === 'meet' && entry.key === key && entry.type === 'invoke',
        ).length -
          arrived.filter((entry) => entry.key === key).length <
        2;
      return edit(arrived.find(isKnown), (entry) => {
        valueOf(entry).begun = '0x1';
      });
    },
  },
  {
    name: 'an observer does not notice a change',
    found: 'change-not-noticed',
    inject: (history) =>
      edit(ok(history, 'observe')[0], (entry) => {
        entry.value = { wrong: 'there is a=1, not a=0' };
      }),
  },
  {
    name: 'a client that has given up leaves a node behind',
    found: 'node-left-behind',
    inject: (history) =>
      edit(ok(history, 'tidy')[0], (entry) => {
        entry.value = { left: ['/coordination/0/share/locks/_c_c0-0-lock-0000000000'] };
      }),
  },
];

const lists: readonly (readonly [string, readonly Omit<Anomaly, 'workload'>[]])[] = [
  ['register', register],
  ['registration', registration],
  ['configuration', configuration],
  ['queue', queue],
  ['unique-ids', uniqueIds],
  ['snowflake', snowflake],
  ['election', election],
  ['coordination', coordination],
  ['tree', tree],
];
const anomalies = lists.flatMap(([workload, own]) => own.map((item) => ({ ...item, workload })));

function kindsOf(workload: string, evidence: Evidence): string[] {
  const results = (workloads.get(workload) as Workload).checkers.flatMap((checker) =>
    checker.check(evidence),
  );
  return results.flatMap((result) => result.anomalies.map(({ kind }) => kind));
}

describe('anomalies of the workloads', () => {
  test.each(lists.map(([workload]) => workload))('%s: good runs have none', (workload) => {
    for (const evidence of goodRunsOf(workload)) expect(kindsOf(workload, evidence)).toEqual([]);
  });

  test.each(anomalies)('$workload: $name', ({ workload, found, inject }) => {
    let injected = 0;
    for (const evidence of goodRunsOf(workload)) {
      const history = structuredClone(evidence.history) as Entry[];
      if (!inject(history)) continue;
      injected++;
      expect(kindsOf(workload, { ...evidence, history })).toContain(found);
    }
    expect(injected).toBeGreaterThan(0);
  });
});
