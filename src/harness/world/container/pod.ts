/**
 * Starts containers with testcontainers, which supports many engines. Their standard streams are attached
 * before they run, and they have the labels of this run.
 */

import { type Duplex, PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import type { ContainerCreateOptions, HostConfig } from 'dockerode';
import {
  GenericContainer,
  getContainerRuntimeClient,
  PullPolicy,
  type StartedTestContainer,
  type WaitStrategy,
} from 'testcontainers';
import { readLogLines } from '../../support/log-lines.ts';
import { awaitEngine } from './engine-timeouts.ts';

export interface Streams {
  write(line: string): void;
  /** Detaches without waiting for the engine. */
  close(): void;
  /** The container's process has ended, or the engine has. */
  readonly ended: Promise<void>;
}

export interface StreamHandlers {
  readonly onLine?: (line: string) => void;
  readonly onErrorLine?: (line: string) => void;
}

/** Attach before the start, so that no output is missed and the end is noticed. */
export async function attach(
  docker: Docker,
  id: string,
  handlers: StreamHandlers,
  { hasInput = false, hasTerminal = false } = {},
): Promise<Streams> {
  const container = docker.getContainer(id);
  const stream = await container.attach({
    stream: true,
    stdout: true,
    stderr: true,
    hijack: true,
    stdin: hasInput,
  });
  return readLines(container, stream, handlers, hasTerminal);
}

/** With a terminal, a container has only one output. */
export function readLines(
  { modem }: Docker.Container,
  stream: NodeJS.ReadableStream,
  handlers: StreamHandlers,
  hasTerminal: boolean,
): Streams {
  const output = new PassThrough();
  const errors = new PassThrough();
  if (hasTerminal) stream.pipe(errors, { end: false });
  else modem.demuxStream(stream, output, errors);
  readLogLines(output, (line) => handlers.onLine?.(line));
  const errorLines = readLogLines(errors, (line) => handlers.onErrorLine?.(line));
  const ended = new Promise<void>((end) => {
    const finish = (): void => {
      output.end();
      errors.end();
    };
    errorLines.on('close', () => end());
    stream.on('end', finish);
    stream.on('close', finish);
    stream.on('error', finish);
  });
  return {
    write: (line) => {
      (stream as Duplex).write(`${line}\n`);
    },
    close: () => void (stream as Duplex).destroy(),
    ended,
  };
}

/** Do not wait here: the caller that started the container defines when it is ready. */
const noWait: WaitStrategy = {
  waitUntilReady: async () => {},
  withStartupTimeout: () => noWait,
  isStartupTimeoutSet: () => false,
  getStartupTimeout: () => 0,
};

export interface PodSettings {
  readonly docker: Docker;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly create?: ContainerCreateOptions;
  readonly host: HostConfig;
  readonly networkMode: string;
  /** Published at free ports of loopback. */
  readonly publishedPorts?: readonly number[];
  /** The container exists and does not run yet. */
  readonly onCreated: (id: string) => Promise<void>;
}

class Pod extends GenericContainer {
  readonly #onCreated: PodSettings['onCreated'];

  constructor(image: string, settings: PodSettings) {
    super(image);
    // The image is local, but testcontainers puts TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX in front of its name.
    Object.assign(this.imageName, { string: image });
    this.createOpts.Image = image;
    this.withPullPolicy(PullPolicy.neverPull());
    const { name, labels, create, host, networkMode, publishedPorts = [] } = settings;
    this.#onCreated = settings.onCreated;
    this.withName(name).withLabels(labels).withNetworkMode(networkMode).withWaitStrategy(noWait);
    // The run's watchdog cleans up. The reaper of testcontainers needs an image, and a lock that delays parallel starts.
    this.withAutoCleanup(false);
    if (publishedPorts.length > 0) this.withExposedPorts(...publishedPorts);
    Object.assign(this.createOpts, create);
    // The engine stores no log, because the harness reads the output while it is written.
    Object.assign(this.hostConfig, { LogConfig: { Type: 'none', Config: {} }, ...host });
    if (publishedPorts.length > 0) {
      const binding = { HostIp: '127.0.0.1', HostPort: '0' };
      this.hostConfig.PortBindings = Object.fromEntries(
        publishedPorts.map((port) => [`${port}/tcp`, [binding]]),
      );
    }
  }

  protected override async containerCreated(id: string): Promise<void> {
    await this.#onCreated(id);
  }
}

export async function startPod(
  image: string,
  settings: PodSettings,
): Promise<StartedTestContainer> {
  const client = await awaitEngine('respond to testcontainers', getContainerRuntimeClient());
  // The connection of testcontainers has no time limits, and goes to another engine if this one failed once.
  client.container.dockerode.modem = settings.docker.modem;
  return await new Pod(image, settings).start();
}
