/**
 * JUnit XML for CI. A run has one test case per checker, per fault and per required goal. A job has one per property. Only a pass
 * is green. Unknown and not exercised are failures, and a harness error is an error.
 */
import junitReportBuilder, {
  type Builder,
  type TestCase,
  type TestSuite,
} from 'junit-report-builder';
import { counted } from '../base/counted.ts';
import { plainLines } from '../base/plain-text.ts';
import type { CheckResult } from '../checker/verdict.ts';
import {
  type FaultRecord,
  type RunResult,
  requiredGoals,
  type Verdict,
} from '../harness/interfaces/result.ts';
import type { PortfolioReportInput, ToleranceReportInput } from './input.ts';
import { type PropertyVerdict, propertyVerdicts } from './property-verdicts.ts';

/** The package is CommonJS and exports the builder itself, where its types speak of a `default`. */
const rootBuilder = junitReportBuilder as unknown as Builder;

/** The library protects only the first `]]>` of a CDATA section. No printable text has this character, so it can stand for `>`. */
const STAND_IN = '\u2028';
const outputOf = (text: string): string => plainLines(text).replaceAll(']]>', `]]${STAND_IN}`);
const xmlOf = (builder: Builder): string => builder.build().replaceAll(STAND_IN, ']]><![CDATA[>');

export function renderJunit(results: readonly RunResult[]): string {
  const builder = rootBuilder.newBuilder();
  for (const result of results) addRun(builder, result);
  return xmlOf(builder);
}

/**
 * The verdict of the whole and its claims, then the properties. In a pass, a claim that was not exercised is skipped, because it
 * was not required.
 */
export function renderPortfolioJunit(input: PortfolioReportInput): string {
  const { verdict, sentence, reasons, rows, claims = [], failures = [] } = input;
  const name = plainLines(input.name);
  const markPart: typeof mark = (testCase, found, text) => {
    if (verdict === 'pass' && found === 'not-exercised')
      testCase.standardOutput(outputOf(text)).skipped();
    else mark(testCase, found, text);
  };
  const builder = rootBuilder.newBuilder();
  const suite = builder.testSuite().name(name).timestamp(new Date(input.date));
  suite.time(input.durationMs / 1000).property('seed', input.seed);
  mark(
    suite.testCase().className(name).name('verdict'),
    verdict,
    [sentence, ...reasons].join('\n'),
  );
  for (const claim of claims) {
    markPart(suite.testCase().className('claims').name(claim.id), claim.verdict, claim.sentence);
  }
  const results = rows.map(({ result }) => result);
  addProperties(suite, propertyVerdicts(results, failures), markPart);
  return xmlOf(builder);
}

function mark(testCase: TestCase, verdict: Verdict, text: string): void {
  if (verdict === 'pass') testCase.standardOutput(outputOf(text));
  else if (verdict === 'harness-error') testCase.error(plainLines(text), verdict);
  else testCase.failure(plainLines(text), verdict);
}

function addProperties(
  suite: TestSuite,
  properties: readonly PropertyVerdict[],
  markCase: typeof mark,
): void {
  for (const { property, verdict, count, sentence, command } of properties) {
    const text = [`${counted(count, 'run')}: ${sentence}`, command ?? []].flat().join('\n');
    markCase(suite.testCase().className('properties').name(plainLines(property)), verdict, text);
  }
}

function addRun(builder: Builder, result: RunResult): void {
  const suite = builder.testSuite().name(plainLines(`${result.world}: ${result.name}`));
  suite.timestamp(new Date(result.date));
  suite.time(result.durationMs / 1000);
  for (const [name, value] of Object.entries(propertiesOf(result)))
    suite.property(name, plainLines(value));
  const className = plainLines(`${result.world}.${result.workload}`);
  const verdict = suite.testCase().className(className).name('verdict');
  verdict.time(result.durationMs / 1000);
  mark(verdict, result.verdict, [result.sentence, ...result.reasons].join('\n'));
  for (const check of result.checks) {
    const testCase = suite
      .testCase()
      .className(className)
      .name(plainLines(`checker ${check.checker}`));
    const ms = result.checkMs?.[check.checker];
    if (ms !== undefined) testCase.time(ms / 1000);
    mark(testCase, check.verdict, checkText(check));
  }
  for (const fault of result.faults) {
    const testCase = suite
      .testCase()
      .className(className)
      .name(plainLines(`fault ${fault.id} ${fault.kind}`));
    const missing = missingStep(fault);
    if (missing === undefined) continue;
    const text = `${missing}: ${fault.evidence}`;
    if (fault.isMissed === true) testCase.standardOutput(outputOf(text)).skipped();
    else if (fault.applied === undefined) mark(testCase, 'not-exercised', text);
    else testCase.error(plainLines(text), 'fault');
  }
  for (const goal of requiredGoals(result)) {
    const testCase = suite
      .testCase()
      .className(className)
      .name(plainLines(`goal ${goal.name}`));
    if (goal.count === 0) mark(testCase, 'not-exercised', 'never reached');
  }
}

/** For a comparison with a model: one test case per world, and one for each group of failed runs. */
export function renderToleranceJunit(input: ToleranceReportInput): string {
  const { name, date, durationMs, verdict, sentence, reasons, checks, seed, sizes } = input;
  const builder = rootBuilder.newBuilder();
  const suite = builder
    .testSuite()
    .name(name)
    .timestamp(new Date(date))
    .time(durationMs / 1000);
  suite.property('seed', seed).property('sizes', sizes.join(','));
  const whole = suite
    .testCase()
    .className(name)
    .name('verdict')
    .time(durationMs / 1000);
  mark(whole, verdict, [...new Set([sentence, ...reasons])].join('\n'));
  for (const check of checks) {
    mark(suite.testCase().className(name).name(check.checker), check.verdict, checkText(check));
  }
  addProperties(suite, input.failures ?? [], mark);
  return xmlOf(builder);
}

/** The step of a fault's life that is missing, in words. */
export function missingStep(fault: FaultRecord): string | undefined {
  if (fault.applied === undefined) return 'not applied';
  if (fault.verified === undefined) return 'not verified';
  if (fault.healed === undefined) return 'not healed';
  if (fault.healVerified === undefined) return 'heal not verified';
  return undefined;
}

function propertiesOf(result: RunResult): Record<string, string> {
  return {
    seed: result.seed,
    planHash: result.planHash,
    ...(result.traceHash === null ? {} : { traceHash: result.traceHash }),
    ...(result.commit === null ? {} : { commit: result.commit }),
    nemesis: result.nemesis.join(','),
    nodes: String(result.nodes),
    ...(result.replay[0] === undefined ? {} : { replay: result.replay[0] }),
  };
}

const ANOMALIES_LISTED_MAX = 10;

function checkText(check: CheckResult): string {
  const lines = [
    `${check.summary} (${check.items}: ${check.looked})`,
    ...check.anomalies
      .slice(0, ANOMALIES_LISTED_MAX)
      .map(({ kind, message }) => `${kind}: ${message}`),
  ];
  const rest = check.anomalies.length - ANOMALIES_LISTED_MAX;
  if (rest > 0) lines.push(`… and ${rest} more`);
  return lines.join('\n');
}
