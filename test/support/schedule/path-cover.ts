/**
 * Schedules that together take every action in every abstract state of a scope (MongoDB's path covers, after
 * "eXtreme Modelling in Practice" and WiredTiger's test generation). The whole graph of the scope is explored;
 * then each schedule walks from the start to the nearest pair that no schedule has taken yet, again and
 * again, until its length is used up. Which of two equally near ones is drawn from the seed.
 */

import type { ModelStep } from '../../../spec/kernel/behaviour.ts';
import { Explorer } from '../../../spec/kernel/explore.ts';
import type { Params, Spec } from '../../../spec/kernel/model.ts';
import type { TurnState } from '../../../spec/schedule/grain.ts';
import { abstractOf } from '../../../spec/schedule/walk.ts';
import { assert } from '../../../src/base/assert.ts';
import { prngStream } from '../../../src/base/prng.ts';

export interface PathCover {
  readonly schedules: readonly (readonly ModelStep[])[];
  /** Pairs of action and abstract state in the graph; all are taken. */
  readonly pairs: number;
}

interface Edge extends ModelStep {
  readonly to: number;
  readonly pair: string;
}

export function pathCover(
  spec: Spec<TurnState>,
  options: { readonly seed: string; readonly maxSteps: number },
): PathCover {
  const graph = graphOf(spec);
  const prng = prngStream(options.seed, 'path-cover');
  const missing = new Set(graph.flatMap((edges) => edges.map(({ pair }) => pair)));
  const pairs = missing.size;
  const schedules: (readonly ModelStep[])[] = [];
  while (missing.size > 0) {
    const walked: Edge[] = [];
    for (let at = 0; walked.length < options.maxSteps;) {
      const path = pathToMissing(graph, at, missing, (edges) => prng.shuffle(edges));
      if (path === undefined) break;
      walked.push(...path);
      for (const edge of path) missing.delete(edge.pair);
      at = (path.at(-1) as Edge).to;
    }
    assert(walked.length > 0, 'every pair of the graph can be reached from the start');
    schedules.push(walked.map(({ action, params }) => ({ action, params })));
  }
  return { schedules, pairs };
}

/** Steps from each state, by its number; the start is 0. */
function graphOf(spec: Spec<TurnState>): readonly (readonly Edge[])[] {
  const graph: Edge[][] = [];
  const abstract: string[] = [];
  const names = Object.keys(spec.actions);
  const { always: _, onStep: __, sometimes: ___, ...bare } = spec;
  const explorer = new Explorer(bare, {
    listeners: [
      {
        property: 'graph',
        state: (number, state) => {
          graph[number] = [];
          abstract[number] = abstractOf(state);
          return undefined;
        },
        edge: (from, to, index, params: Params) => {
          const action = names[index] as string;
          const pair = `${action} in ${abstract[from]}`;
          (graph[from] as Edge[]).push({ action, params: { ...params }, to, pair });
          return undefined;
        },
      },
    ],
  });
  const { isComplete } = explorer.run();
  assert(isComplete, 'the scope can be explored whole', { states: graph.length });
  return graph;
}

/** Breadth first from a state to the nearest step whose pair is missing. */
function pathToMissing(
  graph: readonly (readonly Edge[])[],
  from: number,
  missing: ReadonlySet<string>,
  inOrder: (edges: readonly Edge[]) => readonly Edge[],
): readonly Edge[] | undefined {
  const cameBy = new Map<number, { readonly before: number; readonly edge: Edge } | undefined>([
    [from, undefined],
  ]);
  for (const state of cameBy.keys()) {
    for (const edge of inOrder(graph[state] as readonly Edge[])) {
      if (missing.has(edge.pair)) return [...pathTo(state), edge];
      if (!cameBy.has(edge.to)) cameBy.set(edge.to, { before: state, edge });
    }
  }
  return undefined;

  function pathTo(state: number): readonly Edge[] {
    const path: Edge[] = [];
    for (let step = cameBy.get(state); step !== undefined; step = cameBy.get(step.before)) {
      path.push(step.edge);
    }
    return path.reverse();
  }
}
