/** Mistakes in the server's sources that `npm run large` must notice. */
import type { SourcePatch } from '../../../src/build/bundle.ts';

export const largeBugs = {
  // It has to be a session that is counted, and not one of the benchmark's own clients.
  sessionRefused: {
    file: 'src/server/core/zab/primary.ts',
    find: 'const isValid = this.touch(sessionId, timeoutMs);',
    replacement: `
      const refused = this.#replica.database.tree.get('/sessions/51')?.ephemeralOwner;
      const isValid = sessionId !== refused && this.touch(sessionId, timeoutMs);`,
  },
  watchesForgotten: {
    file: 'src/server/core/watch/catch-up.ts',
    find: "else watches.add(connection, 'data', path);\n  }\n  for (const path of restored.existWatches)",
    replacement: '}\n  for (const path of restored.existWatches)',
  },
  nodeNotLoaded: {
    file: 'src/server/core/tree/database.ts',
    find: 'tree.loadEncodedNode(',
    replacement: "path.endsWith('/node-77') || tree.loadEncodedNode(",
  },
} satisfies Record<string, SourcePatch>;
