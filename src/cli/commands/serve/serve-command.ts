/** `umpire serve`: shows the store in a browser until it is interrupted. */
import { resolve } from 'node:path';
import { shownPath } from '../../../jobs/summary/host.ts';
import { serveStore } from '../../../local/serve-store.ts';
import { parseCount } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';

export interface ServeOptions {
  readonly port: string;
}

export async function serveCommand(options: ServeOptions, shell: Shell): Promise<number> {
  const port = parseCount(options.port, '--port', 0, 65_535);
  const root = resolve(shell.options.out);
  const server = await serveStore(root, port);
  shell.print(`Serving ${shownPath(root)} at ${server.url} (press Ctrl-C to stop)`);
  shell.printJson({ url: server.url });
  await new Promise<void>((interrupted) => {
    if (shell.signal.aborted) interrupted();
    shell.signal.addEventListener('abort', () => interrupted(), { once: true });
  });
  await server.close();
  return 0;
}
