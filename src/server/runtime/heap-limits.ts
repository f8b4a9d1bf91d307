/**
 * Options for a `node` that runs only a server. By default the young generation grows to 128 MB, and its array buffers stay in
 * memory for as long. The entry points in docker/ repeat it.
 */
export const HEAP_FLAGS: readonly string[] = ['--max-semi-space-size=16'];
