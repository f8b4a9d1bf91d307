/** A service that is one program with one port. Its faults act on this, whether it is real or simulated. */
import type { Breaks } from './breaks.ts';
import type { Done } from './primitives.ts';

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/** The way from one node to the service. */
export interface ServiceLink extends HostAndPort {
  setCut(isCut: boolean): void;
  /** It applies to each direction. 0 ends it. */
  setDelay(delayMs: number): void;
  /** The returned function ends it. */
  breakConnections(breaks: Breaks): () => void;
  /** Measures the way there and back. The result is infinite after `silenceMs`. */
  roundTrip(silenceMs: number, done: (ms: number) => void): void;
}

export interface ServiceProgram extends HostAndPort {
  linkOf(node: number): ServiceLink;
  /** True once data has passed one of its links. */
  isUsed(): boolean;
  change(action: 'kill' | 'power-loss' | 'start', done: Done): void;
  /** Why the last power loss could not have lost anything. */
  whyUnmet?(): string | undefined;
  isServing(done: (isServing: boolean) => void): void;
  failure(): string | undefined;
}
