/** What a report needs to know about the protocol of a system, to show the events of its nodes. */
import type { TracedEvent } from '../../base/server-core.ts';

/**
 * The role of a server between two moments. `down` is inferred from the gap between incarnations. An `elected` server does not lead
 * until a quorum has accepted its epoch.
 */
export type ServerRole =
  | 'looking'
  | 'elected'
  | 'leading'
  | 'following'
  | 'observing'
  | 'standalone'
  | 'down'
  | 'serving'
  | 'not serving';

/** An important step of a node, which the timeline marks. */
export interface StepMark {
  readonly text: string;
  /** The server's log has a line for this step too. */
  readonly isLogged: boolean;
}

export interface ProtocolView {
  /**
   * The name of the field that holds a position in the system's log of transactions. History entries, anomalies and the arguments
   * of events may have that field. Reports show it under this name, and can be searched by it.
   */
  readonly position: string;
  /** A query that the search field of a report shows as an example. */
  readonly searchExample: string;
  /** A sentence that explains the notation in the steps of a model. */
  readonly stepLegend: string;
  roleAfter(event: TracedEvent, before: ServerRole): ServerRole;
  epochAfter(event: TracedEvent): number;
  markOf(event: TracedEvent): StepMark | undefined;
}
