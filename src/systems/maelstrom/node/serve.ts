/** Runs a node as a process: messages are lines on its standard input and output. */
import { realpathSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { exactText } from '../../../base/exact-text.ts';
import { Node, type NodeDefinition } from './node.ts';
import { readMessage } from './read-message.ts';

/**
 * Serves the node if the module is the program that was started; `moduleUrl` is its `import.meta.url`. If a simulation
 * imports the module, nothing happens.
 */
export function serve(moduleUrl: string, definition: NodeDefinition): void {
  const program = process.argv[1];
  if (program === undefined || realpathSync(program) !== realpathSync(fileURLToPath(moduleUrl))) {
    return;
  }
  const node = new Node({
    send: (message) => process.stdout.write(`${exactText(message)}\n`),
    nowMs: () => Math.floor(performance.now()),
    schedule(delayMs, action) {
      const timer = setTimeout(action, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
    random: () => Math.random(),
    log: (text) => process.stderr.write(`${text}\n`),
  });
  definition(node);
  const lines = createInterface({ input: process.stdin });
  lines.on('line', (line) => node.receive(readMessage(line)));
  // Timers must not keep a process alive that nobody can reach.
  lines.on('close', () => process.exit(0));
}
