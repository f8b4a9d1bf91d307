/** Runs one program with the shipped client against real server cores, and judges it. */

import { prngStream } from '../../../base/prng.ts';
import { CaseSite } from '../../../harness/world/programs/case-site.ts';
import {
  type ChooseResult,
  isError,
  ODD_RESULTS,
  type OddCall,
  type OddResult,
} from '../../../harness/world/programs/odd-results.ts';
import { sleep } from '../../../harness/world/programs/timers.ts';
import { CLIENTS, clientIndexOf, portOf } from '../case-cluster/client-network.ts';
import { judgeReport, type Report } from '../case-cluster/plain-figures.ts';
import { type Layout, Servers } from '../case-cluster/servers.ts';
import { SUPER_PASSWORD } from '../nodes/cluster.ts';
import { judgeSession } from './judge.ts';
import { PlainHistory } from './plain-history.ts';
import { type Call, CONTROLLERS, type Program, SESSION_MAX_MS, type Step } from './program.ts';
import { ProgramClient, type Shared } from './program-client.ts';

/** No step waits so long. A longer limit would slow down the shrinking of a program that hangs. */
const LIMIT_MS = 45_000;
/** The servers have deleted the nodes that are due after this time. */
const SETTLE_MS = 1000;

const callOf = (method: string, ...args: readonly unknown[]): Call => ({
  method,
  args,
  options: {},
});

/** Programs meet the odd results that are no errors, because none of them may change an answer. */
function harmlessResults(seed: string): ChooseResult {
  const prng = prngStream(seed, 'odd results');
  return <Name extends OddCall>(call: Name) => {
    const result = prng.chance(50) ? prng.pick<OddResult<Name>>(ODD_RESULTS[call]) : undefined;
    return isError(result) || call === 'accept' ? undefined : result;
  };
}

/** `seed` decides the latencies. Throws if the run differs from the plain tree. */
export function runProgram(program: Program, layout: Layout, seed: string): void {
  const site: CaseSite = new CaseSite({
    seed,
    odd: harmlessResults(seed),
    watch(step, { bytes }, _, sender) {
      if (step === 'sent' && bytes !== undefined) all[clientIndexOf(sender)]?.tap(sender, bytes);
    },
  });
  const servers = new Servers(site, layout);
  const computer = site.addComputer('clients');
  const controllers = new Map(CONTROLLERS.map((name) => [name, new AbortController()]));
  const shared: Shared = {
    site,
    address: computer.machine.address,
    newestAcknowledged: 0,
    signalOf: (name) => controllers.get(name)?.signal as AbortSignal,
  };
  const clients = program.clients.map(
    (setup, index) => new ProgramClient(shared, CLIENTS[index] as string, setup),
  );
  const reader = new ProgramClient(shared, 'reader', {
    chroot: '',
    to: program.clients[0]?.to ?? 'leader',
    options: { seed: '1' },
  });
  const all = [...clients, reader];
  const calls: Promise<unknown>[] = [];
  const reports: Report[] = [];
  let settledMs = 0;

  const connect = (client: ProgramClient): Promise<void> =>
    client.connect(
      servers.addPort(portOf(all.indexOf(client)), (server) => client.reaches(server)),
    );

  /** Returns a promise if the program waits for the step. */
  function take(step: Step): Promise<unknown> | undefined {
    if ('sleepMs' in step) return sleep(step.sleepMs);
    if ('ownTransactionWithinMs' in step)
      return new Promise<void>((resolve) => {
        servers.onOwnTransaction = () => computer.guest?.post(resolve);
        setTimeout(resolve, step.ownTransactionWithinMs).unref();
      });
    if ('abort' in step) {
      controllers.get(step.abort)?.abort();
      if (step.isRenewed) controllers.set(step.abort, new AbortController());
    } else if ('slow' in step) servers.slow(step.slow, step.forMs);
    else {
      const client = clients[step.client % clients.length] as ProgramClient;
      if ('outageMs' in step) client.loseNetwork(step);
      else if (calls.push(client.call(step.call)) && step.isAwaited) return calls.at(-1);
    }
    return undefined;
  }

  /** The reader sees each node, so that also a change that no client has read is judged. */
  async function readBelow(path: string): Promise<void> {
    const [listed] = await Promise.all(
      ['getChildren', 'getData', 'getAcl'].map((method) =>
        reader.call(callOf(method, path || '/')),
      ),
    );
    const { children = [] } = (listed ?? {}) as { readonly children?: readonly string[] };
    await Promise.all(
      children.filter((name) => name !== 'zookeeper').map((name) => readBelow(`${path}/${name}`)),
    );
  }

  async function main(): Promise<void> {
    while (!servers.areServing) await sleep(100);
    await Promise.all(clients.map(connect));
    for (const step of program.steps) {
      const awaited = take(step);
      if (awaited !== undefined) await awaited;
      site.renewLimit();
    }
    await Promise.all(calls);
    // Each client is back, or has lost its session, before the servers get the time to end that session.
    while (clients.some((client) => client.isAway)) await sleep(100);
    if (clients.some((client) => client.hasLeftSession)) await sleep(SESSION_MAX_MS + SETTLE_MS);
    await sleep(SETTLE_MS);
    settledMs = Date.now();
    await Promise.all([
      connect(reader),
      ...clients.map((client) => client.call(callOf('sync', '/'))),
    ]);
    await reader.call(callOf('addAuth', 'digest', `super:${SUPER_PASSWORD}`));
    await readBelow('');
    reports.push(...servers.reports);
    await Promise.all(all.map((client) => client.call(callOf('close'))));
    await sleep(SETTLE_MS);
    reports.push(...servers.reports);
    servers.stop();
    await site.demandNothingOpen('A closed client');
    await sleep(10);
  }

  site.run(computer, main, LIMIT_MS, () => {
    const [open] = all.flatMap((client) => [...client.open]);
    return `${open?.text() ?? 'The program'} never ended.`;
  });
  const sessions = all.flatMap((client) => client.sessions);
  const history = new PlainHistory(servers, sessions, settledMs);
  for (const session of sessions) judgeSession(session, history);
  for (const report of reports) judgeReport(report, history.at(report.zxid), servers.log);
}
