/** Which nodes of a cluster take clients, and which take faults. */
import { HarnessError } from '../support/harness-error.ts';
import type { NodeKind } from './nodes.ts';
import type { System } from './system.ts';

type Kinds = Pick<System, 'name' | 'kindOf'>;

const idsOf = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);

/** Ascending ids. Throws HarnessError if there are none. */
export function nodesTaking(
  what: keyof NodeKind,
  { name, kindOf }: Kinds,
  nodes: number,
): readonly number[] {
  const taking = idsOf(nodes).filter((node) => kindOf?.(node, nodes)?.[what] !== false);
  if (taking.length > 0) return taking;
  throw new HarnessError(
    'definition-invalid',
    `With --nodes ${nodes}, no node of ${name} takes ${what}.`,
    `Change \`kind\` of the system, or use ${what === 'faults' ? '--nemesis none' : 'more nodes'}.`,
  );
}

/** The nodes that take no faults. */
export const sparedNodes = ({ kindOf }: Kinds, nodes: number): readonly number[] =>
  idsOf(nodes).filter((node) => kindOf?.(node, nodes)?.faults === false);
