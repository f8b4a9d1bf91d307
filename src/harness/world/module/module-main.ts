/** The program of a real node that is a module. Its argument is the module's file, and its descriptor 3 leads to the harness. */

import { writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { withoutOwnFrames } from '../../../build/source-maps.ts';
import { placesIn } from '../../output/places.ts';
import { readJsonLines } from '../../support/json-lines.ts';
import { hostModule, startModule } from './host.ts';

/** The module may start this program again, as `cluster.fork()` does. That process finds the file here, and takes no calls. */
const FILE = 'UMPIRE_MODULE';

Error.prepareStackTrace = withoutOwnFrames(Error.prepareStackTrace);
// Node.js would print the translated line of an uncaught error, with a number that the source does not have.
process.on('uncaughtExceptionMonitor', (error) => {
  if (process.listenerCount('uncaughtException') > 0) return;
  process.once('uncaughtException', () => {
    const [place] = placesIn(inspect(error).split('\n'));
    if (place !== undefined) writeSync(2, `${place.file}:${place.line}\n`);
    writeSync(2, `${inspect(error)}\n\nNode.js ${process.version}\n`);
    process.exit(1);
  });
});
const isFirst = process.env[FILE] === undefined;
// The module must not take the file for an argument of its own.
const file = process.env[FILE] ?? (process.argv.pop() as string);
process.env[FILE] = file;
const load = (): Promise<Record<string, unknown>> => import(pathToFileURL(file).href);

if (isFirst) {
  const harness = new Socket({ fd: 3, allowHalfOpen: true });
  harness.on('error', () => {});
  // The harness ends its side before SIGTERM, so that a module that closes all that it has can exit.
  harness.on('end', () => harness.unref());
  readJsonLines(harness, await hostModule(await load(), (line) => harness.write(`${line}\n`)));
} else await startModule(await load());
