/** `npm run site`: builds `site`, a folder of static pages that any host can serve. They also work from a disk. */
import { join } from 'node:path';
import { projectRoot } from '../../src/build/installation.ts';
import { buildSite } from '../../src/cli/commands/claims/site.ts';

const folder = join(projectRoot, 'site');
process.exitCode = await buildSite(folder);
if (process.exitCode !== 0) process.stderr.write('A claim failed. To see why: npm run claims\n');
process.stdout.write(`Built ${folder}. Open ${join(folder, 'index.html')} in a browser.\n`);
