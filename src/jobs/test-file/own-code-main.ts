/** The process in which a function of a test file prepares a service. It runs in the sandbox, as a command would. */
import { required } from '../../base/assert.ts';
import { servicesToPrepare } from './prepare-services.ts';
import { loadSystemFile } from './system-file.ts';
import { whyBroken } from './user-modules.ts';

export async function serve(): Promise<never> {
  const [file = '', index, argument = ''] = process.argv.slice(2);
  try {
    const { workloads } = await loadSystemFile(file);
    const found = [...servicesToPrepare(file, workloads.values())][Number(index)];
    await required(found, 'the service of the test file').service.runOwnCode?.(argument);
  } catch (error) {
    process.stderr.write(`${whyBroken(error)}\n`);
    process.exit(1);
  }
  // The function may have left a pool open.
  process.exit(0);
}
