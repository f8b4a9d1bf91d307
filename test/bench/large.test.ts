/** `npm run large` must notice what a broken server loses. benchmarks.test.ts shows that the present server loses nothing. */
import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { bundleServer, type SourcePatch } from '../../src/build/bundle.ts';
import { IGNORES_DIGESTS } from '../../src/experiments/evidence-trials.ts';
import { measureNodes } from '../../tools/bench/large/nodes.ts';
import { measureSessions } from '../../tools/bench/large/sessions.ts';
import { largeBugs } from '../support/server/large-bugs.ts';
import { sized } from '../support/setup/size.ts';

const SESSIONS = sized(200, 2000);
const NODES = sized(5000, 100_000);
const quiet = (): void => undefined;

async function serverWith(patch: SourcePatch): Promise<string> {
  const program = await bundleServer({ patches: [patch, IGNORES_DIGESTS] });
  onTestFinished(() => rmSync(dirname(program), { recursive: true }));
  return program;
}

describe('sessions that lose their leader', () => {
  test('are missed if a new leader refuses one of them', async () => {
    const program = await serverWith(largeBugs.sessionRefused);
    const { lost } = await measureSessions('umpire', program, SESSIONS, quiet);
    expect(lost.sessions).toBe(1);
  });

  test('are missed if their watches are not set again', async () => {
    const program = await serverWith(largeBugs.watchesForgotten);
    const { lost } = await measureSessions('umpire', program, SESSIONS, quiet, sized(2000, 60_000));
    expect(lost.watches).toBe(SESSIONS / 10);
  });
});

test('nodes are missed if a snapshot loses one of them', async () => {
  const program = await serverWith(largeBugs.nodeNotLoaded);
  const { lost } = await measureNodes('umpire', program, NODES, quiet);
  expect(lost['nodes at the observer']).toBe(1);
});
