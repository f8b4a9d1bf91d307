/**
 * npm's `prepare`: builds the package when another project installs it from git or from a folder. npm runs this script
 * after `npm ci` in a clone too, which needs no build. It is JavaScript, because `npm ci --omit=dev` installs no tsx.
 */
import { realpathSync } from 'node:fs';

const root = realpathSync(new URL('../..', import.meta.url));
// This is the project for which the user called npm.
const caller = realpathSync(process.env.npm_config_local_prefix ?? root);

if (caller !== root) {
  const { register } = await import('tsx/esm/api');
  register();
  await import('./build.ts');
}
