import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import {
  type ContainerHost,
  ContainerWorld,
} from '../../src/harness/world/container/container-world.ts';
import { DockerHost } from '../../src/harness/world/container/docker-host.ts';
import { ProcessWorld } from '../../src/harness/world/process/process-world.ts';
import { umpireProcesses, zookeeper } from '../../src/systems/zookeeper/system.ts';
import {
  firstOperations,
  lookedOnWires,
  resultsOf,
  runIn,
  SEED,
  settings,
  workloadNamed,
} from '../support/container/same-results.ts';
import { engineMissing, openSandbox, type Sandbox } from '../support/container/sandbox.ts';
import { openServerBundle, type ServerBundle } from '../support/process/server-bundle.ts';

const title = engineMissing === undefined ? '' : ` (not here: ${engineMissing})`;

describe.skipIf(engineMissing !== undefined)(`runs in containers${title}`, () => {
  let sandbox: Sandbox;
  let bundle: ServerBundle;
  beforeAll(async () => {
    sandbox = await openSandbox();
    bundle = await openServerBundle();
  });
  afterAll(() => {
    bundle?.remove();
  });

  test('a plan of one client without faults gives the same results in all three worlds', async () => {
    const plan = firstOperations(25);
    const { cluster } = plan;
    const simulated = runSimulated(plan, workloadNamed(plan.workload), settings);
    const { serverFile } = bundle;
    const inProcesses = await runIn(
      new ProcessWorld({ cluster, seed: SEED, system: umpireProcesses(serverFile) }),
      plan,
    );
    const { host } = sandbox;
    // The wall clock has been set forward since this process began, as after the pause of a virtual machine.
    vi.spyOn(performance, 'timeOrigin', 'get').mockReturnValue(performance.timeOrigin - 3000);
    const inContainers = await runIn(
      new ContainerWorld({ system: zookeeper, cluster, seed: SEED, host }),
      plan,
    );
    const expected = resultsOf(simulated);
    expect(expected.length).toBeGreaterThanOrEqual(25);
    expect(resultsOf(inProcesses)).toEqual(expected);
    expect(resultsOf(inContainers)).toEqual(expected);
    // The capture is whole: it ends with the connections that the last kills close.
    const last = inContainers.recording.wires?.events.findLast(({ link }) => link === 'quorum');
    expect.soft(last?.message).toBe('closed');
    for (const { result } of [simulated, inProcesses, inContainers]) {
      expect(result.checks.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
    }
    expect(inContainers.result.world).toBe('container');
    expect(lookedOnWires(inContainers)).toBeGreaterThan(25);
  });

  test('a packet filter that does nothing ends as a harness error', async () => {
    const plan = generatePlan({
      seed: SEED,
      workload: workloadNamed('register'),
      nemesis: ['partition-one'],
      nodes: 3,
      concurrency: 2,
      timeLimitMs: 3000,
      world: 'container',
    });
    expect(plan.faults).not.toEqual([]);
    const host = withInertFilter(sandbox.host);
    const world = new ContainerWorld({
      system: zookeeper,
      cluster: plan.cluster,
      seed: SEED,
      host,
    });
    const { result } = await runIn(world, plan);
    expect(result.verdict).toBe('harness-error');
    expect(result.sentence).toMatch(/could not be verified: link \d→\d blocked: seen open/);
  });

  test('a host whose packet filter does nothing says so before any run', async () => {
    const { docker } = sandbox.engine;
    const context = mkdtempSync(join(tmpdir(), 'umpire-inert-'));
    const tag = `umpire-test-inert:${process.pid}`;
    try {
      writeFileSync(join(context, 'iptables'), '#!/bin/sh\nexit 0\n', { mode: 0o755 });
      const lines = [`FROM ${sandbox.images.tools}`, 'COPY iptables /usr/sbin/iptables'];
      writeFileSync(join(context, 'Dockerfile'), `${lines.join('\n')}\n`);
      const src = ['Dockerfile', 'iptables'];
      const stream = await docker.buildImage({ context, src }, { t: tag, rm: true });
      await new Promise((built) => docker.modem.followProgress(stream, built));
      const host = await DockerHost.open({ ...sandbox.options, toolsImage: tag });
      expect(host.support.cut).toEqual({
        gap: 'packet filter: iptables takes rules that do nothing',
      });
    } finally {
      rmSync(context, { recursive: true, force: true });
      await docker.getImage(tag).remove({ force: true });
    }
  });
});

function withInertFilter(host: ContainerHost): ContainerHost {
  return {
    support: host.support,
    captureMissing: host.captureMissing,
    launch: async (request) => {
      const launched = await host.launch(request);
      const inert = (_: number, __: number, done: () => void): void => done();
      const { network } = launched;
      const probe = network.probe.bind(network);
      return { ...launched, network: { cut: inert, join: inert, probe } };
    },
  };
}
