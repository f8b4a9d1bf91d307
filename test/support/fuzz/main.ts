/**
 * `npm run fuzz -- --frames 10000000 --port client`: attacks each port of a server with malformed frames, while a good
 * client uses the server. The exit code is 1 if the server stops, does not answer, or needs more and more memory or log.
 */
import { parseArgs } from 'node:util';
import { messageOf } from '../../../src/base/thrown.ts';
import { type PortName, portNames } from './attacks.ts';
import { type FuzzResult, fuzz, problemsOf } from './fuzz.ts';

const { values } = parseArgs({
  options: {
    frames: { type: 'string', default: '10000000' },
    seed: { type: 'string', default: Math.floor(Math.random() * 2 ** 32).toString(16) },
    port: { type: 'string', multiple: true, default: [...portNames] },
  },
});
const frames = Number(values.frames);
const isPort = (name: string): name is PortName => (portNames as readonly string[]).includes(name);
const ports = values.port.filter(isPort);
if (!Number.isSafeInteger(frames) || frames < 1 || ports.length < values.port.length) {
  console.error(`--frames needs a whole number above 0, and --port one of ${portNames.join(', ')}`);
  process.exit(64);
}

// Ten connections are open at a time. A short run needs small ones, or it would send several times the frames that were asked for.
const framesPerConnection = Math.min(5000, Math.ceil(frames / 20));

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(0)} MB`;

function sentence({ memory, ...result }: FuzzResult): string {
  const size = memory
    ? `${megabytes(memory.earlyBytes)} to ${megabytes(memory.lateBytes)}`
    : 'not measured';
  return (
    `${result.frames} frames in ${result.connections} connections; memory ${size}; ` +
    `log ${(result.logBytes / 1000).toFixed(0)} kB; good client: ${result.served} requests, ` +
    `slowest ${result.slowestMs.toFixed(0)} ms`
  );
}

console.log(`seed ${values.seed}`);
for (const port of ports) {
  const startedMs = performance.now();
  try {
    const options = { ports: [port], seed: values.seed, frames, framesPerConnection };
    const [result] = await fuzz({
      ...options,
      report: (line) => console.log(`  ${port}: ${line}`),
    });
    if (result === undefined) continue;
    const problems = problemsOf(result);
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
    console.log(`${problems.length === 0 ? '✓' : '✕'} ${port}: ${sentence(result)}; ${seconds} s`);
    for (const problem of problems) console.log(`  ${problem}`);
    if (problems.length > 0) process.exitCode = 1;
  } catch (error) {
    console.log(`✕ ${port}: ${messageOf(error)}`);
    process.exitCode = 1;
  }
}
