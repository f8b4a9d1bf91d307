/**
 * A consumer with apache-dubbo-js as it is: `dubbo-consumer.ts SERVERS INTERFACE`. It calls `sayHello` with each line of its
 * input, and prints each answer.
 */
import { createInterface } from 'node:readline';
import util from 'node:util';
import { Dubbo, java, setting } from 'apache-dubbo-js';

// The library calls these two functions, which Node.js 23 has removed.
Object.assign(util, {
  isString: (value: unknown) => typeof value === 'string',
  isFunction: (value: unknown) => typeof value === 'function',
});

interface Greeter {
  sayHello(name: string): Promise<{ readonly res: string; readonly err: Error | null }>;
}

const [register = '', dubboInterface = ''] = process.argv.slice(2);
const dubbo = new Dubbo({
  application: { name: 'umpire-test' },
  register,
  dubboSetting: setting.match(dubboInterface, { version: '1.0.0' }),
  service: {
    greeter: (container: Dubbo) =>
      container.proxyService<Greeter>({
        dubboInterface,
        methods: { sayHello: (name: string) => [java.String(name)] },
      }),
  },
});
const { greeter } = dubbo.service as unknown as { readonly greeter: Greeter };

for await (const line of createInterface({ input: process.stdin })) {
  const { res, err } = await greeter.sayHello(line);
  console.log(err === null ? res : `failed: ${err.message}`);
}
process.exit();
