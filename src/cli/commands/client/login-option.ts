/** The option `--login` of commands that authenticate by SASL. */
import { readFileSync } from 'node:fs';
import { messageOf } from '../../../base/thrown.ts';
import type { ConnectOptions } from '../../../client/client.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { readLoginSection } from '../../../server/runtime/config/jaas.ts';

export const loginOption = [
  '--login <file>',
  'authenticate with SASL, using the Client section of a JAAS file, as zkCli.sh does',
] as const;

const EXAMPLE =
  'Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="alice" password="…"; };';

export function readLogin(file: string | undefined): ConnectOptions['sasl'] {
  if (file === undefined) return undefined;
  const failed = (why: string): never => {
    throw new UsageError({
      code: 'bad-login-file',
      what: `${file} has no user for SASL.`,
      why: `${why}.`,
      next: `Write: ${EXAMPLE}`,
    });
  };
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    return failed(messageOf(error));
  }
  const section = readLoginSection(text, 'Client');
  if (!section.ok) return failed(section.problem);
  const user = section.options.get('username');
  const password = section.options.get('password');
  if (user === undefined || password === undefined) {
    return failed('The section Client with a username and a password is missing');
  }
  return { user, password };
}
