/** The steps of faults that kill servers of a used ensemble. */

import { forAll } from '../../../base/for-all.ts';
import type { FaultSteps } from '../../../harness/interfaces/fault-kind.ts';
import { type DeployedServer, type Deployment, type Done, isServing } from './deployment.ts';

const ANSWER_MS = 1000;
const MODES = ['leader', 'follower', 'all'];

/** Kills all servers, or the first one in this mode. If none has it, the first server is killed. */
export function killSteps(deployment: Deployment, mode: string): FaultSteps {
  const { servers } = deployment;
  let victims: readonly DeployedServer[] = [];
  const ask = (
    asked: typeof servers,
    done: (answers: readonly (string | undefined)[]) => void,
  ): void =>
    forAll(asked, (server, answered) => deployment.askStatus(server, ANSWER_MS, answered), done);
  const change = (action: 'kill' | 'start', done: Done): void =>
    forAll<DeployedServer, string | undefined>(
      victims,
      (server, changed) => server[action](changed),
      (errors) => done(errors.find((error) => error !== undefined)),
    );
  return {
    get evidence() {
      return `ZooKeeper's server ${victims.map((one) => servers.indexOf(one) + 1).join(', ')} refuses connections`;
    },
    start: (done) =>
      ask(servers, (answers) => {
        if (!MODES.includes(mode)) {
          done(`mode must be one of ${MODES.join(', ')}, not ${mode}`);
          return;
        }
        const index = Math.max(
          0,
          answers.findIndex((text) => text?.includes(`Mode: ${mode}`)),
        );
        victims = mode === 'all' ? servers : servers.slice(index, index + 1);
        change('kill', done);
      }),
    heal: (done) => change('start', done),
    verify: (done) =>
      ask(victims, (answers) => {
        if (answers.every((text) => text === '')) done(true);
        else
          done(answers.every(isServing) ? false : 'a server of ZooKeeper runs, but does not serve');
      }),
  };
}
