/** The questions that `World.probe` answers: the probes of the primitives, and some about the whole cluster. */
import type { Probe, ProbeResult } from './primitives.ts';

/** Pairs of nodes. The first node of a pair has opened a connection to the second. */
export type Links = readonly (readonly [number, number])[];

/** Has an entry for each connection whose last packets got no answer, with the number of its retransmissions so far. */
export type Retransmissions = ReadonlyMap<unknown, number>;

type ClusterAnswer =
  /** Asked once every node serves: do they all agree on it? `missing` is the reason why not. */
  | { readonly probe: 'agreement'; readonly missing: string | undefined }
  /** The nodes that have talked to each other so far, apart from probes. Undefined if the world cannot see that. */
  | { readonly probe: 'used-links'; readonly links: Links | undefined }
  | { readonly probe: 'retransmissions'; readonly counts: Retransmissions };

export type Question =
  | Probe
  | { readonly probe: 'agreement' }
  | { readonly probe: 'used-links' }
  | { readonly probe: 'retransmissions' };

export type Answer = ProbeResult | ClusterAnswer;

export type AnswerTo<Asked extends Question> = Answer & Pick<Asked, 'probe'>;
