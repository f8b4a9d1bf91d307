/** `umpire doctor`: exits with 5 if nothing can run on this host. */

import { ExitCode } from '../../../harness/interfaces/result.ts';
import { describeFindings, examineHost } from '../../../local/doctor.ts';
import type { Shell } from '../../shared/shell.ts';

export async function doctorCommand(shell: Shell): Promise<number> {
  const findings = await examineHost(shell.options.out);
  shell.print(describeFindings(findings));
  const isHealthy = findings.every(({ isFound, isNeeded }) => isFound || !isNeeded);
  shell.printJson({ isHealthy, findings });
  return isHealthy ? 0 : ExitCode['harness-error'];
}
