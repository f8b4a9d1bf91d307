/** A script of `simulate` controls the ZooKeeper of a program that uses node-zookeeper-client. */
import { expect, test } from 'vitest';
import { simulate } from '../../src/api/harness.ts';
import { zookeeper } from '../../src/api/services.ts';

const program = new URL('../../examples/zookeeper-applications/jobs/naive.mjs', import.meta.url);

test('loses a reply, restarts the servers and expires the session', async () => {
  const [run] = await simulate({}, async (sim) => {
    const ensemble = await sim.use(zookeeper());
    const link = await ensemble.link();
    const app = sim.spawn(program, [], {
      environment: { ZOOKEEPER: link.connectString, PORT: '80' },
    });
    const call = async (path: string) => (await fetch(`http://${app.host}/${path}`)).json();
    await sim.sleep(1000);
    const [lost] = await Promise.all([link.loseReply({ op: 'create' }), call('add/7')]);
    for (const server of ensemble.servers) await server.kill();
    for (const server of ensemble.servers) await server.start();
    await link.expireSession();
    await sim.until(() => app.output.includes('the session has expired'));
    return { lost, jobs: String(await call('list')).match(/job-7/g)?.length };
  });
  expect(run?.value).toEqual({ lost: { op: 'create', path: '/job-7-', err: 0 }, jobs: 2 });
});

test('refuses a setting that it cannot simulate', async () => {
  const service = zookeeper({ settings: { 'admin.serverPort': 8080 } });
  await expect(simulate({}, (sim) => sim.use(service))).rejects.toThrow('use --world process');
});

test.each([
  ['naive', { leadsBehindCut: true, jobs: 2, isRegistered: false }],
  ['mended', { leadsBehindCut: false, jobs: 1, isRegistered: true }],
])('the three %s examples meet their faults', async (version, expected) => {
  const [run] = await simulate({}, async (sim) => {
    const link = await (await sim.use(zookeeper({ servers: 1 }))).link();
    const environment = { ZOOKEEPER: link.connectString, PORT: '80', ID: '1' };
    for (const host of ['leader', 'jobs', 'registration']) {
      sim.spawn(new URL(`../${host}/${version}.mjs`, program), [], { host, environment });
    }
    const call = async (address: string) => (await fetch(`http://${address}`)).json();
    await sim.sleep(1000);
    expect(await call('leader/leads')).toBe(true);
    await Promise.all([link.loseReply({ path: '/job-' }), call('jobs/add/7')]);
    await link.cut();
    await sim.sleep(5000);
    const leadsBehindCut = await call('leader/leads');
    await link.heal();
    await sim.sleep(3000);
    const names = String(await call('jobs/list'));
    return {
      leadsBehindCut,
      jobs: names.match(/job-7/g)?.length,
      isRegistered: names.includes('service-1'),
    };
  });
  expect(run?.value).toEqual(expected);
});
