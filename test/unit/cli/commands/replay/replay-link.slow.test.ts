/** `umpire replay` with a link: the match again, its verdict, and the exit code. */
import { expect, it, vi } from 'vitest';
import { replayLink } from '../../../../../src/cli/commands/replay/replay-link.ts';
import { Shell } from '../../../../../src/cli/shared/shell.ts';
import { formatLink } from '../../../../../src/playground/link.ts';

async function replayed(link: string): Promise<{ exitCode: number; text: string }> {
  let text = '';
  const write = vi.spyOn(process.stdout, 'write').mockImplementation((chunk) => {
    text += String(chunk);
    return true;
  });
  const shell = new Shell({ out: 'store', json: false, quiet: false });
  try {
    return { exitCode: await replayLink(link, shell), text };
  } finally {
    shell.close();
    write.mockRestore();
  }
}

const shared = {
  options: { seed: '5eed', nodes: 4 },
  bug: 'half-is-enough',
  acts: [{ atUs: 8_000_000, do: 'cut', nodes: [4, 1] }],
  untilUs: 15_000_000,
  hash: '0123456789abcdef',
  build: '01234567',
} as const;

it('finds the same violation, and says whether the match is the same', async () => {
  const first = await replayed(formatLink(shared));
  expect(first.exitCode).toBe(1);
  expect(first.text).toContain('A and D are cut off.');
  expect(first.text).toMatch(
    /OUT {2}Violation at 1\d\.\d s: a single server.*client wrote.*client read/s,
  );
  // Both halves have a leader, and only the calls of B and C count for the new one.
  expect(first.text).toMatch(/Split brain: [AD] still commits writes, although [BC] has been/);
  expect(first.text).toMatch(/First write under the new leader [BC]: [BC]’s client/);
  expect(first.text).not.toMatch(/under the new leader.*[AD]’s client/);
  const hash = /trace 0123456789abcdef then, (\w{16}) now/.exec(first.text)?.[1] ?? '';
  const second = await replayed(`https://umpire.example/${formatLink({ ...shared, hash })}`);
  expect(second.text).toContain(`Replayed bit by bit, trace ${hash}`);

  await expect(replayed('#nodes=4')).rejects.toMatchObject({ code: 'link-incomplete' });
});
