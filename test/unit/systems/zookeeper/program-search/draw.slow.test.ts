/** Generated programs use the whole public interface of the client with promises, as the compiler lists it. */
import { createRequire } from 'node:module';
import { Random } from 'fast-check';
import { xorshift128plus } from 'pure-rand/generator/xorshift128plus';
import { expect, test } from 'vitest';
import { sampleCases } from '../../../../../src/harness/interfaces/search.ts';
import { programs } from '../../../../../src/systems/zookeeper/program-search/draw.ts';
import { chainOf } from '../../../../../src/systems/zookeeper/program-search/program.ts';
import { parseOnly } from '../../../../support/cli/exports.ts';

const ts = createRequire(import.meta.url)('typescript');
const FILE = 'src/client/client.ts';
/** The simulator has no TLS, so test/process/tls tests this option. */
const NOT_SIMULATED = ['connect: tls'];

/** Returns each method, each member of its options, and each word that an argument or an option takes. */
function publicUses() {
  const program = parseOnly([FILE]);
  const checker = program.getTypeChecker();
  const typeOf = (symbol) => checker.getNonNullableType(checker.getTypeOfSymbol(symbol));
  const wordsOf = (symbol) =>
    (typeOf(symbol).types ?? []).filter((one) => one.isStringLiteral()).map(({ value }) => value);
  const usesOf = (parameter) =>
    parameter.name === 'options'
      ? typeOf(parameter)
          .getProperties()
          .flatMap((option) => [option.name, ...wordsOf(option)])
      : wordsOf(parameter);
  return [FILE, 'src/client/transaction.ts'].flatMap((file) =>
    program
      .getSourceFile(file)
      .statements.filter(ts.isClassDeclaration)
      .flatMap(({ members }) => members.filter(ts.isMethodDeclaration))
      .filter(({ name }) => ts.isIdentifier(name))
      .flatMap((method) => {
        const name = `${file === FILE ? '' : 'transaction.'}${method.name.text}`;
        const { parameters } = checker.getSignatureFromDeclaration(method);
        return [name, ...parameters.flatMap(usesOf).map((use) => `${name}: ${use}`)];
      }),
  );
}

function drawnUses() {
  const uses = new Set();
  const add = (name, args) => {
    uses.add(name);
    const words = args.flatMap((one) => (one?.constructor === Object ? Object.entries(one) : one));
    for (const word of words.flat()) if (typeof word === 'string') uses.add(`${name}: ${word}`);
  };
  const make = { signal() {}, program() {} };
  const draw = (choices) => {
    const random = new Random(xorshift128plus(choices.seed()));
    const { clients, steps } = programs(choices).generate(random, undefined).value;
    for (const { options } of clients) add('connect', [options]);
    for (const { call } of steps.filter((step) => 'call' in step))
      for (const [at, [method, ...args]] of chainOf(call, make).entries())
        add(at === 0 ? method : `transaction.${method}`, args);
  };
  expect([...sampleCases(draw, '1', 200)].filter(({ failure }) => failure)).toEqual([]);
  return uses;
}

test('each call, option, kind of node and kind of watch is drawn', () => {
  const [all, drawn] = [publicUses(), drawnUses()];
  expect(all).toEqual(
    expect.arrayContaining(['transaction.create: container', 'addWatch: persistentRecursive']),
  );
  expect(all.filter((use) => !drawn.has(use))).toEqual(NOT_SIMULATED);
});
