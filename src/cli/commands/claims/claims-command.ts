/**
 * `umpire claims`: judges every claim of the ledger from evidence, prints a table, and writes an HTML page with
 * the traces drawn. What the models answered was saved together with a hash of their sources. A model runs only if
 * its sources have changed since, or if the user asks for it. Exits 1 if a verdict is not the expected one, or if the
 * same sources give another answer than the saved one. Missing evidence is counted, and is not a failure.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  askModels,
  type Claim,
  type ClaimJudgement,
  chapters,
  claims,
  judgeFindings,
  ModelRunner,
} from '../../../../spec/claims/index.ts';
import { mutantsOf } from '../../../../spec/kernel/check.ts';
import { models } from '../../../../spec/models/index.ts';
import { formatCount } from '../../../base/counted.ts';
import { commandLine, isBuilt } from '../../../build/installation.ts';
import { ExitCode } from '../../../harness/interfaces/result.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import { renderClaimsPage } from '../../../report/claims/page.ts';
import { parseNames, unknownName } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';
import { readEvidence, readFindings, type SavedFindings, writeFindings } from './claims-files.ts';
import { claimsPageInput } from './claims-page.ts';
import { hashClaimSources } from './claims-sources.ts';
import { claimDetails, claimLines, differenceOf } from './claims-text.ts';

export interface ClaimsOptions {
  readonly evidence?: string;
  readonly mutant?: string;
  readonly recompute?: boolean;
  readonly update?: boolean;
  readonly verbose?: boolean;
  /** The page is written into the folder of the playground, and links to it. */
  readonly isBesidePlayground?: boolean;
}

interface Judged {
  readonly judgement: ClaimJudgement;
  /** What the models answered now; undefined if the saved findings were used. */
  readonly computed?: SavedFindings;
  readonly saved: SavedFindings | undefined;
}

export async function claimsCommand(
  ids: readonly string[],
  options: ClaimsOptions,
  shell: Shell,
): Promise<number> {
  const chosen = chooseClaims(ids);
  const replaced = parseMutant(options.mutant);
  const judged = await judgeAll(chosen, replaced, options, shell);
  const judgements = judged.map(({ judgement }) => judgement);
  printTable(judgements, options.verbose === true || ids.length > 0, shell);
  const computed = judged.filter((one) => one.computed !== undefined);
  if (options.update === true && replaced.size === 0) saveAll(computed);
  const problems = [
    ...judgements.filter((one) => !one.isAsExpected).map(differenceOf),
    // Mutants give other answers.
    ...(replaced.size > 0 ? [] : computed.flatMap(changeOf)),
  ];
  const { isBesidePlayground = false } = options;
  const date = new Date().toISOString();
  const { commit } = shell;
  const parts = { date, commit, chapters, judgements, problems, isBesidePlayground };
  const page = writePage(renderClaimsPage(claimsPageInput(parts)), shell);
  const isInterrupted = judged.length < chosen.length;
  const origin = originOf(judged, options.update === true);
  return report({ judgements, problems, page, isInterrupted, origin }, shell);
}

function saveAll(computed: readonly Judged[]): void {
  for (const { judgement, computed: findings } of computed) {
    if (findings !== undefined) writeFindings(judgement.claim.id, findings);
  }
}

/** The same sources give another answer than the saved one. */
function changeOf({ judgement, computed, saved }: Judged): readonly string[] {
  if (computed === undefined || saved?.sources !== computed.sources) return [];
  if (JSON.stringify(computed.findings) === JSON.stringify(saved.findings)) return [];
  return [`${judgement.claim.id}: the results of the models differ from the saved results`];
}

/** Says where the models' answers come from. */
function originOf(judged: readonly Judged[], isUpdate: boolean): string {
  const modelled = judged.filter(({ judgement }) => judgement.model !== undefined);
  const computed = modelled.filter((one) => one.computed !== undefined);
  const stale = computed.filter((one) => one.saved?.sources !== one.computed?.sources).length;
  const saved = modelled.length - computed.length;
  const lines: string[] = [];
  if (saved > 0) {
    lines.push(
      `For ${saved} claims the results of the models were saved earlier, from the same source code.`,
    );
  }
  if (computed.length > 0) lines.push(`For ${computed.length} claims the models were run now.`);
  if (isUpdate) lines.push('Their results are saved.');
  else if (stale > 0) {
    const command = commandLine('claims', '--update');
    lines.push(
      `The saved results of ${stale} of them are out of date. To save the new ones: ${command}`,
    );
  } else if (computed.length === 0 && !isBuilt) {
    lines.push(`To run the models again, for a minute: ${commandLine('claims', '--recompute')}`);
  }
  return lines.join('\n');
}

function chooseClaims(ids: readonly string[]): readonly Claim[] {
  if (ids.length === 0) return claims;
  const known = claims.map(({ id }) => id);
  const names = parseNames(ids.join(','), 'claims', known);
  return claims.filter(({ id }) => names.includes(id));
}

/** `lock=ignoresThePredecessor`: shows which verdicts rest on a model. */
function parseMutant(text: string | undefined): ReadonlyMap<string, string> {
  if (text === undefined) return new Map();
  const [name = '', ...rest] = text.split('=');
  const mutant = rest.join('=');
  const model = models.get(name);
  if (model === undefined && name !== 'quorum') {
    throw unknownName(name, '--mutant', ['quorum', ...models.keys()]);
  }
  const mutants = model === undefined ? ['half'] : mutantsOf(model);
  if (!mutants.includes(mutant)) {
    throw new UsageError({
      code: 'unknown-mutant',
      what: `${name} has no mutant ${JSON.stringify(mutant)}.`,
      why: `There are: ${mutants.join(', ')}.`,
      next: `Use --mutant '${name}=${mutants[0] ?? ''}'.`,
    });
  }
  return new Map([[name, mutant]]);
}

async function judgeAll(
  chosen: readonly Claim[],
  replaced: ReadonlyMap<string, string>,
  { recompute = false, evidence }: ClaimsOptions,
  shell: Shell,
): Promise<readonly Judged[]> {
  const recorded = readEvidence(evidence);
  // The built package has no sources that could have changed.
  const hashOf = isBuilt ? undefined : await hashClaimSources();
  let label = '';
  const runner = new ModelRunner({
    replaced,
    monitor: {
      nowMs: () => performance.now(),
      progress: ({ states, depth, statesPerSecond }) =>
        shell.progress.update(
          `${label}  ${formatCount(states)} states, depth ${depth}, ${formatCount(statesPerSecond)}/s`,
        ),
      isAborted: () => shell.signal.aborted,
    },
  });
  const judged: Judged[] = [];
  for (const [index, claim] of chosen.entries()) {
    const saved = readFindings(claim.id);
    const isCurrent = saved !== undefined && hashOf?.(claim.id, saved.models) === saved.sources;
    const isUsable = (isCurrent || isBuilt) && !recompute && replaced.size === 0;
    if (claim.model === undefined || (saved !== undefined && isUsable)) {
      judged.push({ judgement: judgeFindings(claim, saved?.findings, recorded), saved });
      continue;
    }
    label = `claims  ${index + 1} of ${chosen.length}  ${claim.id}`;
    shell.progress.update(label);
    // Lets the event loop handle signals between claims.
    await nextTurn();
    if (shell.signal.aborted) break;
    runner.asked.clear();
    const findings = askModels(claim.model, runner);
    // The search that was interrupted proves nothing.
    if (shell.signal.aborted) break;
    const models = [...runner.asked].sort();
    const computed = { models, sources: hashOf?.(claim.id, models) ?? '', findings };
    judged.push({ judgement: judgeFindings(claim, findings, recorded), computed, saved });
  }
  return judged;
}

function printTable(judgements: readonly ClaimJudgement[], isLong: boolean, shell: Shell): void {
  const byId = new Map(judgements.map((one) => [one.claim.id, one]));
  for (const { title, claims: rows } of chapters) {
    const found = rows.flatMap(({ id }) => byId.get(id) ?? []);
    if (found.length === 0) continue;
    shell.print(`\n${title.en}  ${title.zh}`);
    for (const judgement of found) {
      for (const line of claimLines(judgement)) shell.print(line);
      if (isLong) for (const line of claimDetails(judgement)) shell.print(line);
    }
  }
}

function writePage(page: string, shell: Shell): string {
  mkdirSync(shell.options.out, { recursive: true });
  const path = join(shell.options.out, 'claims.html');
  writeFileSync(path, page);
  return shownPath(path);
}

interface ClaimsSummary {
  readonly judgements: readonly ClaimJudgement[];
  readonly problems: readonly string[];
  readonly page: string;
  readonly isInterrupted: boolean;
  readonly origin: string;
}

function report(summary: ClaimsSummary, shell: Shell): number {
  const { judgements, problems, page, isInterrupted, origin } = summary;
  const counts: Record<string, number> = {};
  for (const { verdict } of judgements) counts[verdict] = (counts[verdict] ?? 0) + 1;
  const exitCode = isInterrupted
    ? ExitCode.interrupted
    : problems.length > 0
      ? ExitCode.violation
      : ExitCode.pass;
  const total = Object.entries(counts).map(([verdict, count]) => `${count} ${verdict}`);
  shell.print(`\n${judgements.length} claims: ${total.join(', ')}`);
  const open = judgements.filter(({ verdict }) => verdict === 'not yet shown');
  if (open.length > 0) {
    const ids = open.map(({ claim }) => claim.id).join(' ');
    shell.print(`Evidence is still missing for ${open.length} claims: ${ids}`);
  }
  for (const problem of problems) shell.print(`  ✕ ${problem}`);
  if (isInterrupted) shell.print('Interrupted: the other claims were not checked.');
  shell.print(`\n${origin}\nreport  ${page}`);
  shell.printJson({
    counts,
    exitCode,
    problems,
    paths: { report: page },
    claims: judgements.map(({ claim, ...judgement }) => ({
      id: claim.id,
      verdict: judgement.verdict,
      soFar: judgement.soFar,
      expected: claim.expected,
      isAsExpected: judgement.isAsExpected,
      missing: judgement.missing,
    })),
  });
  return exitCode;
}
