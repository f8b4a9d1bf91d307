/** The ways in which the harness asks a node whether it serves and whether it leads. */

import { required } from '../../base/assert.ts';
import type { NodeAddress } from './node-address.ts';
import type { GroupModes } from './primitives.ts';
import type { Mode } from './world.ts';

export type Roles = TextQuestions | AskedRoles;

/**
 * For nodes that answer a line of text on their clients' port and then close the connection. A simulation of cores needs such nodes.
 * Their timeouts are settings of the plan, so no fault has to wait for a failover.
 */
export interface TextQuestions {
  readonly kind: 'text';
  /** Any answer to it proves that the node lives. */
  readonly alive: string;
  readonly mode: string;
  /** Reads the answer to `mode`. */
  modeOf(answer: string): Mode;
  /** Reads the version of the node from the same answer. */
  versionOf?(answer: string): string | undefined;
}

/** For all other nodes. The harness does not choose their timeouts, so some faults and gaps wait for the system. */
export interface AskedRoles {
  /** `reported`: the nodes say whether they lead. `equal`: `ask` shows only whether they serve. */
  readonly kind: 'reported' | 'equal';
  /** Throws if the node does not serve. */
  ask(node: NodeAddress, all: readonly NodeAddress[]): Promise<Mode | GroupModes>;
  /** The longest time from the loss of a node until others have taken over, if it is known. `never`: the leader is fixed. */
  readonly failoverMs: number | 'never' | undefined;
  /** Forms the cluster. It resolves with false, and does nothing, until all nodes accept connections. */
  bootstrap?(all: readonly NodeAddress[]): Promise<boolean>;
  /** True once all nodes agree on who serves, where that takes longer than until each of them serves. */
  isReady?(all: readonly NodeAddress[]): Promise<boolean>;
}

interface WithRoles {
  readonly roles?: Roles;
}

/** For the general worlds, which have to ask the nodes. */
export const rolesOf = ({ roles }: WithRoles): Roles =>
  required(roles, 'a way to ask the nodes for their roles');

export const askedRolesOf = ({ roles }: WithRoles): AskedRoles | undefined =>
  roles?.kind === 'text' ? undefined : roles;

/** True if the harness can watch a failover whose duration it has not chosen. */
export const reportsRoles = ({ roles }: WithRoles): boolean => roles?.kind === 'reported';
