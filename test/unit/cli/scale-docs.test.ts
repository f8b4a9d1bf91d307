/** The files and commands of docs/guides/scale.md are valid: YAML that parses, and options that exist with values that they take. */
import { describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { parseUmpire } from '../../support/cli/parse-umpire.ts';
import { blocksIn, readPage } from '../../support/cli/snippets.ts';

interface Workflow {
  readonly jobs: Readonly<
    Record<string, { readonly steps: readonly { readonly run?: string; readonly uses?: string }[] }>
  >;
}

interface Container {
  readonly command: readonly string[];
  readonly args: readonly string[];
}

interface IndexedJob {
  readonly kind: string;
  readonly spec: {
    readonly completionMode: string;
    readonly completions: number;
    readonly template: { readonly spec: { readonly containers: readonly Container[] } };
  };
}

const text = readPage('docs/guides/scale.md');

const blocks = (language: string): string[] =>
  blocksIn(text).flatMap((block) => (block.language === language ? [block.code] : []));

/** The words behind `npm run jepsen --` and `npx umpire`. */
function commandsIn(lines: string): string[][] {
  return [...lines.matchAll(/(?:npm run jepsen --|npx umpire) ([^\n`#&]+)/g)].map(([, line = '']) =>
    line.trim().split(/\s+/),
  );
}

describe('docs/guides/scale.md', () => {
  // test/manual runs the blocks of commands.
  it('names commands that exist in its text', async () => {
    const commands = commandsIn(text.replace(/^```.*?^```$/gms, ''));
    expect(commands.length).toBeGreaterThan(0);
    for (const words of commands) await parseUmpire(words);
    await expect(parseUmpire(['run', '--shrad', '1/2'])).rejects.toThrow('unknown option');
  });

  it('shows a workflow for GitHub Actions', async () => {
    const [workflow] = blocks('yaml').map((block) => parse(block) as Workflow);
    const steps = Object.values(workflow?.jobs ?? {}).flatMap((job) => job.steps);
    const lines = steps.map(({ run = '' }) => run.replace(/\$\{\{.*?\}\}/g, '1')).join('\n');
    const names = await Promise.all(commandsIn(lines).map(parseUmpire));
    expect(names).toEqual(['run', 'merge']);
  });

  it('shows a Job for Kubernetes', async () => {
    const job = blocks('yaml').map((block) => parse(block) as IndexedJob)[1];
    expect(job).toMatchObject({ kind: 'Job', spec: { completionMode: 'Indexed', completions: 8 } });
    vi.stubEnv('JOB_COMPLETION_INDEX', '7');
    for (const { command, args } of job?.spec.template.spec.containers ?? []) {
      expect(await parseUmpire([...command.slice(2), ...args])).toBe('run');
      expect(args).toContain(`index/${job?.spec.completions}`);
    }
    vi.unstubAllEnvs();
  });
});
