/**
 * Turns an ES module into the body of a function. Its declarations stay as they are, so V8 keeps their hoisting and their dead zones.
 * An export is a function that reads the variable, and each use of an import calls that function. Lines keep their numbers.
 */
import {
  type AnyNode,
  type ExportDefaultDeclaration,
  type Identifier,
  type Literal,
  type Node,
  parse,
  tokenizer,
} from 'acorn';
import { analyze, type ScopeManager } from 'eslint-scope';

/** An export of another module. Without a name, it is that module's namespace. */
export interface Imported {
  readonly specifier: string;
  readonly name?: string | undefined;
}

export interface ModuleShape {
  /** The specifiers of all static imports, in their order. */
  readonly requests: string[];
  /** By their local names. */
  readonly imports: Map<string, Imported>;
  /** The exports that come from other modules. */
  readonly forwarded: Map<string, Imported>;
  /** The specifiers of `export *`. */
  readonly stars: string[];
  /** The specifiers that are imported with attributes. */
  readonly typed: string[];
  hasAwait: boolean;
}

type Edit = readonly [start: number, end: number, text: string];

const OPTIONS = { ecmaVersion: 'latest', sourceType: 'module', ranges: true } as const;
const DEFAULT = '$$default';

const textOf = (name: Identifier | Literal): string =>
  name.type === 'Identifier' ? name.name : `${name.value}`;
const readerOf = (local: string): string => `${local}$$`;

export class EsModule {
  readonly shape: ModuleShape = {
    requests: [],
    imports: new Map(),
    forwarded: new Map(),
    stars: [],
    typed: [],
    hasAwait: false,
  };
  readonly #source: string;
  readonly #scopes: ScopeManager;
  readonly #edits: Edit[] = [];
  /** The local name of each export. */
  readonly #exports = new Map<string, string>();
  /** The places at which a call cannot simply stand for a name. */
  readonly #forms = new Map<number, 'shorthand' | 'constructor'>();
  #naming = '';
  #hasEval: boolean;

  /** `isInspected`: a debugger evaluates texts in the module, as `eval` does. */
  constructor(source: string, isInspected = false) {
    this.#hasEval = isInspected;
    const program = parse(source, OPTIONS);
    this.#source = source;
    this.#scopes = analyze(program as never, {
      ecmaVersion: 2025,
      sourceType: 'module',
      ignoreEval: true,
      fallback: 'iteration',
    });
    this.#visit(program, true);
    for (const statement of program.body) this.#declare(statement);
    for (const [name, local] of this.#exports) {
      const imported = this.shape.imports.get(local);
      if (imported === undefined) continue;
      this.shape.forwarded.set(name, imported);
      this.#exports.delete(name);
    }
  }

  /** One line that begins a generator function. Its first step gives `$$link` the exports, and gets the imports. */
  get head(): string {
    const locals = [...this.shape.imports.keys()];
    const exports = Array.from(
      this.#exports,
      ([name, local]) => `[${JSON.stringify(name)}, () => ${local}]`,
    );
    // The text of `eval` is not rewritten, so it finds the imports in an outer scope.
    const forEval = locals.map(
      (local) => `Object.defineProperty($$scope, '${local}', { get: ${readerOf(local)} });`,
    );
    return [
      this.#hasEval ? 'const $$scope = { __proto__: null }; with ($$scope)' : '',
      `return ${this.shape.hasAwait ? 'async ' : ''}function* ($$link, $mport_meta) { 'use strict'; ${this.#naming}`,
      `const [${locals.map(readerOf)}] = $$link([${exports}]);`,
      ...(this.#hasEval ? forEval : []),
      'yield;',
    ].join(' ');
  }

  get body(): string {
    const source = this.#source;
    let [code, done] = ['', 0];
    for (const [start, end, text] of this.#edits.sort(
      (one, other) => one[0] - other[0] || one[1] - other[1],
    )) {
      // The names in a list of exports go with their statement.
      if (start < done) continue;
      code += source.slice(done, start) + text + source.slice(start, end).replace(/[^\n]/g, '');
      done = end;
    }
    return code + source.slice(done);
  }

  #visit(node: AnyNode, isTopLevel: boolean): void {
    const awaits =
      node.type === 'AwaitExpression' ||
      ('await' in node && node.await) ||
      ('kind' in node && node.kind === 'await using');
    if (awaits && isTopLevel) this.shape.hasAwait = true;
    if (node.type === 'Property' && node.shorthand) this.#forms.set(node.start, 'shorthand');
    if (node.type === 'NewExpression') this.#forms.set(node.callee.start, 'constructor');
    if (node.type === 'Identifier' && node.name === 'eval') this.#hasEval = true;
    for (const child of Object.values(node).flat())
      if (typeof child?.type === 'string')
        this.#visit(child, isTopLevel && !node.type.includes('Function'));
  }

  #declare(node: AnyNode): void {
    const { requests, imports, forwarded, stars, typed } = this.shape;
    const specifier = 'source' in node && node.source ? textOf(node.source as Literal) : undefined;
    if (specifier !== undefined) requests.push(specifier);
    if ('attributes' in node && node.attributes.length > 0) typed.push(`${specifier}`);
    if (node.type === 'ExportDefaultDeclaration') this.#declareDefault(node);
    else if (node.type === 'ExportNamedDeclaration' && node.declaration) {
      for (const { name, scope } of this.#scopes.getDeclaredVariables(node.declaration as never))
        if (scope.type === 'module') this.#exports.set(name, name);
      this.#edits.push([node.start, node.declaration.start, ';']);
    } else if (/^(Im|Ex)port/.test(node.type)) this.#edits.push([node.start, node.end, ';']);
    for (const one of 'specifiers' in node ? node.specifiers : []) {
      if (one.type !== 'ExportSpecifier') {
        const name = one.type === 'ImportSpecifier' ? textOf(one.imported) : 'default';
        imports.set(one.local.name, {
          specifier: `${specifier}`,
          name: one.type === 'ImportNamespaceSpecifier' ? undefined : name,
        });
        this.#rewriteUses(one);
      } else if (specifier === undefined)
        this.#exports.set(textOf(one.exported), textOf(one.local));
      else forwarded.set(textOf(one.exported), { specifier, name: textOf(one.local) });
    }
    if (node.type !== 'ExportAllDeclaration' || specifier === undefined) return;
    if (node.exported) forwarded.set(textOf(node.exported), { specifier });
    else stars.push(specifier);
  }

  /** A function or class without a name gets the name `default`. */
  #declareDefault({ start, end, declaration }: ExportDefaultDeclaration): void {
    const endOf = (label: string): number => {
      for (const token of tokenizer(this.#source.slice(start, end), OPTIONS))
        if (token.type.label === label) return start + token.end;
      return end;
    };
    const isFunction = declaration.type === 'FunctionDeclaration';
    const name =
      isFunction || declaration.type === 'ClassDeclaration' ? declaration.id?.name : undefined;
    this.#exports.set('default', name ?? DEFAULT);
    if (name === undefined && !isFunction) {
      const last = this.#source[end - 1] === ';' ? end - 1 : end;
      this.#edits.push(
        [start, endOf('default'), `const { default: ${DEFAULT} } = { default:`],
        [last, last, '};'],
      );
      return;
    }
    this.#edits.push([start, endOf('default'), ';']);
    if (name !== undefined) return;
    this.#edits.push([endOf('(') - 1, endOf('('), ` ${DEFAULT}(`]);
    this.#naming = `({}).constructor.defineProperty(${DEFAULT}, 'name', { value: 'default' });`;
  }

  /** An assignment meets the constant that holds the function, and throws as it should. */
  #rewriteUses(specifier: Node): void {
    for (const reference of this.#scopes.getDeclaredVariables(specifier as never)[0]?.references ??
      []) {
      const { start, end, name } = reference.identifier as unknown as Identifier;
      const use = readerOf(name) + (reference.isWrite() ? '' : '()');
      const form = this.#forms.get(start);
      this.#edits.push([
        start,
        end,
        form === 'shorthand' ? `['${name}']: ${use}` : form ? `(${use})` : use,
      ]);
    }
  }
}
