/**
 * Claims that name other systems than ZooKeeper. Their evidence comes from the real programs, as the files of
 * `examples/systems` describe and test them.
 */

import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { EvidenceWorld, RecordedVerdict } from '../../spec/claims/index.ts';
import { projectRoot } from '../build/installation.ts';
import type { RunContext } from '../jobs/engine/run-context.ts';
import type { TrialOutcome } from './evidence-trials.ts';

interface OtherSystem {
  readonly claim: string;
  /** In `examples/systems`. */
  readonly file: string;
  /** What a violation means for the claim. */
  readonly violated: RecordedVerdict;
}

const otherSystems: readonly OtherSystem[] = [
  { claim: 'I1', file: 'redis-ids.ts', violated: 'qualified' },
  { claim: 'I1', file: 'postgresql-ids.ts', violated: 'qualified' },
];

/** Servers run as processes there, each in a network namespace. */
export function otherSystemsIn(world: EvidenceWorld): readonly OtherSystem[] {
  return world === 'process' ? otherSystems : [];
}

/** Without a verdict if the programs are not installed. */
export async function tryOtherSystem(
  { claim, file, violated }: OtherSystem,
  { progress, signal }: RunContext,
): Promise<TrialOutcome> {
  progress.update(`evidence  ${claim}: examples/systems/${file}`);
  const argv = ['tools/scripts/start.js', 'test', `examples/systems/${file}`];
  const child = spawn(process.execPath, [...argv, '--json', '--quiet'], {
    cwd: projectRoot,
    stdio: ['ignore', 'pipe', 'ignore'],
    signal,
  });
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += String(chunk);
  });
  await new Promise((ended) => child.once('close', ended).once('error', ended));
  const { verdict, sentence = 'it was interrupted' } = parse(output);
  const isClear = verdict === 'pass' || verdict === 'violation';
  const outcome = {
    verdict: isClear ? (verdict === 'pass' ? 'holds' : violated) : undefined,
    why: `${file}: ${sentence}`,
    counts: { [`${file}: violations`]: verdict === 'violation' ? 1 : 0 },
  } as const;
  return { claim, outcome, parts: [join('examples/systems', file)] };
}

function parse(output: string): { readonly verdict?: string; readonly sentence?: string } {
  try {
    return JSON.parse(output) as { verdict: string; sentence: string };
  } catch {
    return {};
  }
}
