/** Puts rendered reports beside their data. Each function returns the path of the HTML file. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeWordOf } from '../base/node-word.ts';
import { type ComparisonInput, renderComparison } from './comparison/index.ts';
import type { PortfolioReportInput, ReportInput, ToleranceReportInput } from './input.ts';
import { renderJunit, renderPortfolioJunit, renderToleranceJunit } from './junit.ts';
import { renderMarkdown, renderPortfolioMarkdown, renderVerdictMarkdown } from './markdown.ts';
import { renderReport } from './render.ts';
import { renderPortfolioReport } from './render-portfolio.ts';
import { renderToleranceReport } from './tolerance/render-tolerance.ts';

export const REPORT_FILES = ['report.html', 'junit.xml', 'summary.md'] as const;

function write(
  directory: string,
  ...texts: [page: string, junit: string, summary: string]
): string {
  for (const [index, name] of REPORT_FILES.entries())
    writeFileSync(join(directory, name), texts[index] as string);
  return join(directory, REPORT_FILES[0]);
}

export function writeRunReports(directory: string, input: ReportInput): string {
  const { plan, result, shrunk } = input;
  const summary = renderMarkdown(result, nodeWordOf(plan), shrunk);
  return write(directory, renderReport(input), renderJunit([result]), summary);
}

export function writePortfolioReports(directory: string, input: PortfolioReportInput): string {
  const page = renderPortfolioReport(input);
  return write(directory, page, renderPortfolioJunit(input), renderPortfolioMarkdown(input));
}

export function writeToleranceReports(directory: string, input: ToleranceReportInput): string {
  const page = renderToleranceReport(input);
  return write(directory, page, renderToleranceJunit(input), renderVerdictMarkdown(input));
}

export function writeComparisonReports(directory: string, input: ComparisonInput): string {
  const junit = renderJunit(input.systems.map(({ result }) => result));
  return write(directory, renderComparison(input), junit, renderVerdictMarkdown(input));
}
