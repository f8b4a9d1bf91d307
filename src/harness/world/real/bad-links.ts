/** The parts of a real network that make its links slow or lossy, or cut clients off. */
import type { NodeBreaks } from '../../interfaces/breaks.ts';

/** A probe that takes longer counts as lost. */
export const DELAY_PROBE_MS = 3000;
/** So many packets measure a loss, so each is one percent. */
export const LOSS_PROBES = 100;

/** A defect of directed links between peers: a delay in milliseconds, or a loss in percent. 0 ends it. */
export interface LinkDefect {
  set(from: number, to: number, amount: number): Promise<unknown>;
  /** Sends probes along the link, and does not ask what was set. */
  measure(from: number, to: number): Promise<number>;
}

/** The links between each node and all clients. */
export interface ClientLinks {
  setCut(node: number, isCut: boolean): Promise<void>;
  /** Tries the way that clients take. */
  isCut(node: number): Promise<boolean>;
}

export interface ConnectionBreaks {
  /** Called once before the nodes start. */
  prepare?(): Promise<unknown>;
  /** Without an order it ends the breaks. */
  set(node: number, order: NodeBreaks | undefined): unknown;
  hasBroken(node: number): boolean | Promise<boolean>;
}
