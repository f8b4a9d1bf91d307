/** The test file that `umpire init` writes for a Compose file. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { inspect } from 'node:util';
import { projectRoot } from '../../../build/installation.ts';
import {
  type ComposeService,
  firstPortOf,
  readComposeFile,
} from '../../../harness/world/container/compose/compose-file.ts';
import { UsageError } from '../../../pipeline/errors.ts';

/** The nodes are the largest group of services with one image or build. Among equals, the user's own programs come first. */
export async function composeTest(
  path: string,
): Promise<{ readonly nodes: readonly string[]; readonly text: string }> {
  const all = Object.entries((await readComposeFile(path)).services);
  const withPort = all.filter(([, service]) => firstPortOf(service) !== undefined);
  const candidates = withPort.length > 0 ? withPort : all;
  const programOf = ({ image, build }: ComposeService): string => image ?? JSON.stringify(build);
  const groups = candidates.map(([, service]) => {
    const names = candidates
      .filter(([, other]) => programOf(other) === programOf(service))
      .map(([name]) => name);
    return {
      names,
      rank: 4 * names.length + (service.build ? 2 : 0) + (service.depends_on ? 1 : 0),
    };
  });
  const nodes = groups.sort((one, other) => other.rank - one.rank)[0]?.names;
  if (nodes === undefined)
    throw new UsageError({
      code: 'no-services',
      what: `${path} has no services.`,
      next: 'Add one.',
    });
  const ports =
    withPort.length > 0
      ? ''
      : '\n  ports: { client: 8000 }, // Correct this: the Compose file names no port.';
  const text = readFileSync(join(projectRoot, 'examples/stacks/compose/starter.ts'), 'utf8')
    .replace("'compose.yaml'", () => inspect(basename(path)))
    .replace(
      /nodes: \[.*/,
      () => `nodes: [${nodes.map((name) => inspect(name)).join(', ')}],${ports}`,
    );
  return { nodes, text };
}
