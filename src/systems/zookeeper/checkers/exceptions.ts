/**
 * Exceptions in the logs of Apache's servers that only a mistake in their code explains. The server then loses a thread or
 * its leader. It often recovers, so that clients and disks show nothing.
 */

import type { ServerException } from '../facts/evidence.ts';
import { defineChecker } from './define.ts';
import { knownByFrame } from './known-bugs.ts';

const MISTAKE =
  /^(?:Exception in thread .*|Caused by: )?java\.[\w.]*\.((?:NullPointer|ClassCast|\w*IndexOutOfBounds|ConcurrentModification|Arithmetic|NegativeArraySize)Exception)\b/;
const FRAME = /^\s+at (?:\S+\/)?org\.apache\.zookeeper\.(?:\w+\.)*?([A-Z][\w$]*\.[\w$<>]+)\(/;

/** `log`: what a server wrote in all its lives. */
export function exceptionsIn(log: string): readonly ServerException[] {
  const found: ServerException[] = [];
  let name: string | undefined;
  for (const line of log.split('\n')) {
    const frame = FRAME.exec(line)?.[1];
    if (name !== undefined && frame !== undefined) found.push({ name, frame });
    // Frames of Java itself may come first.
    if (frame !== undefined || !line.startsWith('\tat ')) name = MISTAKE.exec(line)?.[1];
  }
  return found;
}

export const exceptions = defineChecker(
  {
    name: 'exceptions',
    promise: "the logs of Apache's servers show no programming errors",
    layer: 'protocol',
    items: 'logs of servers',
    good: 'No log shows a programming error in the server',
  },
  (evidence, findings) => {
    for (const [node, own] of evidence.exceptions ?? []) {
      findings.looked++;
      for (const frame of new Set(own.map((one) => one.frame))) {
        const { name } = own.find((one) => one.frame === frame) as ServerException;
        const { remark, ...known } = knownByFrame(frame);
        findings.add({
          kind: 'exception',
          message: `server ${node} threw a ${name} in ${frame}${remark}`,
          ...known,
          entries: [],
          nodes: [node],
        });
      }
    }
  },
);
