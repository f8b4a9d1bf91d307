/** Messages call the nodes of a test file "node", and those of a built-in system "server". */
export type NodeWord = 'node' | 'server';

export function nodeWordOf(plan: { readonly file?: string | undefined } | undefined): NodeWord {
  return plan?.file === undefined ? 'server' : 'node';
}

/** For messages, such as `node 1` or `node 4 (worker)`. */
export function nodeName(word: NodeWord, node: number, process: string | undefined): string {
  return process === undefined ? `${word} ${node}` : `${word} ${node} (${process})`;
}
