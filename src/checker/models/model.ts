/**
 * Defines the sequential behaviour of an object. A model is a small object with an initial state and a step
 * function. Everything else is optional: it makes checking faster or the explanation clearer. Each optional
 * part is a claim that `lintModel` can test.
 */
import type { FastPath } from '../fast/fast-path.ts';
import type { History, Op } from '../history/columns.ts';
import { parseJson } from '../history/json.ts';
import { canonicalText } from '../history/values.ts';
import type { HistoryEntry, Operation } from '../history.ts';

export type Primitive = string | number | bigint | boolean | null;

/** A sequential specification: an initial state, and the step that each operation takes. */
export interface Model<State = unknown> {
  readonly name: string;
  /** Set in the models of this package. `misfitOf` knows their operations. */
  readonly isBuiltIn?: true;
  readonly init: State;
  /** The state after the operation, or undefined if the operation cannot have this result in this state. */
  step(state: State, op: Op): State | undefined;
  /**
   * True if the operation changes no state at all, in *every* state in which it is legal. An operation that
   * only changes nothing in some state (write 0 on 0) is not pure: linearizing it early would be unsound.
   */
  pure?(op: Op): boolean;
  /**
   * True if `earlier` is legal in every state, and `later` right after it has exactly the same effect as
   * `later` alone, in every state. Example: a write overwrites a write.
   */
  overwrites?(later: Op, earlier: Op): boolean;
  /**
   * The independent part of the object that the operation belongs to, in addition to the history's own keys.
   */
  partition?(op: Op): string | undefined;
  /** True if a failed operation says something about the state. Otherwise failed operations are dropped. */
  observesFailure?(op: Op): boolean;
  /** True if no sequence of operations leads from the state to one in which `op` is legal. */
  impossible?(state: State, op: Op): boolean;
  /**
   * States are equal if this value is equal. By default primitives are compared directly and other states as
   * JSON.
   */
  identify?(state: State): Primitive;
  /** The state with this identity, for checkpoints. States that are plain JSON do not need it. */
  revive?(identity: Primitive): State;
  /**
   * An equivalent history in which values that no operation can distinguish become one value. The rows stay
   * the same.
   */
  simplify?(history: History): History;
  /** Polynomial checkers to try before the search. */
  readonly fastPaths?: readonly FastPath[];
  describe(op: Op): string;
  /** Why the operation is not legal in this state, as a clause: `the register holds "b", not "a"`. */
  reason?(state: State, op: Op): string;
}

/** An operation of a recorded run, as the search sees it. */
export interface Call extends Op {
  /** Position of the invocation in the history. */
  readonly start: number;
  /** Position of the completion; Infinity after `info`. */
  readonly end: number;
  readonly operation: Operation;
  /**
   * A guess at the operation's place in the order, such as a revision. It guides the search but decides
   * nothing.
   */
  readonly hint?: bigint;
}

export function describePlainly({ f, input, output, outcome }: Op): string {
  const request = input === undefined || input === null ? f : `${f} ${canonicalText(input)}`;
  if (outcome !== 'ok') return `${request} (${outcome})`;
  return output === undefined ? request : `${request} → ${canonicalText(output)}`;
}

/** A plain object from JavaScript may lack `describe`. */
export function describeOp(model: Partial<Pick<Model, 'describe'>>, op: Op): string {
  return model.describe === undefined ? describePlainly(op) : model.describe(op);
}

/** Converts an operation to a call. Workloads wrap it if their values have more fields than the model needs. */
export function callOf(operation: Operation): Call {
  const { invoke, completion } = operation;
  const outcome = outcomeOf(completion);
  return {
    f: operation.f,
    input: invoke.value,
    output: outcome === 'ok' ? completion?.value : undefined,
    outcome,
    start: invoke.index,
    end: outcome === 'info' || completion === undefined ? Infinity : completion.index,
    operation,
  };
}

function outcomeOf(completion: HistoryEntry | undefined): Op['outcome'] {
  return completion?.type === 'ok' || completion?.type === 'fail' ? completion.type : 'info';
}

/** Prefix for the identity of an object, because a text may have the same letters as the object's JSON. */
const OBJECT = '\u0000json:';

export function identify(model: Model, state: unknown): Primitive {
  if (model.identify !== undefined) return model.identify(state);
  const isObject = typeof state === 'object' && state !== null;
  return isObject ? `${OBJECT}${canonicalText(state)}` : (state as Primitive);
}

/** The state that `identify` gave this identity. */
export function revive(model: Model, identity: Primitive): unknown {
  if (model.revive !== undefined) return model.revive(identity);
  const isObject = typeof identity === 'string' && identity.startsWith(OBJECT);
  return isObject ? parseJson(identity.slice(OBJECT.length)) : identity;
}

export function reasonFor(model: Model, state: unknown, op: Op): string {
  if (model.reason !== undefined) return model.reason(state, op);
  const shown = String(identify(model, state)).replace(OBJECT, '');
  return `${describeOp(model, op)} is not legal in state ${shown}`;
}
