/** A database of a Compose project. It takes commands and queries of the harness, shows the calls of the nodes, and leaves its data. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { settled, type Task } from '../../../../base/task.ts';
import { messageOf } from '../../../../base/thrown.ts';
import type { ComposeDatabase, DatabaseAccess } from '../../../interfaces/compose-database.ts';
import type { HostAndPort } from '../../../interfaces/node-address.ts';
import { connectingWith } from '../../../interfaces/query-results.ts';
import type { Queries, RunningService, ServiceEnd } from '../../../interfaces/running-service.ts';
import { keepServiceData, leaveNote } from '../../../support/service-files.ts';
import type { ContainerAgent } from '../container-agent.ts';
import { ComposeGroup, type ComposeGroupOptions } from './compose-group.ts';
import { extract } from './container-files.ts';
import { FollowedCalls } from './followed-calls.ts';

export interface DatabasePlace {
  readonly key: string;
  readonly database: ComposeDatabase;
  readonly info: Docker.ContainerInspectInfo;
  /** The addresses of the containers lead to them from this host. */
  readonly hasRoute: boolean;
  /** It is killed only on request. */
  readonly mayForget: boolean;
  /** The data is left below this folder. */
  readonly keptIn: string | undefined;
  /** Node 1 has the first. */
  readonly agents: readonly ContainerAgent[];
}

/** Only the server's own image is sure to have the version that can read the data. That image has no `docker`, so the script goes on there. */
const inImage = (image: string): string => `if docker image inspect ${image} >/dev/null 2>&1; then
  [ ! -t 0 ] || terminal=--tty
  exec docker run --rm -i $terminal --network none --user 65534 --security-opt label=disable --env HOME=/tmp --workdir /tmp \\
    --volume "$(cd "$(dirname "$0")" && pwd):/kept:ro" --entrypoint sh ${image} /kept/open.sh "$@"
fi`;

export class DatabaseGroup extends ComposeGroup {
  readonly queries: Queries | undefined;
  readonly connect: RunningService['connect'];
  readonly queryObject: RunningService['queryObject'];
  readonly meaningOf: RunningService['meaningOf'];
  readonly calls: FollowedCalls;
  readonly #place: DatabasePlace;
  readonly #access: DatabaseAccess;

  constructor(place: DatabasePlace, options: ComposeGroupOptions) {
    super(options);
    this.#place = place;
    const { Config, Path, Args } = place.info;
    const variables = (Config.Env ?? []).map((line) => line.split(/=(.*)/s, 2));
    this.#access = place.database.accessTo({
      environment: Object.fromEntries(variables),
      command: [Path, ...Args],
      workingFolder: Config.WorkingDir || '/',
      readFile: (path) => extract(this.container, path, ['-O']),
    });
    const { select, greatestKeyQuery: greatestKey, followChanges } = this.#access;
    this.queries = select && {
      run: (sql) => this.operate((at) => select(at, sql)),
      greatestKey,
      followChanges,
    };
    this.connect = this.#access.connect ?? (select && connectingWith(select));
    this.queryObject = this.#access.queryObject;
    this.meaningOf = this.#access.meaningOf;
    this.calls = new FollowedCalls({
      ...options,
      port: place.database.port,
      agents: place.agents,
      reader: () => this.#access.reader((why) => this.fail(why)),
      fail: (why) => this.fail(why),
    });
  }

  stopFollowing(): Task {
    return settled(this.calls.stop());
  }

  override close(): void {
    super.close();
    this.calls.close();
  }

  operate<T>(run: (at: HostAndPort) => Promise<T>): Task<T> {
    return settled(this.#login().then(run));
  }

  override notes(): ServiceEnd[] {
    const { key, mayForget } = this.#place;
    const gaps = [`${key}-power-loss, because its files are not on a disk that Umpire controls`];
    if (mayForget && !this.wasKilled)
      gaps.push(`${key}-kill or ${key}-sigterm, because it has no volume. --nemesis can add those`);
    const text = this.#access.whyUnseen?.();
    const unseen: ServiceEnd[] = text === undefined ? [] : [{ state: 'unseen', text }];
    return [
      ...super.notes(),
      { state: 'premise', text: `got no ${gaps.join(', and no ')}` },
      ...unseen,
    ];
  }

  /** The verdict matters more than the data, so a failure only leaves a note. */
  async stop(): Promise<void> {
    const { key, keptIn } = this.#place;
    if (keptIn === undefined) return;
    const copy = join(keptIn, `.${key}`);
    try {
      await this.#keepData(copy, join(keptIn, key));
    } catch (error) {
      leaveNote(join(keptIn, key), messageOf(error));
    } finally {
      rmSync(copy, { recursive: true, force: true });
    }
  }

  async #keepData(copy: string, target: string): Promise<void> {
    const { container } = this;
    const { State } = await container.inspect();
    if (State.Status === 'created') return;
    if (State.Paused) await container.unpause();
    if (State.Running) {
      // A server that does not answer leaves the files that it has written by itself.
      await Promise.allSettled([this.#login().then((at) => this.#access.save?.(at))]);
      await container.kill({ signal: 'SIGKILL' });
      await container.wait();
    }
    const { paths, folder, openScript } = await this.#access.data();
    mkdirSync(join(copy, folder), { recursive: true });
    for (const path of paths) await extract(container, path, ['-C', join(copy, folder)]);
    // The script reads them as another user.
    execFileSync('chmod', ['-R', 'a+rX', copy]);
    keepServiceData(copy, target, `${inImage(this.#place.info.Image)}\n${openScript}`);
  }

  /** The published port changes with each start. An internal network publishes none. */
  async #login(): Promise<HostAndPort> {
    const { key, database, hasRoute } = this.#place;
    const { State, NetworkSettings } = await this.container.inspect();
    if (!State.Running) throw new Error(`${key} does not run`);
    const published = NetworkSettings.Ports?.[`${database.port}/tcp`]?.[0]?.HostPort;
    if (published !== undefined)
      return await this.#access.loginAt({ host: '127.0.0.1', port: Number(published) });
    const host = Object.values(NetworkSettings.Networks)[0]?.IPAddress;
    if (!hasRoute || !host) throw new Error(`this host has no route to ${key}`);
    return await this.#access.loginAt({ host, port: database.port });
  }
}
