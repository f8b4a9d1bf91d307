/** The environment variables that the programs under test inherit. A shell may hold secrets and the addresses of real databases. */
import process from 'node:process';
import { TRANSLATIONS } from '../../build/typescript-sources.ts';

/** `runTestFile` lists the names of its option `environment` in this variable, with commas. */
export const NAMED_VARIABLES = 'UMPIRE_NAMED_VARIABLES';

const HARMLESS = [
  'PATH HOME USER LOGNAME LANG LANGUAGE LC_[A-Z]+ TZ TMPDIR',
  // These tell programs where their libraries are.
  'LD_LIBRARY_PATH NODE_PATH NODE_COMPILE_CACHE PYTHONPATH VIRTUAL_ENV JAVA_HOME GEM_HOME GEM_PATH',
  // Node.js itself adds the other variables that Windows needs.
  'Path PATHEXT ComSpec',
  `UMPIRE_LOG_LEVEL ${TRANSLATIONS}`,
];
const HARMLESS_NAME = new RegExp(`^(${HARMLESS.join(' ').replaceAll(' ', '|')})$`);

/** The option `environment` of `runTestFile`. */
export function namedVariables(): NodeJS.ProcessEnv {
  const named = process.env[NAMED_VARIABLES]?.split(',') ?? [];
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => named.includes(name)));
}

/** For nodes, services and clients that are programs. Each also gets its own `environment`. */
export function inheritedVariables(): NodeJS.ProcessEnv {
  const named = namedVariables();
  return Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => HARMLESS_NAME.test(name) || Object.hasOwn(named, name),
    ),
  );
}
