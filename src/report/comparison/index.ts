/** The report of `umpire compare`. */
export { type ComparisonInput, renderComparison } from './page.ts';
export { type ComparedSystem, columnTitle, comparisonRows } from './rows.ts';
