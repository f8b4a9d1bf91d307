/**
 * The watchdog of one run: a detached process that removes what the run left in the Docker engine. It waits
 * until its standard input ends. That happens when the harness ends for any reason, `kill -9` included. The
 * watchdog speaks to the engine directly, so that its bundle needs no packages.
 *
 * Arguments: the engine as in DOCKER_HOST, and the label `name=value` of the run.
 */
import { request } from 'node:http';
import { addressOf, type EngineAddress } from './engine-address.ts';

const [engine = '', label = ''] = process.argv.slice(2);
const address = addressOf(engine) as EngineAddress;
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

async function list(kind: 'containers' | 'networks'): Promise<string[]> {
  const filters = encodeURIComponent(JSON.stringify({ label: [label] }));
  const path = kind === 'containers' ? `/containers/json?all=true&` : '/networks?';
  const found = JSON.parse(await call('GET', `${path}filters=${filters}`)) as { Id: string }[];
  return found.map(({ Id }) => Id);
}

/** True if there was nothing left to remove. */
async function clean(): Promise<boolean> {
  const containers = await list('containers');
  await Promise.all(containers.map((id) => call('DELETE', `/containers/${id}?force=true&v=true`)));
  const networks = await list('networks');
  await Promise.all(networks.map((id) => call('DELETE', `/networks/${id}`)));
  return containers.length + networks.length === 0;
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
}

process.stdin.resume();
process.stdin.on('end', () => void cleanUp().then(() => process.exit(0)));
process.stdin.on('error', () => void cleanUp().then(() => process.exit(0)));
// Ignore interrupts from the terminal: they are for the harness. When the harness has ended, the pipe closes.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => {});
