/**
 * The watchdog of one run: a detached process that removes what the run left in the Docker engine. It waits
 * until its standard input ends. That happens when the harness ends for any reason, `kill -9` included. The
 * watchdog speaks to the engine directly, so that its bundle needs no packages.
 *
 * Arguments: the engine as in DOCKER_HOST, and the label `name=value` of the run. Each line of its input is a folder to remove, as JSON.
 */
import { rmSync } from 'node:fs';
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { addressOf, type EngineAddress } from './engine-address.ts';

const [engine = '', label = ''] = process.argv.slice(2);
const [labelName = '', run] = label.split('=');
const address = addressOf(engine) as EngineAddress;
const folders: string[] = [];
const ROUNDS = 20;
const ROUND_EVERY_MS = 250;
/** The watchdog does not wait for ever for an engine that hangs. The next run removes what is left. */
const GIVE_UP_MS = 120_000;

function call(method: 'GET' | 'DELETE', path: string): Promise<string> {
  return new Promise((answered, failed) => {
    const asked = request({ ...address, method, path }, (response) => {
      let body = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        body += chunk;
      });
      response.on('end', () => answered(body));
      response.on('error', failed);
    });
    asked.on('error', failed);
    asked.end();
  });
}

/** The paths that list each kind, in the order of their removal. */
const LISTS = { containers: '/json?all=true&', networks: '?', volumes: '?', images: '/json?' };

/** True if there was nothing left to remove. */
async function clean(): Promise<boolean> {
  const filters = encodeURIComponent(JSON.stringify({ label: [label] }));
  let count = 0;
  for (const [kind, path] of Object.entries(LISTS)) {
    const answer = JSON.parse(await call('GET', `/${kind}${path}filters=${filters}`));
    const listed: { Id?: string; Name: string; Labels?: Record<string, string> | null }[] =
      (kind === 'volumes' ? answer.Volumes : answer) ?? [];
    // An engine or a proxy that ignores the filter must not cause the removal of everything.
    const found = listed.filter(({ Labels }) => Labels?.[labelName] === run);
    await Promise.all(
      found.map(({ Name, Id = Name }) => call('DELETE', `/${kind}/${Id}?force=true&v=true`)),
    );
    count += found.length;
  }
  return count === 0;
}

/** A request of the dead harness may still be running. So stop only after two rounds found nothing. */
async function cleanUp(): Promise<void> {
  setTimeout(() => process.exit(1), GIVE_UP_MS);
  let quietRounds = 0;
  for (let round = 0; round < ROUNDS && quietRounds < 2; round++) {
    const isClean = await clean().catch(() => false);
    quietRounds = isClean ? quietRounds + 1 : 0;
    await new Promise((passed) => setTimeout(passed, ROUND_EVERY_MS));
  }
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
}

createInterface({ input: process.stdin })
  .on('line', (line) => folders.push(JSON.parse(line)))
  .on('error', () => {});
process.stdin.on('end', () => void cleanUp().then(() => process.exit(0)));
process.stdin.on('error', () => void cleanUp().then(() => process.exit(0)));
// Ignore interrupts from the terminal: they are for the harness. When the harness has ended, the pipe closes.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => {});
