/** The start and the end of a planned fault that begins at a time, and lasts so long or until the final phase. */
export const timed = (atMs: number, afterMs?: number) =>
  ({
    start: { on: 'time', atMs },
    end: afterMs === undefined ? { on: 'final' } : { on: 'time', afterMs },
  }) as const;
