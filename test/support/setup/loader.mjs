/** `node --import` this file, and Node.js runs the project's TypeScript. */
import { register } from 'node:module';

register('./loader-hooks.mjs', import.meta.url);
