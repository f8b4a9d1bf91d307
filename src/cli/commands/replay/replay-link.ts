/** `umpire replay LINK`: plays a match of the playground again, and prints what happened and the umpire's verdict. */

import { pathToFileURL } from 'node:url';
import { counted } from '../../../base/counted.ts';
import { isBuilt } from '../../../build/installation.ts';
import { bundleOnce } from '../../../harness/support/bundles.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { exitCodeOf } from '../../../jobs/summary/exit-code.ts';
import { evidenceOf, ruled, sentenceOf } from '../../../playground/browser/texts.ts';
import { Judge } from '../../../playground/judge.ts';
import { parseLink } from '../../../playground/link.ts';
import type * as Engine from '../../../playground/match.ts';
import { patchesOf, zooEntries } from '../../../systems/zookeeper/zoo.ts';
import type { Shell } from '../../shared/shell.ts';

/** The servers with a bug of the zoo, or the right ones. */
async function engineOf(bug: string | undefined): Promise<typeof Engine> {
  const entryPoint = 'src/playground/match.ts';
  if (bug === undefined) return await import('../../../playground/match.ts');
  const patches = () => patchesOf(zooEntries([bug]));
  const file = await bundleOnce({ name: 'match', entryPoint, bugs: [bug], patches });
  return (await import(pathToFileURL(file).href)) as typeof Engine;
}

/** Whether these sources make the page with this build. A package has no sources, so it cannot know. */
async function isThisBuild(build: string): Promise<boolean> {
  if (isBuilt) return false;
  const { buildOf, bundleEngine } = await import('../../../playground/bundles.ts');
  return buildOf(await bundleEngine()) === build;
}

export async function replayLink(link: string, shell: Shell): Promise<number> {
  const shared = parseLink(link);
  if (shared === undefined) {
    throw new UsageError({
      code: 'link-incomplete',
      what: 'This is not the whole link of a match.',
      next: 'Copy the link again with "Copy link", and put it in quotes. A Paxos scene opens only in a browser.',
    });
  }
  const { options, bug, acts, untilUs, hash, build } = shared;
  const { Match } = await engineOf(bug);
  const match = new Match(options, acts);
  match.advance(untilUs);
  const isSame = match.hash === hash;
  const isNondeterministic = !isSame && (await isThisBuild(build));
  if (!isSame && !isNondeterministic) {
    shell.print(
      `The link was made by another version of Umpire (build ${build}), so this match differs.`,
    );
  }
  const withBug = bug === undefined ? '' : `, with the bug ${bug}`;
  shell.print(
    `A match of ${counted(options.nodes, 'server')}, ${untilUs / 1e6} simulated seconds${withBug}`,
  );
  for (const note of match.notes.between(0, untilUs)) {
    const sentence = sentenceOf(note, 'en');
    if (sentence !== undefined)
      shell.print(`${(note.atUs / 1e6).toFixed(6).padStart(11)}  ${sentence}`);
  }
  const ruling = new Judge().push(match.history);
  const { verdict, calls, core = [] } = ruling;
  shell.print(`\n${verdict.toUpperCase()}  ${ruled(ruling, match, untilUs, 'en')}`);
  for (const call of core) {
    shell.print(`${(call.startUs / 1e6).toFixed(6).padStart(11)}  ${evidenceOf(call, 'en')}`);
  }
  shell.print(
    isSame
      ? `\nReplayed bit by bit, trace ${hash}`
      : `\nNOT the same match: trace ${hash} then, ${match.hash} now. The link was made by build ${build}, whose sources ${isNondeterministic ? 'are the same' : 'differ'}.`,
  );
  shell.printJson({
    verdict,
    calls,
    core,
    traceHash: match.hash,
    isSame,
    events: match.notes.between(0, untilUs),
  });
  const verdicts = { in: 'pass', out: 'violation', unsure: 'unknown' } as const;
  return exitCodeOf(verdicts[verdict], isNondeterministic);
}
