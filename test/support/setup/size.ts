/** The suite has two sizes. `npm run long` sets UMPIRE_TEST_SIZE=large; vitest.config.ts refuses other values. */
export const isLarge = process.env.UMPIRE_TEST_SIZE === 'large';

/** Chooses a count, a time limit or a list of cases. Both sizes run the same code and the same assertions. */
export const sized = <T>(small: T, large: T): T => (isLarge ? large : small);
