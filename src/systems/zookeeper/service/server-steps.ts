/** The steps of faults that kill servers of a used ensemble. */

import { all, type Task, until } from '../../../base/task.ts';
import type { FaultSteps } from '../../../harness/interfaces/fault-kind.ts';
import { type DeployedServer, type Deployment, isServing } from './deployment.ts';

const ANSWER_MS = 1000;
const MODES = ['leader', 'follower', 'all'];

/** Kills all servers, or the first one in this mode. If none has it, the first server is killed. */
export function killSteps(deployment: Deployment, mode: string): FaultSteps {
  const { members: servers } = deployment;
  let victims: readonly DeployedServer[] = [];
  const ask = (asked: typeof servers): Task<(string | undefined)[]> =>
    all(
      asked.map((server) =>
        until<string | undefined>((done) => deployment.askStatus(server, ANSWER_MS, done)),
      ),
    );
  function* change(action: 'kill' | 'start'): Task {
    const errors = yield* all(
      victims.map((server) => until<string | undefined>((done) => server[action](done))),
    );
    const error = errors.find((one) => one !== undefined);
    if (error !== undefined) throw new Error(error);
  }
  return {
    get evidence() {
      return `ZooKeeper's server ${victims.map((one) => servers.indexOf(one) + 1).join(', ')} refuses connections`;
    },
    *start() {
      if (!MODES.includes(mode))
        throw new Error(`mode must be one of ${MODES.join(', ')}, not ${mode}`);
      const answers = yield* ask(servers);
      const found = answers.findIndex((text) => text?.includes(`Mode: ${mode}`));
      const index = Math.max(0, found);
      victims = mode === 'all' ? servers : servers.slice(index, index + 1);
      yield* change('kill');
    },
    heal: () => change('start'),
    *verify() {
      const answers = yield* ask(victims);
      if (answers.every((text) => text === '')) return true;
      if (answers.every(isServing)) return false;
      throw new Error('a server of ZooKeeper runs, but does not serve');
    },
  };
}
