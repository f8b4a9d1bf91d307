/** The findings, faults, log lines and messages of a run as texts with a time. The search and the details treat them alike. */
import type { Endpoint, MessageTrace } from '../../harness/messages/message-trace.ts';
import { formatDuration } from '../format.ts';
import type { Payload } from '../payload.ts';
import { nameOf, nodeLines } from './logs.ts';
import { faultText, type Item, type Scene } from './scene.ts';

/** A message that took longer shows how long. */
const LATE_US = 150_000;

export function itemsOf(payload: Payload): Scene['items'] {
  const { anomalies, main, loss, faults, messageTrace, nodeWord } = payload;
  return {
    finding: anomalies.map(({ time, nodes, property, message, kind, checker }, index) => {
      const amount = index === main && loss !== null ? `; ${loss.text}` : '';
      return { time, ends: nodes, text: `${property}: ${message}${amount} (${kind}, ${checker})` };
    }),
    fault: faults.map((fault) => ({
      time: fault.begun ?? fault.requested,
      ends: fault.nodes,
      text: `${faultText(fault, nodeWord)} (${fault.id}): ${fault.evidence}`,
    })),
    line: nodeLines(payload).map((line) => ({
      time: line.time,
      ends: [line.source ?? line.node],
      text: [nameOf(line, nodeWord), line.level, line.text, line.fields].filter(Boolean).join(' '),
    })),
    message: messageTrace === null ? [] : messageItems(messageTrace),
  };
}

export const endpointName = ({ nodeNames }: MessageTrace, end: Endpoint): string =>
  typeof end === 'number' ? (nodeNames[end - 1] ?? '') : end;

function messageItems(trace: MessageTrace): Item[] {
  return trace.messages.map(({ from, to, text, detail = '', sentUs, arrivedUs }): Item => {
    const ends = [from, to];
    const words =
      `${ends.map((end) => endpointName(trace, end)).join(' → ')}  ${text} ${detail}`.trimEnd();
    const item = { time: Math.round(sentUs * 1000), ends, text: words };
    if (arrivedUs === null) return { ...item, fate: 'lost', text: `${words} (never arrived)` };
    if (arrivedUs - sentUs < LATE_US) return item;
    const duration = formatDuration((arrivedUs - sentUs) * 1000);
    return { ...item, fate: 'late', text: `${words} (took ${duration})` };
  });
}
