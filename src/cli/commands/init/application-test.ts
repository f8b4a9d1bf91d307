/** The test file that `umpire init` writes for a web application. Its user adds the requests and an invariant. */

import type { DatabaseKind } from '../../../systems/services/compose-recognition.ts';
import { DATABASES } from './databases.ts';

/** A test file, and what `init` says about it. */
export interface ProjectTest {
  readonly text: string;
  /** What was found, as in `the nodes are api`. */
  readonly found: string;
  /** What the user has to do before the first run. */
  readonly steps: readonly string[];
  /** The application keeps its data in a database that Umpire knows. */
  readonly hasDatabase: boolean;
}

const invariantsWith = (example: string): string => `  invariants: {
    // Say what must be true of the data. The test cannot pass without an invariant. For example:
    // 'each order is stored once': { exactlyOnce: ${example} },
  },`;

const CHECK = `  // Replace this with a check of the responses: see docs/reference/checkers.md in the package.
  check: (operations) => ({
    ...checkStats(operations),
    verdict: 'not-exercised',
    summary: 'this test checks no data yet: replace its request and its check with your own',
  }),`;

export interface Application {
  /** The lines of the argument of `defineSystem`. */
  readonly system: readonly string[];
  /** The names that they need from `umpire/services`. */
  readonly imports: readonly string[];
  readonly databases: readonly DatabaseKind[];
}

export function applicationTest({ system, imports, databases }: Application): string {
  const main = databases.map((kind) => DATABASES[kind].main).find(Boolean);
  const checker = main ? '' : "import { checkStats } from 'umpire/checker';\n";
  const services =
    imports.length === 0 ? '' : `import { ${imports.join(', ')} } from 'umpire/services';\n`;
  return `// Tests your application under faults: npx umpire test
// docs/reference/applications.md in the package describes the options.
${checker}import { defineSystem, defineWorkload } from 'umpire/harness';
${services}
const system = defineSystem({
${system.map((line) => `  ${line}`).join('\n')}
});

export const workload = defineWorkload(system, {
  name: 'requests',
  requests: {
    // This accepts any response, so it shows only that the application runs. Replace it with your requests. For example:
    // order: { method: 'POST', path: '/orders', body: (id) => ({ id }) },
    home: { path: '/', outcome: () => 'ok' },
  },
${main ? invariantsWith(main.example) : CHECK}
});
`;
}
