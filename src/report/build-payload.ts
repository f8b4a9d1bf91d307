/** Run → columns for the page's script. */

import { nodeWordOf } from '../base/node-word.ts';
import { printable } from '../base/plain-text.ts';
import type { HistoryEntry } from '../checker/history.ts';
import { propertyOfCheck } from '../checker/properties.ts';
import { isAnswered } from '../harness/facts/answered.ts';
import type { ProtocolView } from '../harness/interfaces/protocol-view.ts';
import type { FaultRecord, RunResult } from '../harness/interfaces/result.ts';
import { operationText } from '../harness/judge/finding-text.ts';
import { beginningOf } from '../harness/judge/met-faults.ts';
import { exampleOf } from '../harness/messages/mentions.ts';
import type { MessageTrace } from '../harness/messages/message-trace.ts';
import { needOf } from '../harness/shrink/likelihood.ts';
import { askedRoles } from './asked-roles.ts';
import { cutOf, failureOf } from './failure.ts';
import type { ReportInput } from './input.ts';
import { logLines } from './log-lines.ts';
import { payloadLoss } from './lost-writes.ts';
import { type ReportOperation, reportOperations, valueWords } from './operations.ts';
import {
  IDLE,
  type OperationColumns,
  operationTypes,
  PAYLOAD_VERSION,
  type Payload,
  type PayloadAnomaly,
  type PayloadFault,
} from './payload.ts';
import { positionHeading, positionOf } from './positions.ts';
import { serverTimeline } from './server-spans.ts';
import { openingOf } from './story.ts';
import { anomalyTimes, endOfRun } from './times.ts';

class Dictionary {
  readonly texts: string[] = [''];
  readonly #indices = new Map<string, number>([['', 0]]);

  add(text: string | undefined): number {
    if (text === undefined) return 0;
    const known = this.#indices.get(text);
    if (known !== undefined) return known;
    this.#indices.set(text, this.texts.length);
    return this.texts.push(text) - 1;
  }
}

export function buildPayload(input: ReportInput): Payload {
  const dictionary = new Dictionary();
  const operations = reportOperations(input);
  const end = endOfRun(input);
  const anomalies = payloadAnomalies(input, operations);
  const { spans, marks } = serverTimeline(input, end);
  const failure = failureOf(input);
  const example = failure?.example;
  const nodeWord = nodeWordOf(input.plan);
  const background = input.plan?.background ?? [];
  const found = input.result.checks.flatMap((check) => check.anomalies);
  return {
    v: PAYLOAD_VERSION,
    end,
    nodes: input.result.nodes + background.length,
    background,
    nodeWord,
    positionName: positionHeading(input.history, input.protocol) ?? null,
    operations: operationColumns(operations, dictionary, input.protocol),
    faults: input.result.faults.map((fault) => payloadFault(fault, input.result)),
    spans: spans.length > 0 ? spans : askedRoles(input, end),
    marks,
    anomalies,
    main: failure === undefined ? -1 : found.indexOf(failure.anomaly),
    example:
      example === undefined
        ? null
        : { ...exampleOf(example), text: operationText(example, nodeWord) },
    cut: failure === undefined ? null : cutOf(failure, input.result.nodes + background.length),
    messageTrace: input.messageTrace === undefined ? null : printableTrace(input.messageTrace),
    loss: payloadLoss(input),
    opening: failure === undefined ? null : openingOf(failure, input),
    certainty: input.result.certainty ?? null,
    output: logLines(input),
    texts: dictionary.texts,
  };
}

function printableTrace(trace: MessageTrace): MessageTrace {
  const messages = trace.messages.map(({ text, detail, ...rest }) => ({
    ...rest,
    text: printable(text),
    ...(detail === undefined ? {} : { detail: printable(detail) }),
  }));
  return { ...trace, messages };
}

function operationColumns(
  operations: readonly ReportOperation[],
  dictionary: Dictionary,
  protocol: ProtocolView | undefined,
): OperationColumns {
  const columns = {
    index: [] as number[],
    span: [] as number[],
    start: [] as number[],
    duration: [] as number[],
    client: [] as number[],
    type: [] as number[],
    answered: [] as number[],
    f: [] as number[],
    key: [] as number[],
    value: [] as number[],
    result: [] as number[],
    error: [] as number[],
    position: [] as number[],
    session: [] as number[],
    op: [] as number[],
    node: [] as number[],
  };
  let index = 0;
  let time = 0;
  for (const { invoke, completion, client, outcome } of operations) {
    columns.index.push(invoke.index - index);
    columns.start.push(invoke.time - time);
    index = invoke.index;
    time = invoke.time;
    columns.span.push(completion === undefined ? 0 : completion.index - invoke.index);
    columns.duration.push(completion === undefined ? -1 : completion.time - invoke.time);
    columns.client.push(client);
    columns.type.push(operationTypes.indexOf(outcome));
    columns.answered.push(completion?.isIdle ? IDLE : Number(isAnswered(completion)));
    columns.f.push(dictionary.add(invoke.f));
    columns.key.push(dictionary.add(invoke.key));
    columns.value.push(dictionary.add(valueWords(invoke.value)));
    columns.result.push(dictionary.add(resultText(invoke, completion)));
    columns.error.push(dictionary.add(completion?.error));
    columns.position.push(dictionary.add(positionOf(completion, protocol)));
    columns.session.push(dictionary.add(completion?.session ?? invoke.session));
    columns.op.push(dictionary.add(invoke.op));
    columns.node.push(completion?.node ?? 0);
  }
  return columns;
}

/** The text of the answer. Empty if it only repeats the request. */
function resultText(invoke: HistoryEntry, completion: HistoryEntry | undefined) {
  const text = valueWords(completion?.value);
  return text === valueWords(invoke.value) ? undefined : text;
}

function payloadFault(fault: FaultRecord, result: RunResult): PayloadFault {
  return {
    id: fault.id,
    kind: fault.kind,
    nodes: fault.nodes,
    requested: fault.requested,
    applied: fault.applied ?? null,
    begun: fault.applied === undefined ? null : beginningOf(fault),
    verified: fault.verified ?? null,
    healed: fault.healed ?? null,
    healVerified: fault.healVerified ?? null,
    evidence: fault.evidence,
    need: needOf(fault, result) ?? null,
  };
}

function payloadAnomalies(
  input: ReportInput,
  operations: readonly ReportOperation[],
): PayloadAnomaly[] {
  const rowOf = new Map<number, number>();
  for (const [row, { invoke, completion }] of operations.entries()) {
    rowOf.set(invoke.index, row);
    if (completion !== undefined) rowOf.set(completion.index, row);
  }
  const timeOf = anomalyTimes(input);
  return input.result.checks.flatMap((check) =>
    check.anomalies.map((anomaly) => {
      const rows = new Set<number>();
      for (const index of anomaly.entries) {
        const row = rowOf.get(index);
        if (row !== undefined) rows.add(row);
      }
      return {
        checker: check.checker,
        kind: anomaly.kind,
        property: propertyOfCheck(check, anomaly),
        message: anomaly.message,
        time: timeOf(anomaly),
        rows: [...rows],
        nodes: anomaly.nodes ?? [],
      };
    }),
  );
}
