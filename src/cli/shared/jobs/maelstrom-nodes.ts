/** The names of nodes, as `--nodes`, `--node` and `--nodes-file` of Maelstrom give them. */
import { readFileSync } from 'node:fs';
import { decodeText } from '../../../base/decode-text.ts';
import { messageOf } from '../../../base/thrown.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { namesProblem } from '../../../systems/maelstrom/params.ts';

interface NodeOptions {
  readonly nodes?: string;
  readonly node?: readonly string[];
  readonly nodesFile?: string;
}

/** Undefined if no option names a node. */
export function namedNodes({
  nodes,
  node = [],
  nodesFile,
}: NodeOptions): readonly string[] | undefined {
  const lists = [nodesFile === undefined ? [] : readNames(nodesFile), nodes ?? [], node].flat();
  if (lists.length === 0) return undefined;
  const names = lists.join().match(/[^\s,]+/g) ?? [];
  const why = namesProblem(names);
  if (why === undefined) return names;
  throw new UsageError({
    code: 'bad-node-names',
    what: 'The names of the nodes cannot be used.',
    why,
    next: 'Write --nodes n1,n2,n3, or --node-count 3.',
  });
}

function readNames(file: string): string {
  try {
    return decodeText(readFileSync(file));
  } catch (error) {
    throw new UsageError({
      code: 'bad-node-names',
      what: `--nodes-file ${file} cannot be read.`,
      why: messageOf(error),
      next: 'Name a file with one node in each line.',
    });
  }
}
