import { build } from 'esbuild';
import { afterEach, expect, test, vi } from 'vitest';
import { projectRoot } from '../../../src/build/installation.ts';
import { runProgram } from '../../../src/cli/program.ts';

afterEach(() => vi.restoreAllMocks());

async function printed(line: string, stream: NodeJS.WriteStream): Promise<[number, string]> {
  const write = vi.spyOn(stream, 'write').mockReturnValue(true);
  const exitCode = await runProgram(line.split(' '));
  return [exitCode, write.mock.calls.map(([text]) => String(text)).join('')];
}

test('the command line loads few modules before it knows the command', async () => {
  const { metafile } = await build({
    absWorkingDir: projectRoot,
    entryPoints: ['src/cli/command-line.ts'],
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    metafile: true,
    write: false,
    plugins: [
      {
        name: 'only static imports',
        setup: (plugin) =>
          plugin.onResolve({ filter: /./ }, ({ kind }) =>
            kind === 'dynamic-import' ? { external: true } : undefined,
          ),
      },
    ],
  });
  // An import may lead to many files, but the bundle has only those that are used.
  const [{ inputs }] = Object.values(metafile.outputs);
  const modules = Object.keys(inputs).filter((path) => !path.endsWith('/declare.ts'));
  expect(modules.length, modules.join('\n')).toBeLessThan(20);
});

test.each([
  ['run --help', '--workload'],
  ['maelstrom help test', '--bin'],
  ['help client', '--tls-ca'],
])(
  '%s shows the options that are loaded on use',
  async (line, flag) => {
    expect(await printed(line, process.stdout)).toEqual([0, expect.stringContaining(flag)]);
  },
  60_000,
);

test.each(['server', 'maelstrom'])('%s without a command lists its commands', async (group) => {
  const usage = expect.stringContaining(`Usage: umpire ${group} [options] [command]`);
  expect(await printed(group, process.stderr)).toEqual([64, usage]);
});
