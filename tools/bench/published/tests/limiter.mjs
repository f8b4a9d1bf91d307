/** The guarantee: all nodes share one count of requests, so no two requests of a window get the same number. */
import { checkUniqueIds } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { redis } from 'umpire/services';
import { environment } from '../programs/library.mjs';

const system = defineSystem({ module: '../programs/limiter.mjs', uses: { db: redis() }, environment });
const draw = () => ({ f: 'generate' });
export const workload = defineWorkload(system, { name: 'limiter', draw, check: checkUniqueIds });
