/** Runs Java programs that use Curator (Debian's packages, 5.4.0). */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { QUICK_JAVA } from '../real-servers/apache.ts';

const jars = [
  ...['curator-x-discovery', 'curator-framework', 'curator-client', 'curator-recipes', 'guava'],
  ...['jackson-core', 'jackson-databind', 'jackson-annotations', 'slf4j-api', 'slf4j-nop'],
  ...['zookeeper', 'zookeeper-jute'],
].map((name) => `/usr/share/java/${name}.jar`);

/** Prints what is missing. */
export function canRunCurator(): boolean {
  const javaModules = spawnSync('java', ['--list-modules'], { encoding: 'utf8' }).stdout ?? '';
  const isComplete = jars.every(existsSync) && javaModules.includes('jdk.compiler');
  if (!isComplete) {
    console.log(
      'skipped: Curator: apt-get install libcurator-discovery-java libcurator-recipes-java default-jdk-headless',
    );
  }
  return isComplete;
}

/** The arguments of `java` for a source file. */
export function curatorArguments(file: string, ...more: readonly string[]): string[] {
  return [...QUICK_JAVA, '-cp', jars.join(':'), file, ...more];
}
