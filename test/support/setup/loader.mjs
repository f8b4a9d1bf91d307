/**
 * `node --import` this file, and Node.js runs the project's TypeScript. With `?bundles=URL` after its address, a module
 * that has a bundle in that folder (build.ts) is taken from there.
 */
import { register } from 'node:module';

const data = new URL(import.meta.url).searchParams.get('bundles');
register('./loader-hooks.mjs', import.meta.url, { data });
