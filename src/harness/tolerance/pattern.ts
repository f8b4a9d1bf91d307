/**
 * Patterns of failure: the crashed servers, and the groups of others that can still reach each other. The
 * fields are those of `spec/models/quorum`, whose lists of patterns drive the harness; This file does not
 * know which group may serve.
 */
import type { Prng } from '../../base/prng.ts';

export interface Pattern {
  readonly size: number;
  readonly crashed: readonly number[];
  /** The living servers. No messages pass between two groups. */
  readonly groups: readonly (readonly number[])[];
  /**
   * If this is set, the server ids in the pattern are only roles: the server that leads when the fault strikes
   * takes the place of this id. The position of the leader matters, because a leader that loses its quorum and
   * followers that lose their leader behave differently.
   */
  readonly leader?: number;
}

/** Every subset of victims that leaves at least one server. */
export function crashPatterns(size: number): Pattern[] {
  const nodes = nodeIdsOf(size);
  return Array.from({ length: 2 ** size - 1 }, (_, subset) => {
    const isCrashed = (node: number): boolean => (subset & (1 << (node - 1))) !== 0;
    return {
      size,
      crashed: nodes.filter(isCrashed),
      groups: [nodes.filter((node) => !isCrashed(node))],
    };
  });
}

/** Assigns the roles of a pattern to servers: the leader gets its own role, the others get random ones. */
export function assignParts(pattern: Pattern, leader: number, prng: Prng): Pattern {
  if (pattern.leader === undefined) return pattern;
  const { size, crashed, groups, leader: leaderPart } = pattern;
  const parts = nodeIdsOf(size).filter((part) => part !== leaderPart);
  const others = prng.shuffle(nodeIdsOf(size).filter((node) => node !== leader));
  const nodeOf = new Map([[leaderPart, leader], ...parts.map((part, at) => [part, others[at]])] as [
    number,
    number,
  ][]);
  const named = (servers: readonly number[]): number[] =>
    servers.map((part) => nodeOf.get(part) as number).sort((a, b) => a - b);
  return { size, crashed: named(crashed), groups: groups.map(named), leader };
}

export function nodeIdsOf(size: number): number[] {
  return Array.from({ length: size }, (_, index) => index + 1);
}

/** `6 servers: 1 2 3 | 4 5, crashed 6` */
export function describePattern({ size, crashed, groups }: Pattern): string {
  const living = groups.map((group) => group.join(' ')).join(' | ');
  const dead = crashed.length === 0 ? '' : `, crashed ${crashed.join(' ')}`;
  return `${size} ${size === 1 ? 'server' : 'servers'}: ${living}${dead}`;
}
