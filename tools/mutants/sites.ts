/** Finds every place of a source file at which a mutation applies. */
import ts from 'typescript';
import { type Mutation, type Source, shiftedBounds } from '../../src/build/mutation.ts';

export interface Site extends Mutation {
  /** Offsets of the condition, the statement, or the whole comparison. */
  readonly whole: { readonly start: number; readonly end: number };
}

export function sitesOf(source: Source): Site[] {
  const tree = ts.createSourceFile(source.file, source.text, ts.ScriptTarget.Latest, true);
  const sites: Site[] = [];
  const add = (kind: Mutation['kind'], node: ts.Node, around = node): void => {
    const whole = { start: around.getStart(), end: around.end };
    sites.push({ source, kind, start: node.getStart(), end: node.end, whole });
  };
  const visit = (node: ts.Node): void => {
    const condition = conditionOf(node);
    if (condition !== undefined) add('negate', condition);
    if (isDroppable(node)) add('drop', node);
    if (ts.isBinaryExpression(node) && node.operatorToken.getText() in shiftedBounds) {
      add('shift', node.operatorToken, node);
    }
    ts.forEachChild(node, visit);
  };
  visit(tree);
  return sites;
}

function conditionOf(node: ts.Node): ts.Expression | undefined {
  if (ts.isIfStatement(node) || ts.isWhileStatement(node) || ts.isDoStatement(node)) {
    return node.expression;
  }
  return ts.isConditionalExpression(node) || ts.isForStatement(node) ? node.condition : undefined;
}

/** An assertion has no effect in correct code, so a mutant without it is the same program. */
function isDroppable(node: ts.Node): boolean {
  if (ts.isExpressionStatement(node)) return !/^(assert|super)\(/.test(node.getText());
  if (ts.isReturnStatement(node)) return node.expression === undefined;
  return ts.isBreakOrContinueStatement(node) || ts.isThrowStatement(node);
}
