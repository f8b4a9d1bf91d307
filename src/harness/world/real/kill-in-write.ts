/**
 * Kills a node in the very system call that changes one of its files. Linux can send any signal to any process group when a watched
 * directory changes (`F_NOTIFY`), so this works for every language. Node.js has no `fcntl`, so Perl makes those calls.
 */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHANGES_WITHIN_MS } from '../../interfaces/primitives.ts';
import type { RealServer } from './real-server.ts';

const FOLDERS_MAX = 200;

/**
 * The arguments are the process group, the number of changes, the milliseconds, and the folders. Each earlier change stops the group
 * until the next one is watched. The script prints the number of changes that it has seen. The first process of a container ignores
 * such signals, but not one from a process outside, so the script repeats the last one.
 */
const SCRIPT = `use strict;
use POSIX qw(SIGKILL SIGSTOP SIGUSR1);
use constant { F_SETOWN => 8, F_SETSIG => 10, F_NOTIFY => 1026, CHANGES => 2 | 4 | 8 | 16 };
my ($group, $count, $leftMs, @folders) = @ARGV;
my ($seen, $isSignalled) = (0, 0);
kill(0, -$group) or die "The group takes no signal: $!";
$SIG{USR1} = sub { kill(SIGKILL, -$group) if $seen + 1 == $count; $isSignalled = 1 };
sub watch {
  my ($owner, $signal) = @_;
  return map {
    my $folder;
    sysopen($folder, $_, 0) && fcntl($folder, F_SETOWN, 0 + $owner) && fcntl($folder, F_SETSIG, $signal)
      && fcntl($folder, F_NOTIFY, CHANGES) ? $folder : ()
  } @folders;
}
while ($seen < $count) {
  $isSignalled = 0;
  my @open = (watch(-$group, $seen + 1 == $count ? SIGKILL : SIGSTOP), watch($$, SIGUSR1));
  @open or die "Linux has refused F_NOTIFY: $!";
  kill 'CONT', -$group if $seen > 0;
  select(undef, undef, undef, 0.001) while !$isSignalled && $leftMs-- > 0;
  last unless $isSignalled;
  $seen++;
}
print $seen;`;

/** Resolves when the group is dead, or has not made so many changes in time. The caller kills what is left. */
export function killAfterChanges(
  group: number,
  { dataDir, log }: Pick<RealServer, 'dataDir' | 'log'>,
  changes: number,
): Promise<void> {
  const folders = foldersWithFiles(dataDir);
  if (folders.length === 0) return Promise.resolve();
  const plain =
    'umpire: a kill inside a write needs Linux, Perl and the right to signal the node, so this is a plain kill';
  if (process.platform !== 'linux') return Promise.resolve(log.add(plain));
  const words = [group, changes, CHANGES_WITHIN_MS, ...folders].map(String);
  return new Promise((ended) => {
    execFile('perl', ['-e', SCRIPT, '--', ...words], (error, seen) => {
      if (error !== null) log.add(plain);
      else if (Number(seen) === changes)
        log.add(`umpire: killed at change ${changes} of its files`);
      ended();
    });
  });
}

/** Empty if the node keeps no files. */
function foldersWithFiles(root: string): readonly string[] {
  const folders = [root];
  let hasFiles = false;
  for (const folder of folders) {
    try {
      for (const entry of readdirSync(folder, { withFileTypes: true })) {
        hasFiles ||= entry.isFile();
        if (entry.isDirectory() && folders.length < FOLDERS_MAX)
          folders.push(join(folder, entry.name));
      }
    } catch {
      // The node has removed it meanwhile, or keeps it private.
    }
  }
  return hasFiles ? folders : [];
}

/** True if the process is in a control group with this name. */
export function isInGroup(pid: number, name: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/cgroup`, 'utf8').includes(name);
  } catch {
    return false;
  }
}
