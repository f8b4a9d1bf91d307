/** Counts all that an implementer of an interface may have to know: its members, and those of the objects and unions that it holds. */
import ts from 'typescript';

export const KERNEL = ['System', 'World', 'Workload', 'FaultKind'];
/** The arguments of other generic types are inputs, as in `Checker<Evidence>`. */
const CONTAINERS = ['Readonly', 'Record', 'ReadonlyMap', 'Partial'];

/**
 * Returns the names of the properties, methods and named cases that can be reached from an interface through the types of its properties.
 * Each type counts once. The parameters and results of functions do not count, and neither do the other interfaces of the kernel.
 */
export function nestedMembersOf(code: string, name: string): string[] {
  const file = ts.createSourceFile('interfaces.ts', code, ts.ScriptTarget.Latest);
  const declared = new Map();
  for (const statement of file.statements)
    if (ts.isInterfaceDeclaration(statement) || ts.isTypeAliasDeclaration(statement))
      declared.set(statement.name.text, statement);
  if (!declared.has(name)) throw new Error(`${name} cannot be counted: it is not here.`);

  const seen = new Set(KERNEL);
  const members = [];
  function visit(node, owner) {
    if (ts.isMethodSignature(node) || ts.isPropertySignature(node)) {
      members.push(`${owner}.${node.name.text}`);
      if (ts.isPropertySignature(node) && ts.isLiteralTypeNode(node.type)) return;
    }
    if (ts.isFunctionLike(node)) return;
    if (ts.isLiteralTypeNode(node) && ts.isStringLiteral(node.literal))
      members.push(`${owner}: ${node.literal.text}`);
    // These name members that are declared elsewhere.
    if (ts.isIndexedAccessTypeNode(node) || ts.isMappedTypeNode(node)) return;
    const reference = (node.typeName ?? node.expression)?.text;
    if (declared.has(reference) && !seen.has(reference)) {
      seen.add(reference);
      visit(declared.get(reference), reference);
    }
    if (reference !== undefined && !CONTAINERS.includes(reference)) return;
    ts.forEachChild(node, (child) => void visit(child, owner));
  }
  visit(declared.get(name), name);
  return members;
}
