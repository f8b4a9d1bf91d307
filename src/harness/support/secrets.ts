/**
 * The secrets that this thread has seen, each with a placeholder such as `[secret:PAYMENT_KEY]`. Different secrets have different
 * placeholders, so the checkers can still compare the values of a masked history.
 */
import { isSecretName, secretsIn } from './secret-values.ts';

export interface Secret {
  readonly text: string;
  readonly placeholder: string;
  /** A secret of the `test` is known again when its file is loaded. That of a `run`, such as a cookie, is not. */
  readonly scope: 'test' | 'run';
}

interface Known {
  readonly byText: Map<string, Secret>;
  readonly countByName: Map<string, number>;
}

export const PLACEHOLDER = /\[secret:[^\]\s]+\]/g;
/** The lines of a key in PEM format are logged one by one. */
const LINE_LENGTH_MIN = 16;

/** A test file may import another copy of this module than the command does. */
const KEY = Symbol.for('umpire.secrets');
const holder = globalThis as { [KEY]?: Known };
holder[KEY] ??= { byText: new Map(), countByName: new Map() };
const { byText, countByName } = holder[KEY];

export const knownSecrets = (): Secret[] => [...byText.values()];

/** Notes the secrets among named values, such as environment variables or cookies. */
export function noteSecrets(values: object | undefined, scope: Secret['scope']): void {
  for (const [name, value] of Object.entries(values ?? {})) {
    if (typeof value !== 'string') continue;
    for (const text of secretsIn(name, value).flatMap(spellingsOf)) add(name, text, scope);
  }
}

/** Notes the passwords and tokens at any depth of a request or a response. Only their names tell them from ids. */
export function noteCredentials(value: unknown): void {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
  const isForm = value instanceof URLSearchParams || value instanceof FormData;
  for (const [name, inner] of isForm ? [...value] : Object.entries(value)) {
    if (typeof inner !== 'string') noteCredentials(inner);
    else if (isSecretName(name)) noteSecrets({ [name]: inner }, 'run');
  }
}

/** Without this, a worker would search each run for the cookies of all earlier runs. */
export function forgetSecretsOfRuns(): void {
  for (const { text, scope } of byText.values()) if (scope === 'run') byText.delete(text);
  for (const name of countByName.keys()) if (name.startsWith('run:')) countByName.delete(name);
}

function spellingsOf(text: string): string[] {
  const lines = text.split(/\r?\n/).filter((line) => line.length >= LINE_LENGTH_MIN);
  return [
    text,
    JSON.stringify(text).slice(1, -1),
    encodeURIComponent(text.toWellFormed()),
    Buffer.from(text).toString('base64').replace(/=+$/, ''),
    ...lines.filter((line) => !line.startsWith('-----')),
  ];
}

function add(name: string, text: string, scope: Secret['scope']): void {
  const known = byText.get(text);
  if (known !== undefined && (known.scope === 'test' || scope === 'run')) return;
  const label = `${scope === 'run' ? 'run:' : ''}${name.replace(/[^\w.-]/g, '_')}`;
  const count = (countByName.get(label) ?? 0) + 1;
  countByName.set(label, count);
  const placeholder = `[secret:${label}${count === 1 ? '' : `:${count}`}]`;
  byText.set(text, { text, placeholder, scope });
}
