/**
 * One `ip -batch` that stays open: a command takes no longer than a line on a pipe. The process can have a network
 * namespace of its own. The namespace exists as long as the process, or any other process in it.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { required } from '../../../base/assert.ts';

/** Prints one line, so that the end of the commands before it is known. */
const MARK = 'link show dev lo';
const marked = /^lo .*\n/m;

/**
 * A node forwards packets, because probes go through it (namespace-network.ts). It must neither send nor follow ICMP
 * redirects: they would lead packets around the node.
 */
const prepareNode = `
cd /proc/sys/net/ipv4 && echo 1 >ip_forward || exit
for set in all default; do echo 0 >conf/$set/send_redirects; echo 0 >conf/$set/accept_redirects; done
`;
/** Errors come on the same pipe, so that they stand before the mark. */
const script = 'exec ip -brief -force -batch - 2>&1';

interface Waiter {
  done(): void;
  failed(error: Error): void;
}

export class IpBatch {
  readonly #ip: ChildProcess;
  readonly #waiters: Waiter[] = [];
  #text = '';
  #hasEnded = false;

  /** `own`: a new network namespace; `shared`: that of the harness. */
  constructor(namespace: 'own' | 'shared') {
    const [command, ...args] =
      namespace === 'own'
        ? ['unshare', '--net', 'sh', '-c', prepareNode + script]
        : ['sh', '-c', script];
    const ip = spawn(command as string, args, { stdio: ['pipe', 'pipe', 'pipe'], detached: true });
    this.#ip = ip;
    ip.stdin.on('error', () => {});
    const take = (chunk: Buffer): void => {
      this.#text += chunk.toString();
      this.#settle();
    };
    ip.stdout.on('data', take);
    ip.stderr.on('data', take);
    ip.on('error', (error) => this.#end(error.message));
    ip.on('close', () => this.#end(this.#text.trim() || 'the ip command has exited'));
  }

  get pid(): number {
    return required(this.#ip.pid, 'the process id of ip');
  }

  /** Rejects with the text of `ip` if a command fails. The others are carried out all the same. */
  run(commands: readonly string[]): Promise<void> {
    return new Promise((done, failed) => {
      if (this.#hasEnded) {
        failed(new Error('the ip command has exited'));
        return;
      }
      this.#waiters.push({ done, failed });
      this.#ip.stdin?.write(`${[...commands, MARK].join('\n')}\n`);
    });
  }

  close(): void {
    this.#ip.stdin?.end();
  }

  #settle(): void {
    for (let mark = marked.exec(this.#text); mark !== null; mark = marked.exec(this.#text)) {
      const complaint = this.#text.slice(0, mark.index).trim();
      this.#text = this.#text.slice(mark.index + mark[0].length);
      const waiter = this.#waiters.shift();
      if (complaint === '') waiter?.done();
      else waiter?.failed(new Error(`ip: ${complaint}`));
    }
  }

  #end(reason: string): void {
    this.#hasEnded = true;
    for (const { failed } of this.#waiters.splice(0)) failed(new Error(reason));
  }
}
