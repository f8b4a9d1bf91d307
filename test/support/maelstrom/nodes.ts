/** Small nodes for Maelstrom's workloads: a right one for each, and wrong ones. */
import { defineNode, type NodeDefinition, RpcError } from '../../../src/api/node.ts';

type Micro = readonly [f: string, key: number, value: unknown];

/** Every node learns everything, because each repeats its own state until all have it. */
const gossiping = (read: (elements: readonly number[]) => object, isRepeated = true) =>
  defineNode((node) => {
    const elements = new Set<number>();
    const learn = (more: readonly number[]): void => {
      for (const element of more) elements.add(element);
    };
    node.on<{ element: number }>('add', ({ element }) => learn([element]));
    node.on<{ elements: number[] }>('merge', ({ elements: more }) => learn(more));
    node.on('read', () => read([...elements]));
    node.spawn(function* () {
      do {
        yield* node.sleep(500);
        const body = { type: 'merge', elements: [...elements] };
        for (const other of node.others) node.send(other, body);
      } while (isRepeated);
    });
  });

/** Each node counts its own adds, and tells the others. */
const counting = (merge: (mine: number, theirs: number) => number) =>
  defineNode((node) => {
    const sums = new Map<string, number>();
    node.on<{ delta: number }>('add', ({ delta }) => {
      sums.set(node.id, (sums.get(node.id) ?? 0) + delta);
    });
    node.on<{ sum: number }>('sum', ({ sum }, from) => {
      sums.set(from, merge(sums.get(from) ?? 0, sum));
    });
    node.on('read', () => ({ value: [...sums.values()].reduce((all, sum) => all + sum, 0) }));
    node.spawn(function* () {
      for (;;) {
        yield* node.sleep(500);
        const sum = sums.get(node.id) ?? 0;
        for (const other of node.others) node.send(other, { type: 'sum', sum });
      }
    });
  });

/** Passes requests on to a service. */
const proxyTo = (service: string) =>
  defineNode((node) => {
    for (const type of ['read', 'write', 'cas']) {
      node.on(type, (request) => node.request(service, request));
    }
  });

/** The whole state is one value of `lin-kv`, which changes if it did not change meanwhile. */
const transacting = (isIsolated: boolean) =>
  defineNode((node) => {
    node.on<{ txn: readonly Micro[] }>('txn', function* ({ txn }) {
      let before: Record<string, unknown> = {};
      try {
        const { value } = yield* node.request('lin-kv', { type: 'read', key: 'state' });
        before = value as typeof before;
      } catch (error) {
        if (!(error instanceof RpcError) || error.code !== 20) throw new RpcError(14, 'no state');
      }
      const after = { ...before };
      const done = txn.map(([f, key, value]): Micro => {
        if (f === 'r') return [f, key, after[key] ?? null];
        const list = (after[key] ?? []) as readonly unknown[];
        after[key] = f === 'append' ? [...list, value] : value;
        return [f, key, value];
      });
      const write = isIsolated
        ? { type: 'cas', from: before, to: after, create_if_not_exists: true }
        : { type: 'write', value: after };
      try {
        yield* node.request('lin-kv', { ...write, key: 'state' });
      } catch (error) {
        // Another transaction was faster.
        throw error instanceof RpcError && error.code === 22 ? new RpcError(30) : error;
      }
      return { txn: done };
    });
  });

/** The first node keeps the logs, and the others ask it. */
const logging = (isCareful: boolean) =>
  defineNode((node) => {
    const logs = new Map<string, unknown[]>();
    const committed: Record<string, number> = {};
    const logOf = (key: string): unknown[] => {
      const log = logs.get(key) ?? [];
      logs.set(key, log);
      return log;
    };
    const atFirst = (type: string, answer: (body: never) => object | undefined): void =>
      node.on(type, (request) => {
        const isFirst = node.id === node.all[0];
        return isFirst ? answer(request as never) : node.request('n0', request, 5000);
      });
    atFirst('send', ({ key, msg }: { key: string; msg: unknown }) => {
      const log = logOf(key);
      log.push(msg);
      // The planted bug: now and then a record takes the place of the one before.
      if (!isCareful && log.length % 10 === 0) log.splice(-2, 1);
      return { offset: log.length - 1 };
    });
    atFirst('poll', ({ offsets }: { offsets: Record<string, number> }) => ({
      msgs: Object.fromEntries(
        Object.entries(offsets).map(([key, from]) => [
          key,
          logOf(key)
            .map((value, offset) => [offset, value])
            .slice(from, from + 3),
        ]),
      ),
    }));
    atFirst('commit_offsets', ({ offsets }: { offsets: Record<string, number> }) => {
      for (const [key, offset] of Object.entries(offsets)) {
        committed[key] = Math.max(committed[key] ?? 0, offset);
      }
      return undefined;
    });
    atFirst('list_committed_offsets', () => ({ offsets: { ...committed } }));
  });

const generating = (isUnique: boolean) =>
  defineNode((node) => {
    let next = 0;
    node.on('generate', () => ({
      id: isUnique ? `${node.id}-${next++}` : Math.floor(node.now() / 100),
    }));
  });

interface Pair {
  readonly workload: string;
  readonly right: NodeDefinition;
  readonly wrong: NodeDefinition;
  /** Part of the first two lines about the wrong one. */
  readonly sentence: RegExp;
}

const asValue = (value: readonly number[]): object => ({ value });

export const pairs: readonly Pair[] = [
  {
    workload: 'unique-ids',
    right: generating(true),
    wrong: generating(false),
    sentence: /^Duplicate: the id \d+ was returned twice\W+generate by client \d of n\d at/,
  },
  {
    workload: 'g-set',
    right: gossiping(asValue),
    wrong: gossiping(asValue, false),
    sentence:
      /^Acknowledged write lost: n\d does not have \d+ in its last read, at [\s\S]*though n\d had acknowledged add/,
  },
  {
    workload: 'g-counter',
    right: counting(Math.max),
    wrong: counting((mine, theirs) => mine + theirs),
    sentence:
      /^Wrong answer: read by the final reader of n\d .* got \d+ from n\d\W+the acknowledged adds sum to \d+/,
  },
  {
    workload: 'pn-counter',
    right: counting((_, theirs) => theirs),
    wrong: counting(Math.max),
    sentence:
      /^Wrong answer: read by the final reader of n\d .* got -?\d+ from n\d\W+the acknowledged adds sum to/,
  },
  {
    workload: 'lin-kv',
    right: proxyTo('lin-kv'),
    wrong: proxyTo('seq-kv'),
    sentence: /client \d of n\d on \d, [\s\S]*fits no order of the operations/,
  },
  {
    workload: 'txn-list-append',
    right: transacting(true),
    wrong: transacting(false),
    sentence: /\nfound by the checker strict-serializable/,
  },
  {
    workload: 'txn-rw-register',
    right: transacting(true),
    wrong: transacting(false),
    sentence: /\nfound by the checker strict-serializable/,
  },
  {
    workload: 'kafka',
    right: logging(true),
    wrong: logging(false),
    sentence: /\nfound by the checker kafka/,
  },
];
