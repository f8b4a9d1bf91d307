/** An experiment on a registry with two modes: each instance is either available or consistent (claim C5). */
import { request } from '../systems/registry/system.ts';
import type { Actor, Attempt, Ensemble, Script } from './ensemble.ts';
import type { Experiment } from './experiment.ts';
import type { Observations } from './observations.ts';
import { KEEPERS } from './registry-with-zookeeper.ts';

/** Nacos' clients choose the mode for each instance. */
function* both(nodes: Ensemble, see: Observations): Script<void> {
  const [first = 0, second = 0, last = 0] = nodes.nodes.slice(KEEPERS.length);
  const enter = (client: Actor, service: string, isEphemeral: boolean) => {
    const query = `serviceName=${service}&ip=10.9.0.1&port=80&ephemeral=${isEphemeral}`;
    return client.attempt(request('POST', `/nacos/v1/ns/instance?${query}`));
  };
  const list = (client: Actor, service: string) =>
    client.attempt(request('GET', `/nacos/v1/ns/instance/list?serviceName=${service}`));
  const lists = (answer: Attempt<{ status: number; body: string }>): boolean =>
    answer.ok && answer.value.status === 200 && answer.value.body.includes('"ip":"10.9.0.1"');

  const [one, other] = [nodes.client([first]), nodes.client([last])];
  yield* nodes.must('the ensemble keeps an instance', function* () {
    const answer = yield* enter(one, 'bills', false);
    return answer.ok && answer.value.status === 200;
  });
  see.stated('CP: another server lists it at once', lists(yield* list(other, 'bills')));

  const dead = [...KEEPERS.slice(1), first, second];
  yield* nodes.inject(...dead.map((node) => ({ action: 'kill', node }) as const));
  const entered = yield* enter(other, 'orders', true);
  see.stated(
    'AP: a server that is alone takes instances',
    entered.ok && entered.value.status === 200,
  );
  see.stated('AP: and lists them', lists(yield* list(other, 'orders')));
  const refused = yield* enter(other, 'ledgers', false);
  see.stated('CP: without a quorum nothing is taken', !refused.ok || refused.value.status === 503);
  const unknown = yield* list(other, 'bills');
  see.stated('CP: and nothing is listed', !unknown.ok || unknown.value.status === 503);

  yield* nodes.inject(...dead.map((node) => ({ action: 'start', node }) as const));
  const isBack = yield* nodes.until(function* () {
    return lists(yield* list(other, 'bills'));
  });
  see.stated('CP: what was taken is still there afterwards', isBack);
}

export const modeExperiments: readonly Experiment[] = [
  {
    claim: 'C5',
    title: 'both kinds of instances, while most servers are dead',
    nodes: 6,
    worlds: ['simulation', 'process'],
    system: 'registry-with-zookeeper',
    script: both,
    without: {
      title: 'every instance is taken as an ephemeral one',
      file: 'src/registry/core/nacos.ts',
      find: "given.get('ephemeral') !== 'false'",
      replace: 'true',
    },
  },
];
