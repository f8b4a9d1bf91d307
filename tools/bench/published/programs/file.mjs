/** Keeps a state as JSON in one file, and loads it at its start as an application would. */
import { existsSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { alias, load, serve } from './serve.mjs';

const path = 'data/state.json';
const writeFile = promisify(load(alias));
const read = () => (existsSync(path) ? readFileSync(path, 'utf8') : null);
JSON.parse(read());

serve({ write: (text) => writeFile(path, text), read });
