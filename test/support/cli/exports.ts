/** Reads what the comments say about each export of an entry point. */
import { createRequire } from 'node:module';
import type TypeScript from 'typescript';

// An import would scan the whole compiler for the names of its exports first.
const ts = createRequire(import.meta.url)('typescript') as typeof TypeScript;

export interface Export {
  readonly name: string;
  readonly isDocumented: boolean;
  readonly examples: readonly string[];
}

/** A program that is good for names and comments, but not for types. */
export function parseOnly(files: readonly string[]): TypeScript.Program {
  // The classic resolution finds no packages. Their declarations would only cost time.
  return ts.createProgram(files, {
    noLib: true,
    types: [],
    moduleResolution: ts.ModuleResolutionKind.Classic,
  });
}

export function exportsOf(program: TypeScript.Program, file: string): Export[] {
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (module === undefined) throw new Error(`the entry point ${file} is no module`);
  return checker.getExportsOfModule(module).map((symbol) => {
    const isAlias = (symbol.flags & ts.SymbolFlags.Alias) !== 0;
    const target = isAlias ? checker.getAliasedSymbol(symbol) : symbol;
    const tags = [...new Set([symbol, target])].flatMap((one) => one.getJsDocTags(checker));
    return {
      name: symbol.name,
      isDocumented: target.getDocumentationComment(checker).length > 0,
      examples: tags
        .filter(({ name }) => name === 'example')
        .map(({ text }) => ts.displayPartsToString(text).replace(/^```\w*$/gm, '')),
    };
  });
}
