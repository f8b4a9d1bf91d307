/** Reads the steps of a model from the lines that a node printed, with the function that a test file gives for it. */

import type { Params, Spec } from '../../../spec/kernel/model.ts';
import type { NodeWord } from '../../base/node-word.ts';
import { shortened } from '../../base/plain-text.ts';
import { messageOf } from '../../base/thrown.ts';
import type { NodeStep } from '../judge/model-conformance.ts';
import { fieldsOfLine, type LogFields } from '../output/json-line.ts';
import type { OutputLine } from '../output/timed-output.ts';
import { canonicalJson } from '../plan/plan-hash.ts';

/** The node that printed a line. */
export interface LoggingNode {
  /** Counted from 1. */
  readonly id: number;
  /** For notes about earlier lines of this node. It is empty at the start of a run, and outlasts restarts. */
  readonly memory: Map<string, unknown>;
}

export interface LoggedSteps {
  readonly steps: readonly NodeStep[];
  /** The numbers of the lines that are not JSON objects, and of the objects that stand for no step. */
  readonly texts: number;
  readonly ignored: number;
  /** The lines that begin as a JSON object and are cut off, as by a kill. */
  readonly torn: readonly Gap[];
  /** The lines that have a step behind other text. It may be a step, or only mention one. */
  readonly hidden: readonly Gap[];
}

/** A place at which steps may be missing. */
export interface Gap {
  readonly line: number;
  readonly stepsBefore: number;
}

export const quotedLine = (lines: readonly OutputLine[], line: number): string =>
  `line ${line} of its output: ${shortened(lines[line - 1]?.text.trim() ?? '', 200)}`;

/** Throws an Error that names the line if its JSON is invalid, or if `stepOf` throws or returns a step that the model does not have. */
export function readSteps(
  spec: Spec<object>,
  id: number,
  lines: readonly OutputLine[],
  stepOf: (fields: LogFields, node: LoggingNode) => unknown,
  word: NodeWord,
): LoggedSteps {
  const node: LoggingNode = { id, memory: new Map() };
  const checked = stepChecker(spec);
  const steps: NodeStep[] = [];
  const [torn, hidden]: [Gap[], Gap[]] = [[], []];
  const isStep = (fields: LogFields): boolean => {
    try {
      return [stepOf(fields, { id, memory: new Map(node.memory) }) ?? []].flat().length > 0;
    } catch {
      return false;
    }
  };
  let [texts, ignored] = [0, 0];
  for (const [index, { text, time }] of lines.entries()) {
    const line = index + 1;
    const fields = fieldsOfLine(text);
    if (fields === undefined) {
      if (objectsIn(text).some(isStep)) hidden.push({ line, stepsBefore: steps.length });
      if (!/^\s*\{\s*"/.test(text)) texts++;
      else if (hasOpenBrace(text)) torn.push({ line, stepsBefore: steps.length });
      else {
        throw new Error(
          `${word} ${id} printed invalid JSON (${quotedLine(lines, line)}). Print one valid object, or begin the line with other text`,
        );
      }
      continue;
    }
    try {
      const given = stepOf(fields, node) ?? [];
      const list: readonly unknown[] =
        Array.isArray(given) && typeof given[0] !== 'string' ? given : [given];
      if (list.length === 0) ignored++;
      for (const one of list) steps.push({ ...checked(one), node: id, line, time });
    } catch (cause) {
      throw new Error(
        `step() failed for ${word} ${id} (${quotedLine(lines, line)}): ${messageOf(cause)}`,
        { cause },
      );
    }
  }
  return { steps, texts, ignored, torn, hidden };
}

const MOST_OBJECTS = 16;

/** The outermost JSON objects in a line that has other text too. */
function objectsIn(text: string): LogFields[] {
  const objects: LogFields[] = [];
  let end = 0;
  for (const { index: start } of [...text.matchAll(/\{\s*"/g)].slice(0, MOST_OBJECTS)) {
    let depth = 0;
    const tokens = start < end ? [] : text.slice(start).matchAll(/"(?:[^"\\]|\\.)*"|[{}]/g);
    for (const { 0: token, index } of tokens) {
      depth += Number(token === '{') - Number(token === '}');
      if (depth > 0) continue;
      const fields = fieldsOfLine(text.slice(start, start + index + 1));
      if (fields === undefined) break;
      objects.push(fields);
      end = start + index;
      break;
    }
  }
  return objects;
}

function hasOpenBrace(text: string): boolean {
  const withoutStrings = text.replaceAll(/\\./g, '').replaceAll(/"[^"]*"?/g, '');
  return withoutStrings.split('{').length > withoutStrings.split('}').length;
}

/** The compiler does not see files that `umpire test` loads, and never the values in a line. */
function stepChecker({
  actions,
}: Spec<object>): (given: unknown) => Pick<NodeStep, 'action' | 'params'> {
  const valuesOf = new Map<readonly unknown[], ReadonlySet<string>>();
  const listed = (names: object): string => Object.keys(names).join(', ') || 'none';
  return (given) => {
    const [action, params = {}, ...rest] = (Array.isArray(given) ? given : []) as [
      unknown,
      Params?,
      ...unknown[],
    ];
    if (
      typeof action !== 'string' ||
      typeof params !== 'object' ||
      params === null ||
      rest.length > 0
    ) {
      throw new Error(
        `it returned ${canonicalJson(given)}. Return [action, parameters], a list of these, or undefined`,
      );
    }
    if (!Object.hasOwn(actions, action)) {
      throw new Error(`the model has no action "${action}". It has: ${listed(actions)}`);
    }
    const domains = actions[action]?.for ?? {};
    for (const [name, value] of Object.entries(params)) {
      const domain = Object.hasOwn(domains, name) ? domains[name] : undefined;
      if (domain === undefined) {
        throw new Error(
          `the action ${action} has no parameter "${name}". It has: ${listed(domains)}`,
        );
      }
      // A misspelt field of the line would otherwise make the check weaker in silence.
      if (value === undefined) {
        throw new Error(
          `"${name}" of ${action} is undefined. Give its value, or leave it out to have it searched`,
        );
      }
      if (typeof domain === 'function') continue;
      const values = valuesOf.get(domain) ?? new Set(domain.map((one) => canonicalJson(one)));
      valuesOf.set(domain, values);
      if (values.has(canonicalJson(value))) continue;
      throw new Error(
        `"${name}" of ${action} is ${canonicalJson(value)}, but the model has only ${shortened([...values].join(', '), 80)}. ` +
          'Convert the value, or give conformsTo a larger `scope`',
      );
    }
    return { action, params: { ...params } };
  };
}
