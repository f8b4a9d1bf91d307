/** Lets TypeScript's compiler translate one file, with the meaning that the project's build or tsx gives it. Types are not checked. */
import type TypeScript from 'typescript';
import { describeDiagnostic, type Project, projectOf, untranslated } from './typescript-project.ts';

export interface Translated {
  readonly code: string;
  /** The source map, as JSON. */
  readonly map: string;
  readonly isCommonJs: boolean;
  /** An export may change after the file has run. */
  readonly hasVariables: boolean;
  /** The names of its exports, and the specifiers of `export *`. */
  readonly names: readonly string[];
  readonly stars: readonly string[];
  /** The specifiers that the code imports or requires. */
  readonly imports: readonly string[];
}

type Trait =
  | 'top-level await'
  | 'CommonJS'
  | 'own name of CommonJS'
  | 'test file'
  | 'namespace import'
  | 'parameter decorator';

const OF_TEST_FILES = /^.umpire\/(harness|checker|services|spec).$/;

const OF_COMMON_JS = /^(__(dir|file)name|require|module)$/;

/** The names that a file declares outside of its functions and blocks. One with `declare` only describes what exists. */
function declaredNames({ ts }: Project, source: TypeScript.SourceFile): ReadonlySet<string> {
  const names = new Set<string>();
  const visit = (node: TypeScript.Node): void => {
    const { name = node, initializer } = node as Partial<TypeScript.VariableDeclaration>;
    if (ts.isIdentifier(name)) names.add(name.text);
    else ts.forEachChild(node, (child) => void (child === initializer || visit(child)));
  };
  for (const one of source.statements) {
    if (ts.isImportDeclaration(one)) ts.forEachChild(one.importClause ?? one, visit);
    if (/^declare\s/.test(one.getText())) continue;
    if (ts.isVariableStatement(one) || ts.isFunctionDeclaration(one)) visit(one);
  }
  return names;
}

function traitsOf(project: Project, source: TypeScript.SourceFile): ReadonlySet<Trait> {
  const { ts } = project;
  const traits = new Set<Trait>();
  const declared = declaredNames(project, source);
  if ([...declared].some((name) => OF_COMMON_JS.test(name))) traits.add('own name of CommonJS');
  const isGiven = (name: string): boolean => !declared.has(name);
  const visit = (node: TypeScript.Node, isTopLevel: boolean): void => {
    const awaits = ts.isAwaitExpression(node) || node.kind === ts.SyntaxKind.AwaitKeyword;
    if (awaits && isTopLevel) traits.add('top-level await');
    else if (ts.isImportClause(node) && OF_TEST_FILES.test(node.parent.moduleSpecifier.getText())) {
      if (!/^type\s/.test(node.getText())) traits.add('test file');
    } else if (ts.isNamespaceImport(node)) traits.add('namespace import');
    else if (
      (ts.isIdentifier(node) && /^__(dir|file)name$/.test(node.text) && isGiven(node.text)) ||
      (ts.isCallExpression(node) &&
        node.expression.getText() === 'require' &&
        isGiven('require')) ||
      (ts.isPropertyAccessExpression(node) &&
        node.getText() === 'module.exports' &&
        isGiven('module')) ||
      (ts.isExportAssignment(node) && node.isExportEquals === true)
    )
      traits.add('CommonJS');
    else if (ts.isDecorator(node) && ts.isParameter(node.parent)) traits.add('parameter decorator');
    ts.forEachChild(node, (child) => visit(child, isTopLevel && !ts.isFunctionLike(node)));
  };
  visit(source, true);
  return traits;
}

/** Without "type": "module", a file is CommonJS if it needs that, or if it belongs to a project and is not a test file. */
function isCommonJsFile(project: Project, source: TypeScript.SourceFile): boolean {
  const { ts, config } = project;
  const traits = traitsOf(project, source);
  if (source.fileName.endsWith('.cts')) return true;
  if (traits.has('top-level await')) return false;
  const options = { moduleResolution: ts.ModuleResolutionKind.Node16 };
  const format = ts.getImpliedNodeFormatForFile(source.fileName, undefined, ts.sys, options);
  if (format === ts.ModuleKind.ESNext) return false;
  return traits.has('CommonJS') || (config !== undefined && !traits.has('test file'));
}

/** The options that change only the output files, or the syntax that Node.js gets, are replaced. */
function optionsOf({ ts, config }: Project): TypeScript.CompilerOptions {
  const { options = { target: ts.ScriptTarget.ESNext } } = config ?? {};
  const { module = 0, jsx = ts.JsxEmit.Preserve } = options;
  const isForNode = module >= ts.ModuleKind.Node16 && module <= ts.ModuleKind.NodeNext;
  const target = options.target ?? (isForNode ? Infinity : ts.getDefaultCompilerOptions().target);
  const keepsJsx = jsx === ts.JsxEmit.Preserve || jsx === ts.JsxEmit.ReactNative;
  const output =
    /^(no(Emit|Check)|emitDeclarationOnly|declaration|composite|incremental|out|inline|mapRoot|sourceRoot|rewrite)/;
  return {
    useDefineForClassFields: (target ?? 0) >= ts.ScriptTarget.ES2022,
    ...Object.fromEntries(Object.entries(options).filter(([name]) => !output.test(name))),
    ...{ target: ts.ScriptTarget.ES2022, jsx: keepsJsx ? ts.JsxEmit.React : jsx, sourceMap: true },
    // Types decide only the metadata of decorators, constant enums, and which imports and exports are dropped.
    ...{ moduleResolution: ts.ModuleResolutionKind.Bundler, lib: ['lib.es5.d.ts'], types: [] },
    ...{ allowJs: false, suppressOutputPathCheck: true },
  };
}

const programs = new Map<string, TypeScript.Program>();

/** As in the build, the compiler reads the imported files too, unless the options promise that each file can be translated alone. */
function programWith(
  project: Project,
  options: TypeScript.CompilerOptions,
  { fileName, text }: TypeScript.SourceFile,
): TypeScript.Program {
  const { ts, config } = project;
  const usual = ts.createCompilerHost(options, true);
  const getSourceFile: typeof usual.getSourceFile = (...given) => {
    const source = usual.getSourceFile(...given);
    if (source?.isDeclarationFile === false) {
      const isCommonJs = isCommonJsFile(project, source);
      source.impliedNodeFormat = isCommonJs ? ts.ModuleKind.CommonJS : ts.ModuleKind.ESNext;
    }
    return source;
  };
  const host = { ...usual, getSourceFile };
  const isIsolated =
    config === undefined || options.isolatedModules || options.verbatimModuleSyntax;
  if (isIsolated && !options.emitDecoratorMetadata) {
    const alone = { isolatedModules: true, noResolve: true, noLib: true };
    return ts.createProgram([fileName], { ...options, ...alone }, host);
  }
  const key = JSON.stringify(options);
  const known = programs.get(key);
  const source = known?.getSourceFile(fileName);
  if (source?.text === text && known?.isSourceFileFromExternalLibrary(source) === false)
    return known;
  const declarations = config?.fileNames.filter((name) => /\.d\.[cm]?ts$/.test(name)) ?? [];
  const program = ts.createProgram([...declarations, fileName], options, host);
  programs.set(key, program);
  return program;
}

const META =
  "({ url: require('node:url').pathToFileURL(__filename).href, filename: __filename, dirname: __dirname, " +
  "resolve: (name) => new URL(name[0] === '.' ? name : require.resolve(name), require('node:url').pathToFileURL(__filename)).href })";

/** A file that declares a name of CommonJS runs in a block. The code that the compiler adds finds Node's values under other names. */
function inBlock(code: string): string {
  const [start = ''] = /^(#!.*\n)?("use strict";)?/.exec(code) ?? [];
  const kept = `const $require = require, $module = module, $meta = ${META};`;
  return `${start}${kept} {${code.slice(start.length)}\n}`;
}

/** As in tsx, CommonJS has `import.meta` too. The compiler would leave it as it is. */
function forCommonJs(
  { ts }: Project,
  isInBlock: boolean,
): TypeScript.TransformerFactory<TypeScript.SourceFile> {
  return (context) => {
    const visit = (node: TypeScript.Node): TypeScript.Node => {
      if (ts.isMetaProperty(node) && node.name.text === 'meta')
        return ts.factory.createIdentifier(isInBlock ? '$meta' : META);
      const next = ts.visitEachChild(node, visit, context);
      if (!isInBlock || !(ts.isCallExpression(next) || ts.isPropertyAccessExpression(next)))
        return next;
      const { expression } = next;
      const isAdded = ts.isIdentifier(expression) && ts.getOriginalNode(expression).pos < 0;
      if (!isAdded || !OF_COMMON_JS.test(expression.text)) return next;
      const renamed = ts.factory.createIdentifier(`$${expression.text}`);
      return ts.visitEachChild(next, (child) => (child === expression ? renamed : child), context);
    };
    return (source) => ts.visitEachChild(source, visit, context);
  };
}

/** Throws an error with the code `UNTRANSLATED` for a mistake in the file or in its tsconfig.json. */
export function emitFile(file: string): Translated {
  const project = projectOf(file);
  const { ts } = project;
  const parsed = ts.createSourceFile(
    file,
    ts.sys.readFile(file) ?? '',
    ts.ScriptTarget.ESNext,
    true,
  );
  const traits = traitsOf(project, parsed);
  const isCommonJs = isCommonJsFile(project, parsed);
  const options = optionsOf(project);
  // The compiler would drop it.
  if (traits.has('parameter decorator') && options.experimentalDecorators !== true)
    throw untranslated(
      file,
      'a decorator of a parameter needs experimentalDecorators in tsconfig.json',
    );
  const isClassic = isCommonJs && options.module === ts.ModuleKind.CommonJS;
  options.module = isClassic ? ts.ModuleKind.CommonJS : ts.ModuleKind.Node16;
  // Default imports of tsx need this option. A build without it may call a namespace.
  if (!(isClassic && traits.has('namespace import'))) options.esModuleInterop = true;
  const program = programWith(project, options, parsed);
  const source = program.getSourceFile(file) as TypeScript.SourceFile;
  const [mistake] = program.getSyntacticDiagnostics(source);
  if (mistake !== undefined) throw untranslated(file, describeDiagnostic(ts, mistake));
  const written = { code: '', map: '' };
  const write = (name: string, text: string): void => {
    if (name.endsWith('.map')) written.map = text;
    else written.code = text.replace(/\/\/# sourceMappingURL=.*\s*$/, '');
  };
  const isInBlock = isCommonJs && traits.has('own name of CommonJS');
  const after = isCommonJs ? [forCommonJs(project, isInBlock)] : [];
  program.emit(source, write, undefined, false, { after });
  if (written.map === '') throw untranslated(file, 'it has only declarations');
  const exported = program.getTypeChecker().getSymbolAtLocation(source)?.exports?.values() ?? [];
  const names = Array.from(exported, ({ name }) => name).filter(
    (name) => name !== '__export' && name !== 'export=',
  );
  const stars = source.statements
    .filter(ts.isExportDeclaration)
    .filter(({ exportClause, isTypeOnly }) => exportClause === undefined && !isTypeOnly)
    .map(({ moduleSpecifier }) => (moduleSpecifier as TypeScript.StringLiteral).text);
  const imports = ts
    .preProcessFile(written.code.replaceAll('$require(', 'require('), true, true)
    .importedFiles.map((one) => one.fileName);
  const hasVariables = source.statements
    .filter(ts.isVariableStatement)
    .some(({ declarationList }) => (declarationList.flags & ts.NodeFlags.Const) === 0);
  const code = isInBlock ? inBlock(written.code) : written.code;
  return { ...written, code, isCommonJs, hasVariables, names, stars, imports };
}
