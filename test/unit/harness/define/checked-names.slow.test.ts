/** The compiler finds a misspelt operation or fault, and accepts each form that a release accepted. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { postgres, zookeeper } from '../../../../src/api/services.ts';
import { projectRoot } from '../../../../src/build/installation.ts';
import { faultKinds } from '../../../../src/harness/nemesis/faults.ts';

const existing = [...faultKinds.values(), ...postgres().faults('db'), ...zookeeper().faults('zk')]
  .filter(({ name }) => name !== 'none')
  .map(({ name }) => ({ fault: name }));

const TEXT = `
import { defineFault, defineSystem, defineWorkload, type DefinedSystem, type ModuleStart, type ScriptStep, type TypedModule } from 'umpire/harness';
import { postgres, type ServiceAccess, zookeeper } from 'umpire/services';
type Exports = { start(node: ModuleStart<{ db: ServiceAccess }>): void; add(value: number): void; read(): number[]; cas(pair: [number, number[]]): void; limit: number };
const own = defineFault({ name: 'compact', start() {}, verify: () => true });
const typed = defineSystem({
  module: './a.ts' as TypedModule<Exports>,
  uses: { db: postgres(), zk: zookeeper() },
  faults: [own],
  environment: ({ id, db }) => ({ URL: db.url, ID: id.toFixed() }),
});
const usual = { name: 'a', check() {} };
const reads = { ...usual, draw: () => ({ f: 'read' as const }) };
defineWorkload(typed, { ...usual, draw: (random, id) => (random.chance(5) ? { f: 'add', value: id } : { f: 'read' }), final: [{ f: 'read' }] });
defineWorkload(typed, { ...usual, draw: () => ({ f: 'read' }), script: ${JSON.stringify([...existing, { fault: 'compact' }])} });
defineWorkload(typed, { ...usual, draw: (_, id) => ({ f: 'cas', value: [id, [id]] }) });
// @ts-expect-error
defineWorkload(typed, { ...usual, draw: () => ({ f: 'ad' }) });
// @ts-expect-error
defineWorkload(typed, { ...usual, draw: () => ({ f: 'add', value: 'text' }) });
// @ts-expect-error
defineWorkload(typed, { ...reads, final: [{ f: 'limit' }] });
// @ts-expect-error
defineWorkload(typed, { ...reads, setup: (node) => node.invoke({ f: 'start' }) });
// @ts-expect-error
defineWorkload(typed, { ...reads, script: [{ fault: 'kill' }, { fault: 'db-dealy' }] });
// @ts-expect-error
defineWorkload(typed, { ...reads, script: [{ fault: 'kill', during: [{ fault: 'compakt' }] }] });
// @ts-expect-error
defineSystem({ module: './a.ts', enviroment: {} });

const plain = defineSystem({ module: './a.mjs' });
const program = { name: 'a', ports: { http: 1 }, program: () => ({ command: [] }), open: () => 1 };
const operations = { ...reads, operations: { read() {} } };
// @ts-expect-error
defineWorkload(plain, { ...reads, script: [{ fault: 'kil' }] });
// @ts-expect-error
defineWorkload(defineSystem(program), { ...operations, script: [{ fault: 'db-kill' }] });

declare const name: string;
const steps: ScriptStep[] = [{ fault: name }];
defineWorkload(plain, { ...usual, draw: () => ({ f: name }), script: steps });
defineWorkload(plain, { ...reads, script: [{ fault: name }, { fault: 'kill' }] });
defineWorkload(plain, { ...reads, script: [{ fault: \`db-\${name}\` }] });
const script = [{ fault: 'compact' }] as const;
const widened: DefinedSystem<number> = defineSystem({ ...program, faults: [own] });
defineWorkload(widened, { ...operations, script });
defineWorkload(defineSystem<number, 'http'>({ ...program, faults: [own] }), { ...operations, script });
defineWorkload(defineSystem({ ...program, faults: [defineFault<'http'>({ name, start() {}, verify: () => true })] }), { ...operations, script });
defineWorkload<number, { f: 'read' }>(defineSystem(program), { ...operations, script: [{ fault: 'kill' }] });
defineWorkload(defineSystem({ compose: 'a.yaml', nodes: ['a'], open: () => 1 }), { ...operations, script: [{ fault: 'cache-kill' }] });
`;

test('only the marked lines are errors', () => {
  mkdirSync(join(projectRoot, 'store'), { recursive: true });
  const folder = mkdtempSync(join(projectRoot, 'store/names-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'umpire.ts'), TEXT);
  const config = { extends: '../../tsconfig.json', include: ['umpire.ts'] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
  const tsc = join(projectRoot, 'node_modules/typescript-7/bin/tsc');
  const { status, stdout } = spawnSync(process.execPath, [tsc, '-p', folder], { encoding: 'utf8' });
  expect([stdout, status]).toEqual(['', 0]);
});
