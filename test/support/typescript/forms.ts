/**
 * Forms of TypeScript projects. The first file of each is a module whose `ping` returns `answer`. `by` names the tool that the test
 * asks for that answer too: tsx, or tsc where only a build has that meaning.
 */
const config = (compilerOptions, more = {}) => JSON.stringify({ compilerOptions, ...more });
const ESM = { 'package.json': '{ "type": "module" }' };
const NEST = {
  module: 'commonjs',
  target: 'es2021',
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
};
const FIELD = `class Base { constructor(row: object) { Object.assign(this, row); } }
  class Account extends Base { balance!: number; }
  export const ping = () => new Account({ balance: 7 }).balance ?? 'reset';`;
const SEVEN = 'export const ping = () => 7;';
const COUNTER = 'export let count = 1; export const add = () => ++count;';
/** It stands for reflect-metadata. */
const METADATA = `export const seen: string[] = [];
  Object.assign(Reflect, { metadata: (key: string, type: any) => () => {
    if (key !== 'design:returntype') seen.push([type].flat().map((one) => one?.name).join());
  } });
  export const mark: any = () => {};`;

const form = (name, answer, files, by = 'tsx') => ({ name, answer, files, by });

export const forms = [
  form('a namespace beside its class', 7, {
    'a.ts': 'class L {} namespace L { export const max = 7; } export const ping = () => L.max;',
  }),
  form('enums', ['B', 3], {
    'a.ts': 'enum E { A, B } const enum C { X = 3 } export const ping = () => [E[1], C.X];',
  }),
  form('a field under ES2020', 7, { 'a.ts': FIELD, 'tsconfig.json': config({ target: 'ES2020' }) }),
  form('a field under ES2022', 'reset', {
    'a.ts': FIELD,
    'tsconfig.json': config({ target: 'ES2022' }),
  }),
  form('a field without a tsconfig.json', 'reset', { 'a.ts': FIELD }),
  form('a field that reads a parameter property', 8, {
    'a.ts':
      'class A { next = this.n + 1; constructor(private n: number) {} } export const ping = () => new A(7).next;',
    'tsconfig.json': config({ target: 'ES2021' }),
  }),
  form('`extends` of a package, with comments', 7, {
    'a.ts': FIELD,
    'tsconfig.json': '{ /* shared */ "extends": "base/tsconfig.json", }',
    'node_modules/base/tsconfig.json': config({ target: 'ESNext', useDefineForClassFields: false }),
  }),
  form(
    'a referenced tsconfig',
    7,
    {
      'src/a.ts': FIELD,
      'tsconfig.json': config({}, { files: [], references: [{ path: './tsconfig.app.json' }] }),
      'tsconfig.app.json': config(
        { target: 'ES2020', module: 'commonjs', composite: true },
        { include: ['src'] },
      ),
    },
    'tsc',
  ),
  form('a folder with index.ts', 7, { 'a.ts': "export * from './lib';", 'lib/index.ts': SEVEN }),
  form('a folder with index.ts, in CommonJS', 7, {
    'a.ts': "export * from './lib';",
    'lib/index.ts': SEVEN,
    'tsconfig.json': '{}',
  }),
  form('`paths`', 7, {
    'a.ts': "export { ping } from '@/b';",
    'lib/b.ts': SEVEN,
    'tsconfig.json': config({ paths: { '@/*': ['./lib/*'] } }),
    ...ESM,
  }),
  form('`baseUrl`', 7, {
    'src/a.ts': "export { ping } from 'src/b';",
    'src/b.ts': SEVEN,
    'tsconfig.json': config({ baseUrl: './' }),
  }),
  form('`imports` of package.json', 7, {
    'a.ts': "export { ping } from '#lib/b';",
    'lib/b.ts': SEVEN,
    'package.json': '{ "type": "module", "imports": { "#lib/*": "./lib/*.js" } }',
  }),
  form('an old build beside its source', 7, {
    'a.ts': "export { ping } from './b.js';",
    'b.ts': SEVEN,
    'b.js': 'export const ping = () => 1;',
    ...ESM,
  }),
  form('.mts and .cts', [7, 'string'], {
    'a.mts':
      "import { n } from './b.mjs'; import c from './c.cjs'; export const ping = () => [n, c.kind];",
    'b.mts': 'export const n: number = 7;',
    'c.cts':
      "import path = require('node:path'); export = { kind: typeof path.basename(__dirname) };",
  }),
  form('JSON', [7, 7], {
    'a.ts': "import all, { max } from './b.json'; export const ping = () => [all.max, max];",
    'b.json': '{ "max": 7 }',
  }),
  form('JSON with its attribute', 7, {
    'a.ts': "import b from './b.json' with { type: 'json' }; export const ping = () => b.max;",
    'b.json': '{ "max": 7 }',
    ...ESM,
  }),
  form('`__dirname` and `require`', ['string', 7], {
    'a.ts': "export const ping = () => [typeof __dirname, require('./b').ping()];",
    'b.ts': SEVEN,
  }),
  ...Object.entries({ alone: {}, 'in a project': { 'tsconfig.json': config({}) } }).map(
    ([where, files]) =>
      form(`its own \`__dirname\`, \`require\` and \`module\`, ${where}`, [true, 7, 7, 'own'], {
        'a.ts': `import { createRequire } from 'node:module';
          import { dirname } from 'node:path';
          import { fileURLToPath } from 'node:url';
          import { ping as seven } from './b';
          const __filename = fileURLToPath(import.meta.url), __dirname = dirname(__filename);
          const require = createRequire(import.meta.url);
          const { module } = { module: { exports: 'own' } };
          export const ping = () => [__filename === __dirname + '/a.ts', require('./c.json'), seven(), module.exports];`,
        'b.ts': SEVEN,
        'c.json': '7',
        ...files,
      }),
  ),
  form('its own `require` beside the `__filename` of CommonJS', 7, {
    'a.ts': `import { createRequire } from 'node:module';
      const require = createRequire(__filename);
      export const ping = () => require('./c.json');`,
    'c.json': '7',
  }),
  form('`import.meta` and a top-level await', true, {
    'a.ts': "const url = await import.meta.url; export const ping = () => url.endsWith('a.ts');",
    ...ESM,
  }),
  form('legacy decorators', ['parameter 0', 'A'], {
    'a.ts': `const seen: string[] = [];
      @((type: any) => void seen.push(type.name)) class A { constructor(@((_: any, __: any, at: number) => void seen.push('parameter ' + at)) b: string) {} }
      export const ping = () => seen;`,
    'tsconfig.json': config({ experimentalDecorators: true }),
  }),
  form('standard decorators', [14, 'accessor'], {
    'a.ts': `let kind; const twice = (run: () => number) => () => 2 * run();
      class A { @((_: unknown, context: any) => void (kind = context.kind)) accessor b = 1; @twice get7() { return 7; } }
      export const ping = () => [new A().get7(), kind];`,
    'tsconfig.json': config({ target: 'ES2022' }),
  }),
  ...[{}, ESM].map((manifest) =>
    form(
      `the metadata of imported types, in ${manifest === ESM ? 'an ES module' : 'CommonJS'}`,
      ['String', 'Array', 'Date', 'Store,Object'],
      {
        'a.ts': `import { mark, seen } from './metadata.js'; import { Ids, Options, Role, Store } from './types.js';
        @mark class A { @mark role!: Role; @mark ids!: Ids; @mark at!: Date; constructor(store: Store, options: Options) {} }
        export const ping = () => seen;`,
        'types.ts':
          "export enum Role { Admin = 'admin' } export type Ids = number[]; export interface Options {} export class Store {}",
        'metadata.ts': METADATA,
        'tsconfig.json': config({ ...NEST, ...(manifest === ESM && { module: 'nodenext' }) }),
        ...manifest,
      },
      'tsc',
    ),
  ),
  form(
    'entities that import each other',
    ['', 'B'],
    {
      'a.ts':
        "import { mark, seen } from './metadata'; import { B } from './b'; export class A { @mark b!: B; } export const ping = () => seen;",
      'b.ts':
        "import { mark } from './metadata'; import { A } from './a'; export class B { @mark a!: A; }",
      'metadata.ts': METADATA,
      'tsconfig.json': config(NEST),
    },
    'tsc',
  ),
  form(
    'a type that is exported without `type`, and a declared constant enum',
    7,
    {
      'a.ts': "export { Shape } from './b.js'; export const ping = () => Limit.Max;",
      'b.ts': 'export interface Shape {}',
      'limits.d.ts': 'declare const enum Limit { Max = 7 }',
      'tsconfig.json': config({ module: 'nodenext' }),
      ...ESM,
    },
    'tsc',
  ),
  form(
    'a namespace import that is called',
    7,
    {
      'a.ts': "import * as seven from 'seven'; export const ping = () => (seven as any)();",
      'node_modules/seven/index.js': 'module.exports = () => 7;',
      'tsconfig.json': config({ module: 'commonjs', esModuleInterop: false }),
    },
    'tsc',
  ),
  form('the default and the computed names of CommonJS packages', [7, 8], {
    'a.ts':
      "import seven from 'built'; import { eight } from 'computed'; export const ping = () => [seven, eight];",
    'node_modules/built/index.js': 'exports.__esModule = true; exports.default = 7;',
    'node_modules/computed/index.js': "for (const name of ['eight']) exports[name] = 8;",
    'tsconfig.json': config({ module: 'esnext', moduleResolution: 'bundler' }),
  }),
  form('a package that is an ES module, from CommonJS', [7, 8], {
    'a.ts':
      "import { n } from 'modern'; export const ping = async () => [n, (await import('./late.mjs')).n];",
    'late.mts': 'export const n = await 8;',
    'node_modules/modern/package.json': '{ "type": "module", "exports": "./index.js" }',
    'node_modules/modern/index.js': 'export const n = 7;',
    'tsconfig.json': config({ module: 'nodenext' }),
  }),
  form('`verbatimModuleSyntax` keeps an unused import', 7, {
    'a.ts':
      "import { unused } from './b.js'; export const ping = () => (globalThis as any).loaded;",
    'b.ts': 'export const unused = ((globalThis as any).loaded = 7);',
    'tsconfig.json': config({ verbatimModuleSyntax: true, module: 'nodenext' }),
    ...ESM,
  }),
  form('a package of the workspace', 7, {
    'app/a.ts': "export { ping } from '@acme/lib';",
    'lib/package.json': '{ "name": "@acme/lib", "type": "module", "exports": "./src/index.ts" }',
    'lib/src/index.ts': "export * from './seven';",
    'lib/src/seven.ts': SEVEN,
    'node_modules/@acme/lib': { link: '../../lib' },
    'app/tsconfig.json': '{}',
  }),
  form('JavaScript that imports a project', [7, 8], {
    'a.mjs':
      "import { ping as seven, eight } from './b.ts'; export const ping = () => [seven(), eight];",
    'b.ts': `${SEVEN} export const eight: number = 8;`,
    'tsconfig.json': '{}',
  }),
  form('`import.meta` in a file that another one imports', [2, true, true], {
    'a.ts': "export { ping } from './b';",
    'b.ts': `import { count, add } from './c';
      export const ping = () => (count < 2 && add(), [count, import.meta.url.endsWith('/b.ts'), import.meta.filename.endsWith('b.ts')]);`,
    'c.ts': COUNTER,
    'tsconfig.json': config({ module: 'esnext', moduleResolution: 'bundler' }),
  }),
  form(
    'a variable that changes after an ES module has imported it',
    [2, 2],
    {
      'a.ts': `import { count, add } from './c.js'; import { same } from './d.js';
        await add(); export const ping = () => [count, same];`,
      'c.ts': COUNTER,
      'd.ts': "export { count as same } from './c.js';",
      'tsconfig.json': config({ module: 'esnext', target: 'es2022', moduleResolution: 'bundler' }),
    },
    'tsc',
  ),
  form('JSX', ['b', 7], {
    'a.tsx':
      'const h = (tag: string, _: unknown, child: number) => [tag, child]; export const ping = () => <b>{7}</b>;',
    'tsconfig.json': config({ jsx: 'react', jsxFactory: 'h' }),
  }),
  form('`using`', ['body', 'end'], {
    'a.ts': `export function ping() { const steps: string[] = [];
      { using _ = { [Symbol.dispose]: () => void steps.push('end') }; steps.push('body'); } return steps; }`,
  }),
  form('a default export that is an instance', 7, {
    'a.ts':
      'class Base { n = 0; start() { this.n = 7; } } class Store extends Base { ping() { return this.n; } } export default new Store();',
    'tsconfig.json': '{}',
  }),
];
