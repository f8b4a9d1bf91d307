/** Starts the servers that are compared, with equal settings, and reads how much memory they need. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, startApache } from '../../../test/support/real-servers/apache.ts';
import { startUmpire, untilMode } from '../../../test/support/real-servers/umpire.ts';

const START_LIMIT_MS = 200_000;

export type Kind = 'apache' | 'umpire';

export interface Member {
  readonly clientPort: number;
  readonly dataDir: string;
  readonly pid: number;
  stop(signal?: NodeJS.Signals): Promise<void>;
  log(): string;
}

/** An ensemble on loopback. Its servers start and end one by one; their files stay until `remove`. */
export class Ensemble {
  readonly #kind: Kind;
  readonly #program: string;
  readonly #folder = mkdtempSync(join(tmpdir(), 'umpire-large-'));
  readonly #lines: Readonly<Record<string, string>>;
  readonly #running = new Map<number, Member>();
  readonly ports: readonly number[];

  readonly #removeAtExit = (): void => {
    for (const member of this.#running.values()) void member.stop('SIGKILL');
    // The servers may still write for a moment.
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 50 });
  };

  private constructor(kind: Kind, program: string, roles: readonly string[], ports: number[]) {
    process.once('exit', this.#removeAtExit);
    this.#kind = kind;
    this.#program = program;
    this.ports = ports.splice(0, roles.length);
    this.#lines = Object.fromEntries(
      roles.map((role, index) => {
        const [quorum, election] = ports.splice(0, 2);
        return [`server.${index + 1}`, `127.0.0.1:${quorum}:${election}:${role}`];
      }),
    );
  }

  /** `program`: the bundle of this project's server. `roles`: `participant` or `observer`, for each server. */
  static async make(kind: Kind, program: string, roles: readonly string[]): Promise<Ensemble> {
    return new Ensemble(kind, program, roles, await freePorts(3 * roles.length));
  }

  /** Starts the server with this number, from 1 on. Resolves when it serves clients. */
  async start(number: number): Promise<Member> {
    const clientPort = this.ports[number - 1] as number;
    const options = {
      dir: join(this.#folder, `${number}`),
      clientPort,
      myid: number,
      config: {
        ...this.#lines,
        standaloneEnabled: 'false',
        tickTime: 2000,
        // A busy host may need minutes to send a million nodes.
        initLimit: 100,
        syncLimit: 15,
        maxClientCnxns: 0,
        // A learner that repairs its tree would hide the nodes that it has lost.
        'db.autoheal': 'false',
      },
    };
    const member =
      this.#kind === 'umpire'
        ? startUmpire({ ...options, program: this.#program })
        : await startApache(
            {
              ...options,
              // The limit that Apache's own scripts set.
              javaOptions: ['-Xmx1000m'],
              systemProperties: { 'org.slf4j.simpleLogger.defaultLogLevel': 'warn' },
            },
            { untilServing: false },
          );
    this.#running.set(number, member);
    await untilMode(clientPort, START_LIMIT_MS);
    return member;
  }

  async leader(): Promise<Member> {
    for (const member of this.#running.values()) {
      if ((await untilMode(member.clientPort)) === 'leader') return member;
    }
    throw new Error('the ensemble has no leader');
  }

  async kill(number: number): Promise<void> {
    await this.#running.get(number)?.stop('SIGKILL');
    this.#running.delete(number);
  }

  /** The most memory that these servers have had since they started. Default: all that run. */
  peakBytes(numbers: Iterable<number> = this.#running.keys()): number {
    const bytes = [...numbers].map((number) => peakBytes(this.#running.get(number)?.pid));
    return bytes.reduce((sum, one) => sum + one, 0);
  }

  async remove(): Promise<void> {
    process.off('exit', this.#removeAtExit);
    await Promise.all([...this.#running.keys()].map((number) => this.kill(number)));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function peakBytes(pid: number | undefined): number {
  const kilobytes = /^VmHWM:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
  return Number(kilobytes) * 1024;
}
