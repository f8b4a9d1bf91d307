// The tests of app.mjs, by name. verdict-rows.ts has the verdict that each must get.
import assert from 'node:assert';
import { checkSetFull, checkTotalQueue, checkUniqueIds, growOnlySetModel, registerModel } from 'umpire/checker';
import { conformsTo, defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';
import { actionsOn, model } from 'umpire/spec';

const always = (f) => (_, id) => ({ f, value: id });
const set = { draw: always('add'), final: [{ f: 'read' }], check: checkSetFull };
const ids = (generate) => ({ draw: () => ({ f: 'generate' }), operations: { generate }, check: checkUniqueIds });
const asserting = (f) =>
  ids(async (node) => {
    assert((await node.invoke({ f })) >= 0, 'the balance is negative');
    return await node.invoke({ f: 'generate' });
  });

let ownReads = 0;
const assertingReads = (holds) => ({
  ...set,
  draw: (_, id) => (id % 10 === 9 ? { f: 'read' } : { f: 'add', value: id }),
  operations: {
    add: (node, op) => Object.assign(node, { hasAdded: true }).invoke(op),
    async read(node, op) {
      const rows = await node.invoke(op);
      assert(holds(node, rows), 'the balance is negative');
      return rows;
    },
  },
});

const action = actionsOn();
const nodes = { n: [1, 2, 3] };
const lock = model({
  name: 'lock',
  about: 'One holder.',
  scope: {},
  runs: { everyday: [{}] },
  define: () => ({
    init: { holder: 0 },
    actions: {
      acquire: action({ for: nodes, when: { 'it is free': (s) => s.holder === 0 }, next: (_, { n }) => ({ holder: n }) }),
      release: action({ for: nodes, next: (s, { n }) => ({ holder: s.holder === n ? 0 : s.holder }) }),
    },
  }),
});
const locking = (f) => ({
  draw: () => ({ f }),
  check: conformsTo(lock, { step: ({ event }, { id }) => [event === 'started' ? 'release' : event, { n: id }] }),
});

const cases = {
  set,
  ids: { draw: () => ({ f: 'generate' }), check: checkUniqueIds },
  'set without a final read': { draw: (random, id) => (random.chance(200) ? { f: 'read' } : { f: 'add', value: id }), check: checkSetFull },
  'linearizable set': { ...set, check: growOnlySetModel() },
  queue: { draw: always('enqueue'), final: [{ f: 'drain' }], check: checkTotalQueue },
  register: {
    draw: (random, id) => (id < 10 || random.chance(500) ? { f: 'read' } : { f: 'write', value: id }),
    operations: { read: (node) => node.invoke({ f: 'get' }), write: (node, op) => node.invoke(op) },
    check: registerModel(),
  },
  'many registers': {
    draw: (_, id) => ({ f: 'read', key: id % 60 === 59 ? 'last' : `${id % 60}` }),
    operations: { read: (node, { key }) => node.invoke({ f: 'get', key }) },
    check: registerModel(),
  },
  // Only clients that Umpire adds for its own reads have not added anything. The second of those reads is the first after the run.
  'assertion in a trial read': assertingReads((node) => node.hasAdded || ++ownReads !== 2),
  'assertion on an empty system': assertingReads((_, rows) => rows.length > 0),
  'assertion in an operation': asserting('balance'),
  'assertion after the timeout': asserting('slowBalance'),
  'assertion in the module': ids((node) => node.invoke({ f: 'checked' }).then(() => node.invoke({ f: 'generate' }))),
  'one call hangs': { draw: () => ({ f: 'hangOnce' }), check() {} },
  'mostly refused': ids((node) => node.invoke({ f: 'rarely' })),
  'two calls': {
    ...set,
    operations: {
      add: (node, op) => node.invoke(op).then(() => node.invoke({ f: 'confirm' })),
      read: (node, op) => node.invoke(op),
    },
  },
  'misspelt final read': { ...set, operations: { add: (node, op) => node.invoke(op), read: (node) => node.invoke({ f: 'misspelt' }) } },
  'no lock': locking('hold'),
  leases: locking('holdInTurn'),
};

export function control({ test, module = 'app.mjs', app = {}, settings, image, script, members, mayCrash, migrate }) {
  const system = defineSystem({
    module: `${import.meta.dirname}/${module}`,
    mayCrash,
    environment: { CONTROL: JSON.stringify(app) },
    ...(settings && { uses: { db: postgres({ schema: 'CREATE TABLE ids AS SELECT 0 AS n', settings, migrate, ...(image && { image }) }) } }),
  });
  return defineWorkload(system, { name: 'case', pauseMs: 100, ...cases[test], ...(script && { script }), ...members });
}
