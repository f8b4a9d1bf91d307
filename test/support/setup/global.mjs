/** Vitest imports this in its main process, which has no loader for TypeScript yet. */
import './loader.mjs';

export const { setup } = await import('./build.ts');
