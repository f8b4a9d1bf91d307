// Node.js refuses this module, because it cannot find the name in the text of computed-exports.cjs.
import { newId } from './computed-exports.cjs';

export const generate = () => newId();
