/** Begins the names of the paths that tests choose by themselves in a running ensemble. */
export const TEST_PREFIX = 'umpire-test-';
