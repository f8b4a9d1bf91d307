/**
 * The names and passwords in a JAAS login configuration, as Apache ZooKeeper's servers read it:
 *
 *   Server {
 *     org.apache.zookeeper.server.auth.DigestLoginModule required
 *     user_alice="her password";
 *   };
 */

/** Names the file. Apache ZooKeeper takes it as a flag of its Java machine. */
export const LOGIN_CONFIG = 'java.security.auth.login.config';
const DIGEST_MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule';

export type JaasOptions =
  | { readonly ok: true; readonly options: ReadonlyMap<string, string> }
  | { readonly ok: false; readonly problem: string };

/** The users in the options of a section for servers. */
export function usersIn(options: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return new Map(
    [...options].flatMap(([name, value]) => {
      const user = /^user_(.+)$/.exec(name)?.[1];
      return user === undefined ? [] : [[user, value] as const];
    }),
  );
}

/** Returns the options of a section, or none if the section does not exist. */
export function readLoginSection(text: string, title: string): JaasOptions {
  const tokens = tokenize(text);
  if (tokens.includes('"')) return { ok: false, problem: 'a text in quotes has no end' };
  let section: readonly string[] | undefined;
  for (let start = 0; start < tokens.length;) {
    const name = tokens[start] as string;
    if (/^[{};=]$/.test(name) || tokens[start + 1] !== '{') {
      return { ok: false, problem: 'it holds more than sections, such as Server { … };' };
    }
    const end = tokens.indexOf('}', start);
    if (end === -1) return { ok: false, problem: `the section ${name} has no end` };
    if (unquote(name) === title) section ??= tokens.slice(start + 2, end);
    start = tokens[end + 1] === ';' ? end + 2 : end + 1;
  }
  if (section === undefined) return { ok: true, options: new Map() };
  const [module = '', , ...rest] = section;
  if (module !== DIGEST_MODULE) {
    return { ok: false, problem: `the login module ${module} is not supported` };
  }
  const options = new Map<string, string>();
  rest.forEach((token, index) => {
    if (rest[index + 1] === '=') options.set(token, unquote(rest[index + 2] ?? ''));
  });
  return { ok: true, options };
}

/** Words, quoted texts with their quotes, and single signs; comments are left out. */
function tokenize(text: string): string[] {
  const pattern = /\/\*[\s\S]*?\*\/|\/\/.*|"(?:\\.|[^"\\])*"|[{};="]|[^\s{};="]+/g;
  return (text.match(pattern) ?? []).filter((token) => !/^\/[/*]/.test(token));
}

function unquote(token: string): string {
  return token.startsWith('"') ? token.slice(1, -1).replace(/\\(.)/g, '$1') : token;
}
