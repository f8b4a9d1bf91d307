/** Lets Compose read a file as `up` would: with its variables, its `extends`, its override file and its profiles. */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { parse, type ScalarTag } from 'yaml';
import { messageOf } from '../../../../base/thrown.ts';
import { HarnessError } from '../../../support/harness-error.ts';
import { noteSecrets } from '../../../support/secrets.ts';

export interface Mount {
  readonly type: string;
  readonly source?: string | undefined;
  readonly target: string;
  readonly read_only?: boolean;
  readonly bind?: { readonly selinux?: string | undefined };
}

export interface ComposeBuild {
  readonly context?: string;
  readonly dockerfile?: string;
  readonly dockerfile_inline?: string;
  readonly args?: Readonly<Record<string, string | null>>;
  readonly additional_contexts?: Readonly<Record<string, string>>;
  readonly tags?: readonly string[];
  readonly labels?: object;
}

/** The members that Umpire reads. Compose 1 prints some of them in their short forms. */
export interface ComposeService {
  image?: string;
  build?: ComposeBuild;
  command?: string | readonly string[] | null;
  container_name?: string;
  depends_on?: Readonly<Record<string, { readonly condition?: string }>>;
  environment?: Readonly<Record<string, unknown>>;
  labels?: object;
  links?: readonly string[];
  networks?: Readonly<
    Record<string, { readonly aliases?: readonly string[]; readonly ipv4_address?: string } | null>
  >;
  ports?: readonly (string | { readonly target: number; readonly protocol?: string })[];
  expose?: readonly (string | number)[];
  profiles?: readonly string[];
  volumes?: readonly (string | Mount)[];
  volumes_from?: readonly string[];
  deploy?: { readonly replicas?: number };
  [other: string]: unknown;
}

export type Resources = Readonly<Record<string, Readonly<Record<string, unknown>> | null>>;

/** Its texts are plain: a `$` is not doubled. */
export interface ComposeFile {
  /** The name of the user's own project. */
  readonly name?: string;
  readonly services: Readonly<Record<string, ComposeService>>;
  readonly networks?: Resources;
  readonly volumes?: Resources;
}

/** It may have to pull and build images. */
const COMMAND_MS = 600_000;
let command: readonly string[] | undefined;

/** Docker has Compose as a plugin, and Debian and conda-forge have it as a program of its own. */
export function findCompose(): readonly string[] | undefined {
  command ??= [['docker', 'compose'], ['docker-compose']].find(
    ([program = '', ...words]) => spawnSync(program, [...words, 'version']).status === 0,
  );
  return command;
}

/** Resolves with the output, and rejects with the last lines of the complaint. */
export function runCompose(args: readonly string[], signal?: AbortSignal): Promise<string> {
  const [program = '', ...words] = findCompose() ?? [];
  return new Promise((ended, failed) => {
    execFile(
      program,
      [...words, ...args],
      { signal, timeout: COMMAND_MS, maxBuffer: 2 ** 28 },
      (error, stdout, stderr) => {
        if (error === null) ended(stdout);
        else
          failed(
            new Error(
              `Compose failed: ${
                stderr
                  .trim()
                  .split(/[\r\n]+/)
                  .slice(-6)
                  .join('\n') || error.message
              }`,
            ),
          );
      },
    ).stdin?.end();
  });
}

/** Without `-f`, Compose reads the first of each list that exists. */
export const DEFAULT_FILES = [
  'compose.yaml',
  'compose.yml',
  'docker-compose.yml',
  'docker-compose.yaml',
];
const OVERRIDE_FILES = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

function filesOf(path: string, variables: NodeJS.ProcessEnv): string[] {
  const beside = (name: string): string => resolve(dirname(path), name);
  const listed = variables.COMPOSE_FILE?.split(variables.COMPOSE_PATH_SEPARATOR || delimiter);
  if (listed?.map(beside)[0] === path) return listed.map(beside);
  const overrides = [
    path.replace(/(?<=compose)(?=\.ya?ml$)/, '.override'),
    ...(DEFAULT_FILES.includes(basename(path)) ? OVERRIDE_FILES.map(beside) : []),
  ];
  const [first, second] = new Set(overrides.filter((one) => one !== path && existsSync(one)));
  if (second !== undefined) throw new Error(`Both ${first} and ${second} would override it.`);
  return first === undefined ? [path] : [path, first];
}

/**
 * Each generation of Compose quotes by another version of YAML. Both quote a text that looks like one of these values, so all
 * else is a text. So is a number that would lose digits, such as 1.10.
 */
const PLAIN_VALUE: ScalarTag = {
  tag: '!plain',
  default: true,
  test: /^(null|true|false|-?(0|[1-9]\d*)(\.\d+)?)$/,
  resolve: (text) => (String(JSON.parse(text)) === text ? JSON.parse(text) : text),
};

/** Reads the output of `config`, in which each `$` is doubled. */
export const parseConfig = (text: string): Partial<ComposeFile> =>
  parse(text.replaceAll('$$', '$'), {
    schema: 'failsafe',
    customTags: [PLAIN_VALUE],
    maxAliasCount: -1,
  });

/** The text from which Compose reads these values unchanged. YAML does not allow all characters of JSON in a string. */
export const composeText = (file: object): string =>
  JSON.stringify(file, (_, value) =>
    typeof value === 'string' ? value.split('$').join('$$') : value,
  ).replace(
    /[\x7f-\x9f\u2028\u2029\ufeff]/g,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/** `named`: with Compose 1, services that start although their profile is off, as those named to `up` do. */
export async function readComposeFile(
  given: string,
  named: readonly string[] = [],
): Promise<ComposeFile> {
  const unreadable = (next: string, why: string): HarnessError =>
    new HarnessError('compose-unreadable', `The Compose file ${given} cannot be read.`, next, why);
  const path = resolve(given);
  if (!existsSync(path)) throw unreadable('Correct the path.', 'It does not exist.');
  if (findCompose() === undefined)
    throw unreadable(
      'Install Docker Compose.',
      'Neither `docker compose` nor `docker-compose` runs here.',
    );
  try {
    const dotEnv = join(dirname(path), '.env');
    const hasDotEnv = statSync(dotEnv, { throwIfNoEntry: false })?.isFile() === true;
    const variables: NodeJS.ProcessEnv = {
      ...(hasDotEnv && parseEnv(readFileSync(dotEnv, 'utf8').trimStart())),
      ...process.env,
    };
    const name = (variables.COMPOSE_PROJECT_NAME || basename(dirname(path)))
      .toLowerCase()
      .replace(/^[^a-z0-9]+|[^\w-]/g, '');
    const files = filesOf(path, variables).flatMap((file) => ['-f', file]);
    const text = await runCompose([...(name === '' ? ['-p', 'umpire'] : []), ...files, 'config']);
    const { services = {}, ...file } = parseConfig(text);
    for (const { environment } of Object.values(services)) noteSecrets(environment, 'test');
    if (file.name !== undefined) return { ...file, services };
    // Compose 1 prints no name, and also the services whose profiles are off.
    const active = [
      ...(variables.COMPOSE_PROFILES ?? '').split(',').map((profile) => profile.trim()),
      ...named.flatMap((key) => services[key]?.profiles ?? []),
    ];
    const started = Object.entries(services).filter(
      ([, { profiles = [] }]) =>
        profiles.length === 0 || ['*', ...profiles].some((one) => active.includes(one)),
    );
    return { name, ...file, services: Object.fromEntries(started) };
  } catch (error) {
    throw unreadable('Correct it.', messageOf(error));
  }
}

/** Says why a file cannot be tested, and what to do. */
export type Refuse = (why: string, next: string) => HarnessError;

export const refusalOf =
  (path: string): Refuse =>
  (why, next) =>
    new HarnessError(
      'compose-unfit',
      `The Compose project of ${path} cannot be tested as it is.`,
      next,
      why,
    );

export const networksOf = ({ networks }: ComposeService): NonNullable<ComposeService['networks']> =>
  networks ?? { default: null };

export const replicasOf = ({ deploy, scale }: ComposeService): number =>
  Number(deploy?.replicas ?? scale ?? 1);

/** True if another service waits until this one has ended. */
export const isJob = ({ services }: ComposeFile, key: string): boolean =>
  Object.values(services).some(
    ({ depends_on }) => depends_on?.[key]?.condition === 'service_completed_successfully',
  );

/** The first TCP port inside the container that the service publishes or exposes. */
export function firstPortOf({ ports = [], expose = [] }: ComposeService): number | undefined {
  const texts = [...ports, ...expose].map((port) =>
    typeof port === 'object' ? `${port.target}/${port.protocol ?? 'tcp'}` : `${port}`,
  );
  return texts.map((text) => Number(/(\d+)(-\d+)?(\/tcp)?$/.exec(text)?.[1])).find(Boolean);
}

const CONSENT_LABEL = 'umpire.host-access';

/** Returns `what` as a warning if the service has consent to reach beyond its run, and throws otherwise. */
export function requireConsent(
  file: ComposeFile,
  key: string,
  what: string,
  refuse: Refuse,
): string {
  const labels: Record<string, unknown> = { ...file.services[key]?.labels };
  if (labels[CONSENT_LABEL] === 'allow') return what;
  throw refuse(
    `${what} So faults in the test could damage data outside of the run.`,
    `Remove it for the test. Or, if that is safe, add to the service ${key}: labels: { ${CONSENT_LABEL}: allow }`,
  );
}
