/** `npm run reference` writes the generated pages of docs/reference. With `--check` it only fails if one is stale. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { projectRoot } from '../../../src/build/installation.ts';
import { apiPages } from './api.ts';
import { commandsPage } from './commands.ts';
import { composePage } from './compose-keys.ts';
import { faultsPage } from './faults.ts';
import { workloadsPage } from './workloads.ts';

const { values } = parseArgs({ options: { check: { type: 'boolean' } } });
const pages = new Map([
  ['commands.md', await commandsPage()],
  ['compose-keys.md', composePage()],
  ['faults.md', faultsPage()],
  ['workloads.md', workloadsPage()],
  ...(await apiPages(projectRoot)),
]);

for (const [name, text] of pages) {
  const path = `docs/reference/${name}`;
  const file = join(projectRoot, path);
  if (existsSync(file) && readFileSync(file, 'utf8') === text) continue;
  if (values.check) {
    console.error(`${path} differs from what the code says. Run: npm run reference`);
    process.exitCode = 1;
  } else {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    console.log(`Wrote ${path}`);
  }
}
