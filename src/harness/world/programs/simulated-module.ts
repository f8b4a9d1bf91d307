/** A simulated node that is a module. Its calls pass between two event loops, and not through the network. */
import { ModuleChannel } from '../module/channel.ts';
import { hostModule } from '../module/host.ts';
import { moduleCommand } from '../module/module-command.ts';
import { withInherited } from './command.ts';
import type { Computer, Launch } from './computer.ts';
import type { Guest } from './guest.ts';
import { importModule } from './loader.ts';

export class SimulatedModule {
  readonly channel = new ModuleChannel();
  readonly #file: string;
  readonly #computer: Computer;
  /** The promises of the channel belong to this guest. */
  readonly #test: Guest;

  constructor(file: string, computer: Computer, test: Guest) {
    this.#file = file;
    this.#computer = computer;
    this.#test = test;
  }

  start(environment: Launch['environment']): void {
    const [{ channel }, test] = [this, this.#test];
    let receive: (line: string) => void;
    const send = (line: string): void => {
      if (node.effect('answer')) test.post(() => channel.receive(line));
    };
    const launch = {
      argv: moduleCommand(this.#file, []).slice(-2, -1),
      environment: withInherited(environment),
    };
    const main = async (): Promise<void> => {
      receive = await hostModule(await importModule(this.#file), send, (thrown) =>
        node.failIfAddon(thrown),
      );
    };
    const node = this.#computer.start(launch, () => {
      main().catch((error: unknown) => node.uncaught(error, 'uncaughtException'));
    });
    node.references.add(channel);
    node.onEnd = () => test.post(() => channel.close());
    test.post(() => channel.open((line) => node.post(() => receive(line))));
  }

  /** Call it before SIGTERM, so that a module that closes all that it has can exit. */
  drain(): void {
    this.#computer.guest?.references.delete(this.channel);
    this.#test.post(() => this.channel.drain());
  }
}
