/** The option `--seed`. */
import { randomBytes } from 'node:crypto';
import { commandLine } from '../../build/installation.ts';
import { parsePrintedSeed } from '../../harness/plan/printed-seed.ts';
import { UsageError } from '../../jobs/summary/errors.ts';

/** Without `--seed`, and with `--seed random`, a command chooses its seed itself. */
export function isSeedGiven(text: string | undefined): text is string {
  return text !== undefined && text !== 'random';
}

/** Hex digits. Seeds of a portfolio have another part after a dash. Each call for `random` draws a new seed. */
export function parseSeed(text: string): string {
  if (text === 'random') return randomSeed();
  const digits = text.toLowerCase().replace(/^0x/, '');
  if (/^[0-9a-f]{1,16}(-[0-9a-f]{1,8})?$/.test(digits)) return digits;
  throw new UsageError({
    code: 'bad-seed',
    what: `--seed ${JSON.stringify(text)} is not a seed.`,
    next: parsePrintedSeed(text)
      ? `It names one run. Repeat that with ${commandLine('replay', digits)}`
      : 'Write 1 to 16 hex digits, for example 5eed, or the word random.',
  });
}

export function randomSeed(): string {
  return randomBytes(8).toString('hex');
}
