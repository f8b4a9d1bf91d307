/**
 * The data for the page's script: the history as columns (one array per field, texts through one dictionary,
 * times as differences), the faults, and what the servers did. Columns compress about ten times better than
 * entries and decode into typed arrays, so that 100 000 operations stay quick.
 */

import type { NodeWord } from '../base/node-word.ts';
import type { ServerRole, StepMark } from '../harness/interfaces/protocol-view.ts';
import type { Certainty } from '../harness/interfaces/result.ts';
import type { Example } from '../harness/messages/mentions.ts';
import type { MessageTrace } from '../harness/messages/message-trace.ts';

/** See `OperationColumns.answered`. */
export const IDLE = 2;

export const PAYLOAD_VERSION = 1;

/** Order of `OperationColumns.type`. */
export const operationTypes = ['ok', 'fail', 'info', 'pending'] as const;
export type OperationOutcome = (typeof operationTypes)[number];

/** Text columns hold indices into `Payload.texts`; 0 is the empty text and means *absent*. */
export interface OperationColumns {
  /** History index of the invocation, as difference to the previous row. */
  readonly index: readonly number[];
  /** History index of the completion less that of the invocation; 0 without completion. */
  readonly span: readonly number[];
  /** Nanoseconds of the invocation, as difference to the previous row. */
  readonly start: readonly number[];
  /** Nanoseconds that it took; −1 without completion. */
  readonly duration: readonly number[];
  readonly client: readonly number[];
  readonly type: readonly number[];
  /** 1 if a server answered, even with an error. Availability counts these. `IDLE` if no request was sent. */
  readonly answered: readonly number[];
  readonly f: readonly number[];
  readonly key: readonly number[];
  readonly value: readonly number[];
  readonly result: readonly number[];
  readonly error: readonly number[];
  /** See `ProtocolView.position`. */
  readonly position: readonly number[];
  readonly session: readonly number[];
  readonly op: readonly number[];
  /** The node that answered; 0 where unknown. */
  readonly node: readonly number[];
}

export interface PayloadFault {
  readonly id: string;
  readonly kind: string;
  readonly nodes: readonly number[];
  readonly requested: number;
  readonly applied: number | null;
  /** The time that the sentences give. */
  readonly begun: number | null;
  readonly verified: number | null;
  readonly healed: number | null;
  readonly healVerified: number | null;
  readonly evidence: string;
  /** Such as `is needed`, if the violation was rarer without this fault. Only a shrunk run has measured that. */
  readonly need: string | null;
}

export type { ServerRole };

export interface ServerSpan {
  readonly node: number;
  readonly from: number;
  readonly to: number;
  readonly role: ServerRole;
  /** 0 if the system has no epochs. */
  readonly epoch: number;
}

export interface ServerMark extends StepMark {
  readonly node: number;
  readonly time: number;
}

export interface PayloadAnomaly {
  readonly checker: string;
  readonly kind: string;
  /** The broken property in a few words. */
  readonly property: string;
  readonly message: string;
  readonly time: number;
  /** Rows of `OperationColumns`. */
  readonly rows: readonly number[];
  readonly nodes: readonly number[];
}

/** A partition into two sides that cannot reach each other. */
export interface PayloadCut {
  /** Servers of each side. */
  readonly sides: readonly [readonly number[], readonly number[]];
  readonly from: number;
  /** Null: never healed. */
  readonly to: number | null;
}

export interface PayloadLoss {
  readonly text: string;
  /** When each lost write was acknowledged, ascending. */
  readonly times: readonly number[];
}

export interface PayloadLine {
  readonly time: number;
  readonly node: number;
  /** The service or the client program that printed it. */
  readonly source?: string;
  /** The message of a JSON line, or all of any other line. */
  readonly text: string;
  readonly level?: string;
  /** The other fields of a JSON line, as `name=value`. */
  readonly fields?: string;
  /** So many lines of this node were left out before this one. */
  readonly omitted?: number;
}

export interface Payload {
  readonly v: number;
  /** Nanoseconds that the axis spans. */
  readonly end: number;
  readonly nodes: number;
  /** The names of the processes of the last nodes, which serve no requests. */
  readonly background: readonly string[];
  readonly nodeWord: NodeWord;
  /** The system's name for the column `position`. Null if the run has no positions. */
  readonly positionName: string | null;
  readonly texts: readonly string[];
  readonly operations: OperationColumns;
  readonly faults: readonly PayloadFault[];
  readonly spans: readonly ServerSpan[];
  readonly marks: readonly ServerMark[];
  readonly anomalies: readonly PayloadAnomaly[];
  /** Place of the anomaly that the headline names; −1 without one. */
  readonly main: number;
  /** Its operation that failed, or its write that was lost. */
  readonly example: (Example & { readonly text: string }) | null;
  /** The partition that was open when the main anomaly showed. */
  readonly cut: PayloadCut | null;
  readonly messageTrace: MessageTrace | null;
  readonly loss: PayloadLoss | null;
  /** The window that the page of a violation opens on, and the moment of its logs. */
  readonly opening: { readonly from: number; readonly to: number; readonly moment: number } | null;
  readonly certainty: Certainty | null;
  /** The lines of all nodes, by time. */
  readonly output: readonly PayloadLine[];
}
