/**
 * The processes of an application that serve no requests, such as workers. Each is a group of nodes. Those are numbered after the serving
 * nodes, which `ClusterSpec.nodes` counts.
 */
import { nodeName, nodeWordOf } from '../../base/node-word.ts';
import type { Plan } from '../plan/plan.ts';

export interface BackgroundProcess {
  readonly name: string;
  readonly count: number;
  /** Present if it is meant to exit: it runs `once`, or begins again every so many milliseconds. */
  readonly schedule?: 'once' | number | undefined;
}

interface WithProcesses {
  readonly background?: readonly BackgroundProcess[] | undefined;
}

export const idsUpTo = (length: number): number[] =>
  Array.from({ length }, (_, index) => index + 1);

/** The process of each background node, in the order of the nodes. */
export const backgroundOf = ({ background = [] }: WithProcesses): BackgroundProcess[] =>
  background.flatMap((process) => Array<BackgroundProcess>(process.count).fill(process));

/** The ids of all nodes of a system with so many serving nodes. */
export const allNodesOf = (system: WithProcesses, serving: number): number[] =>
  idsUpTo(serving + backgroundOf(system).length);

/** Undefined for a serving node. */
export const processOf = (
  system: WithProcesses,
  serving: number,
  node: number,
): BackgroundProcess | undefined => backgroundOf(system)[node - serving - 1];

type PlannedNodes = Pick<Plan, 'cluster' | 'background' | 'file'>;

export const nodeCountOf = ({ cluster, background = [] }: PlannedNodes): number =>
  cluster.nodes + background.length;

export function nodeNameIn(plan: PlannedNodes, node: number): string {
  const process = plan.background?.[node - plan.cluster.nodes - 1];
  return nodeName(nodeWordOf(plan), node, process);
}
