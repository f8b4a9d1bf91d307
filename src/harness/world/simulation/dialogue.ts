/**
 * A question over a simulated connection: the way in which an operator, or a probe, looks at a server from
 * outside.
 */
import type { Machine, Network } from './network.ts';

export type DialogueEnd =
  | { readonly kind: 'answered'; readonly text: string }
  /** No process listens at the port. */
  | { readonly kind: 'refused' }
  /** Connected or not, no answer came in time. */
  | { readonly kind: 'silent'; readonly isHungUp?: boolean };

export function askWord(
  network: Network,
  question: { readonly from: Machine; readonly host: string; readonly port: number },
  word: string | Uint8Array,
  timeoutMs: number,
  done: (end: DialogueEnd) => void,
): void {
  let text = '';
  let isConnected = false;
  let isDone = false;
  const finish = (end: DialogueEnd): void => {
    if (isDone) return;
    isDone = true;
    socket.close();
    done(end);
  };
  const decoder = new TextDecoder();
  const socket = network.dial(question.from, question.host, question.port, timeoutMs, {
    established: () => {
      isConnected = true;
      socket.send(typeof word === 'string' ? new TextEncoder().encode(word) : word);
      network.queue.after(0, () => socket.pump());
    },
    received: (bytes) => {
      text += decoder.decode(bytes, { stream: true });
      socket.consumed(bytes.length);
    },
    drained: () => undefined,
    closed: (_, code) => {
      if (text.length > 0) finish({ kind: 'answered', text });
      else if (code === 'ECONNREFUSED') finish({ kind: 'refused' });
      else finish({ kind: 'silent', isHungUp: isConnected });
    },
  });
  network.queue.after(timeoutMs * 1000, () => finish({ kind: 'silent' }));
}
