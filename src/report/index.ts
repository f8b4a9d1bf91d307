/** Results → HTML, JUnit XML, Markdown and JSON. */

export { debugCommandOf } from './debugging.ts';
export type {
  PortfolioReportInput,
  PortfolioRow,
  ReportInput,
  TimedEvent,
  ToleranceReportInput,
} from './input.ts';
export { renderJunit } from './junit.ts';
export { renderMarkdown, renderPortfolioMarkdown } from './markdown.ts';
export { renderReport } from './render.ts';
export { renderPortfolioReport } from './render-portfolio.ts';
export {
  REPORT_FILES,
  writeComparisonReports,
  writePortfolioReports,
  writeRunReports,
  writeToleranceReports,
} from './write-reports.ts';
