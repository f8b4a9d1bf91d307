/** Messages call the nodes of a test file "node", and those of a built-in system "server". */
export type NodeWord = 'node' | 'server';

export function nodeWordOf(plan: { readonly file?: string | undefined } | undefined): NodeWord {
  return plan?.file === undefined ? 'server' : 'node';
}
