/** What the nodes and the test get from a service. */

/** How one node reaches a service. */
export interface ServiceAccess {
  /**
   * The URL that the node connects to. Like `host` and `port`, it goes through the node's own link, where Umpire injects network faults.
   */
  readonly url: string;
  /** The URL of a replica, through the same link. Without `replicas`, it equals `url`. */
  readonly readUrl: string;
  readonly host: string;
  readonly port: number;
  /** The random password of a real database server. All URLs contain it. */
  readonly password: string | undefined;
  /** The URL of the primary, bypassing network faults and the pooler. Use it in test code that inspects the data. */
  readonly directUrl: string;
}
