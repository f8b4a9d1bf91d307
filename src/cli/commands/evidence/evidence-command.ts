/**
 * `umpire evidence`: runs what the claims rest on beside the models, in simulation, on real servers or as a
 * measurement. It writes one small file for each claim and world, below `store` by default, and `umpire claims
 * --evidence` reads them. The project keeps its own evidence in `evidence/`. Evidence that no command can produce yet
 * is not written, so that its claim stays *not yet shown*.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { claims, type EvidenceWorld, type Recorded } from '../../../../spec/claims/index.ts';
import { recordedVerdicts } from '../../../../spec/claims/recorded.ts';
import { commandLine, isBuilt } from '../../../build/installation.ts';
import { mergeVerdicts, type Verdict } from '../../../checker/verdict.ts';
import { VIOLATIONS } from '../../../experiments/evidence-rules.ts';
import type { TrialOutcome } from '../../../experiments/evidence-trials.ts';
import { everywhere } from '../../../experiments/experiment.ts';
import { type EvidenceRequest, gatherEvidence } from '../../../experiments/gather-evidence.ts';
import { ExitCode } from '../../../harness/interfaces/result.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import { requireWorld } from '../../../harness/world/shared/platform.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import { parseDuration, parseNames, unknownName } from '../../shared/arguments.ts';
import { parseSeed, randomSeed } from '../../shared/seed-argument.ts';
import type { Shell } from '../../shared/shell.ts';
import { withOwnServers } from '../../shared/systems.ts';
import { writeEvidence } from '../claims/claims-files.ts';

export interface EvidenceOptions {
  readonly world?: string;
  readonly seed?: string;
  readonly evidence?: string;
  readonly timeLimit?: string;
  readonly budget?: string;
}

const SIMULATED_MS = 5_000;
const REAL_MS = 10_000;

export async function evidenceCommand(
  ids: readonly string[],
  options: EvidenceOptions,
  shell: Shell,
): Promise<number> {
  if (isBuilt) {
    throw new UsageError({
      code: 'needs-sources',
      what: 'Evidence can only be gathered in a clone of the project.',
      why: 'Each experiment also runs on sources with a fault in them, and the package has no sources.',
      next: `See the evidence that it has: ${commandLine('claims', '--verbose')}`,
    });
  }
  const { seed, timeLimit, budget } = options;
  const { evidence = join(shell.options.out, 'evidence') } = options;
  const world = parseWorld(options.world ?? 'simulation');
  if (world !== 'measure') requireWorld(world);
  const usualMs = world === 'process' || world === 'container' ? REAL_MS : SIMULATED_MS;
  const request: EvidenceRequest = {
    claims: chosenIds(ids),
    world,
    seed: seed === undefined ? randomSeed() : parseSeed(seed),
    timeLimitMs: timeLimit === undefined ? usualMs : parseDuration(timeLimit, '--time-limit'),
    budgetMs: budget === undefined ? 0 : parseDuration(budget, '--budget'),
  };
  const written: Recorded[] = [];
  const verdicts: Verdict[] = [];
  await gatherEvidence(request, await withOwnServers(shell), (found) => {
    verdicts.push(evidenceVerdict(found));
    const recorded = recordOf(found, request, shell.commit);
    if (recorded === undefined) return;
    written.push(recorded);
    shell.progress.update(`evidence  ${shownPath(writeEvidence(evidence, recorded))}`);
  });
  const rest = request.claims.filter((id) => !written.some(({ claim }) => claim === id));
  shell.print(`\nwrote evidence for ${written.length} claims; none in ${world} for ${rest.length}`);
  shell.print(`next    ${commandLine('claims', `--evidence ${shellWord(shownPath(evidence))}`)}`);
  shell.printJson({ world, seed: request.seed, written, missing: rest });
  if (shell.signal.aborted) return ExitCode.interrupted;
  return ExitCode[verdicts.length === 0 ? 'not-exercised' : mergeVerdicts(verdicts)];
}

/** Some claims are known to be false, and their refutation is a pass. A violation that a checker has found never is. */
export function evidenceVerdict({ claim, outcome: { verdict, counts } }: TrialOutcome): Verdict {
  if (Object.keys(counts).some((name) => name.endsWith(VIOLATIONS))) return 'violation';
  if (verdict === undefined) return 'not-exercised';
  if (verdict === 'undecided') return 'unknown';
  const expected = claims.find(({ id }) => id === claim)?.expected ?? 'holds';
  const isWorse = recordedVerdicts.indexOf(verdict) > recordedVerdicts.indexOf(expected);
  return isWorse ? 'violation' : 'pass';
}

const EVIDENCE_WORLDS = [...everywhere, 'measure'] as const;

function parseWorld(name: string): EvidenceWorld {
  const found = EVIDENCE_WORLDS.find((world) => world === name);
  if (found === undefined) throw unknownName(name, '--world', EVIDENCE_WORLDS);
  return found;
}

function chosenIds(ids: readonly string[]): readonly string[] {
  const known = claims.map(({ id }) => id);
  return ids.length === 0 ? known : parseNames(ids.join(','), 'evidence', known);
}

/** Undefined if there is no result. */
function recordOf(
  { claim, outcome, parts }: TrialOutcome,
  { world, seed }: EvidenceRequest,
  commit: string | null,
): Recorded | undefined {
  const { verdict, counts } = outcome;
  if (verdict === undefined) return undefined;
  const hash = createHash('sha256').update([...parts].sort().join('\n'));
  return {
    claim,
    world,
    command: `npm run evidence -- ${claim} --world ${world} --seed ${seed}`,
    commit,
    seed,
    planHash: hash.digest('hex'),
    verdict,
    counts,
    date: new Date().toISOString(),
  };
}
