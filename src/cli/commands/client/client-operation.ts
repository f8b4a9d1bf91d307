/** The form of one command of `umpire client`. */

import type { ZooKeeper } from '../../../client/client.ts';
import type { WatchFired } from '../../../client/core/program.ts';

export interface OperationContext {
  readonly client: ZooKeeper;
  /** Aborts the operation. It does not abort after its end, so watches stay. */
  readonly signal: AbortSignal;
  /** Called for each answer of a long operation, so that its time limit begins again. */
  readonly answered: () => void;
  readonly watch: (event: WatchFired) => void;
}

export type Flags = Readonly<Record<string, string | true | undefined>>;

type Run = (context: OperationContext, words: readonly string[], flags: Flags) => Promise<Output>;

export interface Operation {
  /** As commander wants it: `<needed> [optional]`. */
  readonly words?: string;
  readonly about: string;
  readonly flags?: Readonly<Record<string, string>>;
  readonly run: Run;
}

export interface Output {
  /** Bytes are binary data. */
  readonly text?: string | Uint8Array;
  readonly json: Readonly<Record<string, unknown>>;
  /** What the command waits for if it is the only one: one event, or all until Ctrl-C. */
  readonly watches?: 'once' | 'always';
  /** The command has created a node that goes with its session. */
  readonly isEphemeral?: boolean;
}
