/** Reads what a job, a comparison or `tolerance` has stored, as the input of its reports. */
import { existsSync } from 'node:fs';
import * as z from 'zod';
import { counted } from '../../base/counted.ts';
import type { DiscoveryNumbers, Strip } from '../../checker/discovery/measure.ts';
import { verdicts } from '../../checker/verdict.ts';
import { RESULT_FORMAT, type RunResult } from '../../harness/interfaces/result.ts';
import { upgradeJob, upgradeRow } from '../../harness/store/migrations/job.ts';
import { readShownPlan } from '../../harness/store/plan-file.ts';
import { RunDirectory } from '../../harness/store/store.ts';
import { checkVersion } from '../../harness/support/stored-format.ts';
import type { ComparedSystem, ComparisonInput } from '../../report/comparison/index.ts';
import type { PortfolioReportInput, ToleranceReportInput } from '../../report/index.ts';
import { ROWS_FILE, readRows } from './job-rows.ts';
import { withPresentPaths } from './save-run.ts';
import { readReportInput } from './stored-run.ts';

/** The `result.json` of a job. Its `reasons` also name each failed run. */
export interface StoredJob extends Omit<PortfolioReportInput, 'rows' | 'focus'> {
  /** The reasons that belong to no single run. */
  readonly remarks: readonly string[];
  /** The run that commands for one run take. */
  readonly focus: string | null;
  readonly runs: readonly (Partial<RunResult> & { readonly link: string | null })[];
}

interface StoredComparison extends Omit<ComparisonInput, 'systems'> {
  readonly systems: readonly (Omit<ComparedSystem, 'result' | 'numbers'> & {
    readonly numbers:
      | (Omit<DiscoveryNumbers, 'strips'> & { readonly strips: [number, Strip[]][] })
      | null;
  })[];
}

const text = z.string();
const texts = z.array(text);
const verdict = z.enum(verdicts);
const list = <Shape extends z.ZodRawShape>(shape: Shape) => z.array(z.object(shape));
/** A page links to it, and the job may come from elsewhere. */
const below = text.regex(/^(runs|shrunk)\/(?!(.*[/\\])?\.\.([/\\]|$))/, 'not a run of this job');
const shrunk = z.object({ run: below, size: text, needs: texts });
const failures = list({
  ...{ verdict, property: text, count: z.int(), sentence: text, command: text },
  ...{ run: below.optional(), shrunk: shrunk.optional() },
}).optional();
const tables = list({ source: text, cells: list({}), cuts: list({}), tolerates: list({}) });
const arrows = list({ from: text, text }).optional();
const steps = list({ model: text, servers: text, arrows, differences: texts.optional() });
const common = z.object({
  ...{ name: text, verdict, sentence: text, seed: text, commit: text.nullable(), replay: texts },
  ...{ date: z.iso.datetime(), durationMs: z.number(), environment: z.record(text, text) },
});
const JOB = common.extend({
  ...{ reasons: texts, remarks: texts.optional(), failures, focus: below.nullable() },
  claims: list({ id: text, title: text, verdict, sentence: text }).optional(),
  job: z
    .object({ tolerance: tables, models: list({}), times: list({}), notes: texts })
    .extend({
      lockstep: z.object({ title: text, verdict, sentence: text }).optional(),
      searches: z
        .object({ title: text, verdict, sentence: text, unreached: texts.optional() })
        .optional(),
    })
    .extend({
      modelRuns: list({
        model: text,
        title: text.optional(),
        nodes: z.int().max(255),
        verdict,
        steps,
      }),
    })
    .optional(),
  selfCheck: list({ name: text, passed: z.boolean(), text }),
  goals: list({ name: text, count: z.int() }),
  notInjected: z.record(text, text),
  runs: list({ verdict, sentence: text, workload: text, nemesis: texts, link: below.nullable() }),
});
const TOLERANCE = common.extend({
  ...{ reasons: texts, failures, tables, sizes: z.array(z.int()), zoo: texts },
  checks: list({ checker: text, verdict, summary: text, anomalies: list({}) }),
});
const numbers = z.object({ dead: list({}), strips: z.array(z.tuple([z.int(), list({})])) });
const COMPARISON = common.extend({
  systems: list({ title: text, link: below, numbers: numbers.nullable() }),
});

function shaped<T>(directory: RunDirectory, result: object, shape: z.ZodType): T {
  checkVersion(result, directory.file('result.json'), { ...RESULT_FORMAT, shape });
  return result as T;
}

const runAt = (job: RunDirectory, path: string): RunDirectory =>
  new RunDirectory(job.file(path.replace(/\/report\.html$/, '')));

/** `result` is the content of the directory's `result.json`, here and below. */
export function readTolerance(directory: RunDirectory, result: object): ToleranceReportInput {
  return shaped(directory, result, TOLERANCE);
}

export function readComparison(directory: RunDirectory, result: object): ComparisonInput {
  const stored = shaped<StoredComparison>(directory, result, COMPARISON);
  const systems = stored.systems.map(({ numbers: measured, ...system }) => ({
    ...system,
    result: runAt(directory, system.link).readResult(),
    numbers: measured === null ? undefined : { ...measured, strips: new Map(measured.strips) },
  }));
  return { ...stored, systems };
}

/** `gap` says what the reports lack, if the job does not have the results of all its runs. The reports say it too. */
export function readJob(
  directory: RunDirectory,
  result: object,
): { readonly input: PortfolioReportInput; readonly gap?: string | undefined } {
  const { runs, focus, remarks, ...job } = upgradeJob(
    shaped<Omit<StoredJob, 'remarks'>>(directory, result, JOB),
  );
  // Runs may have been removed to save space.
  const present = (path: string | null | undefined): RunDirectory | undefined => {
    const run = typeof path === 'string' ? runAt(directory, path) : undefined;
    return run !== undefined && existsSync(run.file('result.json')) ? run : undefined;
  };
  const results = readRows(directory, runs.length);
  const rows = runs.map(({ link, ...short }, index) => {
    const run = present(link);
    const whole = results?.[index] ?? run?.readResult() ?? upgradeRow(short);
    return { result: whole, ...(run && link !== null && { link }) };
  });
  const known = results?.length ?? rows.filter(({ link }) => link !== undefined).length;
  const gap =
    known === rows.length
      ? undefined
      : `This job has no ${ROWS_FILE}. So the reports count the operations, faults and checks of only ${known} of its ${counted(rows.length, 'run')}.`;
  const worst = job.failures?.find((group) => group.verdict === job.verdict);
  const shown = present(worst?.shrunk?.run) ?? present(focus);
  const run = shown && readReportInput(shown);
  const input: PortfolioReportInput = {
    ...job,
    reasons: [...(gap === undefined ? [] : [gap]), ...remarks],
    replay: presentCommands(job.replay, present(focus)),
    rows,
    ...(run && { focus: withPresentPaths(shown, run) }),
  };
  return { input, gap };
}

/** The commands of a failed job begin with those of its focus. */
function presentCommands(commands: readonly string[], focus?: RunDirectory): readonly string[] {
  if (focus === undefined) return commands;
  const result = focus.readResult();
  const others = commands.filter((command) => !result.replay.includes(command));
  if (others.length === commands.length) return commands;
  const plan = readShownPlan(focus.file('plan.json'));
  return [...withPresentPaths(focus, { plan, result }).result.replay, ...others];
}
