/**
 * Messages call the nodes of a test file "node", and those of ZooKeeper "server". Checkers do not know their system, so the word
 * is set around the synchronous work that makes the messages.
 */
export type NodeWord = 'node' | 'server';

let word: NodeWord = 'server';

export const nodeWord = (): NodeWord => word;

export const nodeWordOf = (plan: { readonly file?: string | undefined } | undefined): NodeWord =>
  plan?.file === undefined ? 'server' : 'node';

/** For a page that shows one run. Other code uses `inWordsOf`. */
export function setNodeWord(next: NodeWord): void {
  word = next;
}

export function inWordsOf<T>(plan: Parameters<typeof nodeWordOf>[0], work: () => T): T {
  const before = word;
  word = nodeWordOf(plan);
  try {
    return work();
  } finally {
    word = before;
  }
}
