/** Ensembles with groups and weights: which servers are a quorum, and the text of the members, as in Apache ZooKeeper. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { parseQuorumVerifier } from '../../src/server/core/quorum/quorum-verifier.ts';
import { MalformedError } from '../../src/wire/jute.ts';
import { apacheMissing, CLASS_PATH, QUICK_JAVA } from '../support/real-servers/apache.ts';

const missing = apacheMissing();
if (missing !== undefined) console.log(`groups of servers: skipped, ${missing}`);

const RUNS = 500;
const sids = [1, 2, 3, 4, 5, 6, 7];

function drawMembers(prng: Prng): string {
  const groups = new Map<number, number[]>();
  const lines: string[] = [];
  const groupCount = prng.int(1, 4);
  for (const sid of sids.slice(0, prng.int(1, 7))) {
    const isObserver = prng.chance(150);
    lines.push(`server.${sid}=10.0.0.${sid}:2888:3888:${isObserver ? 'observer' : 'participant'}`);
    if (prng.chance(400)) lines.push(`weight.${sid}=${prng.int(0, 3)}`);
    if (prng.chance(isObserver ? 700 : 20)) continue;
    const group = prng.int(1, groupCount);
    groups.set(group, [...(groups.get(group) ?? []), sid]);
  }
  for (const [group, members] of groups) lines.push(`group.${group}=${members.join(':')}`);
  return lines.join('\n');
}

/** As the program in Java prints it. */
function ours(text: string): string {
  try {
    const verifier = parseQuorumVerifier(text);
    const sets = Array.from({ length: 128 }, (_, set) =>
      sids.filter((sid) => (set >> (sid - 1)) & 1),
    );
    const digits = sets.map((set) => (verifier.containsQuorum(set) ? 1 : 0));
    return `${Buffer.from(verifier.toText()).toString('base64')} ${digits.join('')}`;
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    return '-';
  }
}

test.skipIf(missing !== undefined)('groups and weights decide as in Apache ZooKeeper', () => {
  const prng = new Prng(1);
  const drawn = Array.from({ length: RUNS }, () => drawMembers(prng));
  const members = drawn.filter((text) => /^(group|weight)/m.test(text));
  const program = fileURLToPath(
    new URL('../support/foreign-clients/quorum-groups.java', import.meta.url),
  );
  const input = members.map((text) => `${Buffer.from(text).toString('base64')}\n`).join('');
  const java = spawnSync('java', [...QUICK_JAVA, '-cp', CLASS_PATH.join(':'), program], {
    input,
    encoding: 'utf8',
  });
  const answers = java.stdout.trimEnd().split('\n');
  expect(members.map(ours)).toEqual(answers);
  expect(answers.filter((answer) => answer === '-').length).toBeGreaterThan(10);
  expect(answers.filter((answer) => answer !== '-').length).toBeGreaterThan(100);
});
