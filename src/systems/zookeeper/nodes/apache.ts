/** Apache ZooKeeper's servers on this host: any version from 3.5 on, from its distribution or from Debian's package. */

import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { HarnessError } from '../../../harness/support/harness-error.ts';
import { packageAdvice } from '../../../harness/support/install-advice.ts';
import { homeOfJava } from '../../../harness/world/container/image-base.ts';

/** Of Debian's package. */
const DEBIAN_JARS = '/usr/share/java';
const MAIN_CLASS = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
/** The servers run for a short time, so a fast start matters more than optimized code. */
const OPTIONS = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const PROPERTIES = [
  '-Dorg.slf4j.simpleLogger.showDateTime=true',
  // Writes wait up to so many milliseconds for a flush that they share, as on a slow disk. So a crash may lose them.
  '-Dzookeeper.flushDelay=100',
];

export interface ApacheInstallation {
  readonly javaHome: string;
  /** Holds all jars. */
  readonly folder: string;
  /** Runs a server; the path of its `zoo.cfg` follows. */
  readonly command: readonly string[];
}

/**
 * `jars`: an unpacked `apache-zookeeper-X.Y.Z-bin`, its `lib`, or a folder with Debian's jars, which is the default. Throws
 * a HarnessError if Java or ZooKeeper is missing.
 */
export function findApache(jars = DEBIAN_JARS): ApacheInstallation {
  const folder = resolve(jars);
  const classPath = classPathOf(folder);
  const javaHome = homeOfJava();
  if (javaHome === undefined || classPath === undefined) {
    throw new HarnessError(
      'apache-missing',
      `Apache ZooKeeper is not on this host: ${
        classPath === undefined ? `${folder} has no zookeeper jar` : 'java is not installed'
      }`,
      `Name an unpacked distribution with --jars, or ${apacheInstallAdvice()}`,
    );
  }
  const java = join(javaHome, 'bin/java');
  const command = [java, ...OPTIONS, ...PROPERTIES, '-cp', classPath.join(':'), MAIN_CLASS];
  return { javaHome, folder, command };
}

function classPathOf(folder: string): readonly string[] | undefined {
  // The manifest of Debian's zookeeper.jar names the other jars; only a logger has to be chosen.
  const debian = ['zookeeper.jar', 'slf4j-simple.jar'].map((jar) => join(folder, jar));
  if (debian.every((jar) => existsSync(jar))) return debian;
  const libraries = [join(folder, 'lib'), folder].find(
    (path) =>
      existsSync(path) && readdirSync(path).some((name) => /^zookeeper-\d.*\.jar$/.test(name)),
  );
  const old =
    libraries &&
    readdirSync(libraries)
      .join('\n')
      .match(/^zookeeper-(3\.[0-4]\.\d+).*\.jar$/m);
  if (old) {
    throw new HarnessError(
      'apache-too-old',
      `${folder} has ZooKeeper ${old[1]}, and --jars needs 3.5 or newer.`,
      'Use a newer version, or describe this one in a test file with a client library for it.',
      'Older servers have another zoo.cfg, and lack requests that the workloads send.',
    );
  }
  // `conf` says what the servers log.
  return libraries === undefined ? undefined : [join(folder, 'conf'), join(libraries, '*')];
}

export function apacheInstallAdvice(): string {
  return packageAdvice('Apache ZooKeeper', { apt: 'zookeeper' });
}
