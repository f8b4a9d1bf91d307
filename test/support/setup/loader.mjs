/** `node --import` this file, and Node.js runs the project's TypeScript. */
import { registerHooks } from 'node:module';
import { load, resolve } from './loader-hooks.mjs';

registerHooks({ resolve, load });
