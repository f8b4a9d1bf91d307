/** The program of a real node that is a module. Its argument is the module's file, and its descriptor 3 leads to the harness. */

import { Socket } from 'node:net';
import { pathToFileURL } from 'node:url';
import { readJsonLines } from '../../support/json-lines.ts';
import { hostModule } from './host.ts';

const harness = new Socket({ fd: 3, allowHalfOpen: true });
harness.on('error', () => {});
// The harness ends its side before SIGTERM, so that a module that closes all that it has can exit.
harness.on('end', () => harness.unref());

const namespace = await import(pathToFileURL(process.argv[2] as string).href);
const receive = await hostModule(namespace, (line) => harness.write(`${line}\n`));
readJsonLines(harness, receive);
