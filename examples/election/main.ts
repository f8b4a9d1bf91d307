// Drives the nodes: npx tsx main.ts [--bug] [--real] [--seed SEED] [--runs COUNT] [TRACE OR FOLDER]…
import { parseArgs } from 'node:util';
import { DriveError, drive, readItf } from 'umpire/harness';
import { realNodes, simulatedNodes } from './driver.ts';
import { election, type State } from './model.ts';

const { values, positionals: traces } = parseArgs({
  allowPositionals: true,
  options: {
    bug: { type: 'boolean' },
    real: { type: 'boolean' },
    seed: { type: 'string', default: '1' },
    runs: { type: 'string' },
  },
});
const flags = values.bug ? ['--bug'] : [];
const source = traces.length > 0 ? readItf<State>(traces) : election;
const options = {
  seed: values.seed,
  ...(values.runs === undefined ? {} : { runs: Number(values.runs) }),
};

try {
  const { behaviours, steps } = values.real
    ? await drive(source, { ...options, world: 'real' }, (run) => realNodes(run, flags))
    : await drive(source, options, (sim) => simulatedNodes(sim, flags));
  console.log(`The nodes followed all ${steps} steps of ${behaviours} behaviours.`);
} catch (error) {
  if (!(error instanceof DriveError)) throw error;
  console.log(error.message);
  process.exitCode = 1;
}
