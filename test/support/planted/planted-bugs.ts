/**
 * Regressions and entries of the zoo as one list. Each is a patch with a stored plan, which runs with the patch and without it.
 * The plans of the zoo are not in zoo/, because that folder is part of the package.
 */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SourcePatch } from '../../../src/build/bundle.ts';
import { projectRoot } from '../../../src/build/installation.ts';
import type { RunResult } from '../../../src/harness/interfaces/result.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import { planHash, toJson } from '../../../src/harness/plan/plan-hash.ts';
import type { FailedRun } from '../../../src/harness/shrink/shrink.ts';
import { parsePlan } from '../../../src/harness/store/plan-file.ts';
import { needsRealServers, patchesOf, readZoo } from '../../../src/systems/zookeeper/zoo.ts';
import { readRegression, regressionFiles, writeRegression } from '../harness/regressions.ts';
import { simulatorWith } from './patched-engine.ts';

export const REPAIR = 'npm run repair-plans';

export interface PlantedBug {
  /** Its file, below the project's root. */
  readonly name: string;
  /** A regression must turn a pass into a violation. An entry of the zoo must change the run. */
  readonly kind: 'regression' | 'zoo';
  readonly patches: readonly SourcePatch[];
  /** A new entry of the zoo has none yet. */
  readonly plan: Plan | undefined;
  store(plan: Plan): void;
}

export function regressionBug(file: string): PlantedBug {
  const regression = readRegression(file);
  const { bug, plan } = regression;
  const places = bug === undefined ? [] : [bug, ...(bug.also ?? [])];
  return {
    name: `test/regressions/${file}`,
    kind: 'regression',
    patches: places.map(({ file, find, replace }) => ({ file, find, replacement: replace })),
    plan,
    store: (found) => writeRegression(file, { ...regression, plan: found }),
  };
}

/** Each line has a plan, and the ids of the entries that change its run. */
export const ZOO_PLANS = 'test/planted/zoo-plans.ndjson';

export function readZooPlans(): Map<string, Plan> {
  const lines = readFileSync(join(projectRoot, ZOO_PLANS), 'utf8').split('\n').filter(Boolean);
  return new Map(
    lines.flatMap((line, index) => {
      const stored = JSON.parse(line) as { readonly ids: readonly string[]; readonly plan: object };
      const plan = parsePlan(JSON.stringify(stored.plan), `Line ${index + 1} of ${ZOO_PLANS}`);
      return stored.ids.map((id) => [id, plan] as const);
    }),
  );
}

/** Leaves out the plans of entries that the zoo no longer has. */
export function writeZooPlans(plans: ReadonlyMap<string, Plan>): void {
  const idsByPlan = new Map<string, string[]>();
  for (const id of readZoo().keys()) {
    const text = toJson(plans.get(id));
    if (plans.has(id)) idsByPlan.set(text, [...(idsByPlan.get(text) ?? []), id]);
  }
  const lines = [...idsByPlan].map(([plan, ids]) => `{"ids":${toJson(ids)},"plan":${plan}}\n`);
  writeFileSync(join(projectRoot, ZOO_PLANS), lines.join(''));
}

/** No simulation executes the bugs of the runtime: test/process/runtime-bugs.test.ts runs them on real servers. */
export function plantedBugs(): PlantedBug[] {
  const plans = readZooPlans();
  const zoo = [...readZoo().values()].filter((entry) => !needsRealServers(entry));
  return [
    ...regressionFiles.map(regressionBug),
    ...zoo.map(
      (entry): PlantedBug => ({
        name: `zoo/${entry.id}.json`,
        kind: 'zoo',
        patches: patchesOf([entry]),
        plan: plans.get(entry.id),
        store: (found) => writeZooPlans(readZooPlans().set(entry.id, found)),
      }),
    ),
  ];
}

/** What is kept of a run, to compare it with another. */
interface Ending {
  readonly result: RunResult;
  /** Of the trace and the history. */
  readonly hash: string;
}

function endingOf({ result, history }: FailedRun): Ending {
  const hash = createHash('sha1').update(toJson([result.traceHash, history]));
  return { result, hash: hash.digest('hex') };
}

const simulatePresent = simulatorWith([]);
const presentEndings = new Map<string, Ending>();

/** The run on the present code. Many bugs share a plan, which runs only once. */
export function presentEnding({ kind }: PlantedBug, plan: Plan): Ending {
  const key = `${kind} ${planHash(plan)}`;
  const ending = presentEndings.get(key) ?? endingOf(simulatePresent(plan, kind === 'regression'));
  presentEndings.set(key, ending);
  return ending;
}

/** The errors of a patch that uses a name which the sources no longer have. Its run fails, but not by its bug. */
const STALE_NAME = /.*\bis not (a function|a constructor|defined)\b.*/;

export interface Trial {
  /** The run with the patch. */
  readonly run: FailedRun;
  /** Why the plan does not show the bug. Undefined if it does. */
  readonly flaw: string | undefined;
}

/** Returns a function that tries a plan both ways. Both throw if the patch needs a correction that no plan can replace. */
export function trialOf(bug: PlantedBug): (plan: Plan) => Trial {
  const { name, kind, patches } = bug;
  if (patches.length === 0) {
    throw new Error(
      `${name} has no "bug". Add {file, find, replace}: the text of the fix, and the text that it replaced.`,
    );
  }
  const simulate = simulatorWith(patches);
  return (plan) => {
    const run = simulate(plan, kind === 'regression');
    const stale = STALE_NAME.exec(run.result.reasons.join('\n'));
    if (stale !== null) {
      throw new Error(`The patch of ${name} no longer fits the sources. Correct it: ${stale[0]}`);
    }
    return { run, flaw: flawOf(bug, plan, run) };
  };
}

const endsAs = ({ verdict, sentence }: RunResult): string => `ends as ${verdict}. ${sentence}`;

function flawOf(bug: PlantedBug, plan: Plan, patched: FailedRun): string | undefined {
  if (bug.kind === 'regression' && patched.result.verdict !== 'violation') {
    return `With the bug, the plan ${endsAs(patched.result)}`;
  }
  const { result, hash } = presentEnding(bug, plan);
  const isGood = bug.kind === 'regression' ? result.verdict === 'pass' : isClean(result);
  if (!isGood) return `Without the bug, the plan ${endsAs(result)}`;
  const isSame = bug.kind === 'zoo' && endingOf(patched).hash === hash;
  return isSame ? 'The bug changes neither the trace nor the history of its plan.' : undefined;
}

const isClean = ({ verdict }: RunResult): boolean =>
  verdict === 'pass' || verdict === 'not-exercised';

/** Returns why the bug needs a new plan, or undefined. Throws if a new plan would not help, or would hide a failure. */
export function whyDecayed(bug: PlantedBug): string | undefined {
  const { name, plan } = bug;
  if (plan === undefined) return `${ZOO_PLANS} has no plan for it.`;
  const { result } = presentEnding(bug, plan);
  if (!isClean(result)) {
    throw new Error(
      `On the present code, the plan of ${name} ${endsAs(result)}\nFix that first: a new plan would hide it.`,
    );
  }
  return trialOf(bug)(plan).flaw;
}
