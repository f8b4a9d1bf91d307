/** The report of `umpire tolerance`. */
export { writeToleranceReport } from './render-tolerance.ts';
