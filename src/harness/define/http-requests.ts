/** Turns the `requests` and the `login` of a workload into operations of an HTTP client. */

import type { Prng } from '../../base/prng.ts';
import { FINAL_CLIENT_ID, textField } from '../../checker/report.ts';
import { type ClassifyError, speaksHttp } from '../interfaces/client-driver.ts';
import type { CreatedEntity } from '../interfaces/entities.ts';
import type { System } from '../interfaces/system.ts';
import type { OperationContext, RequestSource } from '../interfaces/workload.ts';
import { checkArgument, RULES, type Rule } from '../support/arguments.ts';
import { HarnessError } from '../support/harness-error.ts';
import { noteCredentials, noteSecrets } from '../support/secrets.ts';
import type { Draft } from './drawn-operations.ts';
import {
  CREATES,
  type Creates,
  createdBy,
  kindCreatedBy,
  referencesIn,
  withEntities,
} from './entities.ts';
import {
  type HttpClient,
  HttpError,
  type HttpLogin,
  type HttpRequest,
  isRedirect,
  isSafeMethod,
  methodOf,
  type NodeHttpClient,
} from './http-client.ts';
import type { HttpResponse } from './http-exchange.ts';
import { HttpSession } from './http-session.ts';
import { refuseUnknownMembers, requireMembers } from './required-members.ts';

/** A constant, or a function of the operation's value and key. */
type Computed<Result, Value> = Result | ((value: Value, key: string | undefined) => Result);

/** One entry of `requests`. Without `draw`, each operation's value is a number that is unique within the run. */
export interface RequestDefinition<Value = number>
  extends Pick<HttpRequest, 'method' | 'idempotent' | 'outcome'> {
  /** The request path. It begins with `/`, and may include a query string. */
  readonly path: Computed<string, Value>;
  /** The request body. An object or an array is sent as JSON. */
  readonly body?: Computed<object | string, Value>;
  /** Extra request headers. */
  readonly headers?: Computed<Readonly<Record<string, string>>, Value>;
  /**
   * The kind of entity that a success creates, such as `order`. Other requests then use `{order}` in their path, body or headers. Its id is
   * `id` or `data.id` of the response, or else the operation's value. To read it yourself, write `{ order: (response) => … }`.
   */
  readonly creates?: Creates<Value>;
  /** Extracts the result that the checks receive. Default: the response body. */
  result?(response: HttpResponse): unknown;
}

/** A request of `login`. Its value is the number of the client, starting at 0. */
export interface LoginDefinition extends Omit<RequestDefinition, 'result' | 'creates'> {
  /**
   * Returns the bearer token for later requests, or the headers to send instead. Default: the `token`, `access_token` or `accessToken`
   * property of the response body, or of an object nested in the body.
   */
  token?(response: HttpResponse): string | Readonly<Record<string, string>> | undefined;
  /**
   * Returns true for a response which shows that the session has ended. The request then counts as one that may have happened, and the
   * client logs in again. Default: a redirect to the path of this request, or to a path below it.
   */
  isLoggedOut?(response: HttpResponse): boolean;
}

/** The properties that only a workload with an HTTP client has. */
export interface HttpWorkloadDefinition<Value = number> {
  /** Operations that are one HTTP request each, by name. */
  readonly requests?: Readonly<Record<string, RequestDefinition<Value>>>;
  /**
   * Requests that log a client in. Each client sends them before its first operation, and again when its session has ended. Only the last
   * request has to succeed, so an earlier request can register a user that may already exist.
   */
  readonly login?: LoginDefinition | readonly LoginDefinition[];
}

/** One run of an operation. A request reads its entities here, and leaves the entity that it has created. */
export interface EntityUse extends Pick<OperationContext, 'entities'> {
  created?: CreatedEntity;
}

type Operation = (client: HttpClient, operation: Draft, use: EntityUse) => unknown;

const TOKEN_NAMES = ['token', 'access_token', 'accessToken'];
const SESSION = 'http-session';

const orFunction = ([words, holds]: Rule): Rule => [
  `${words}, or a function that returns one`,
  (value) => typeof value === 'function' || holds(value),
];
const COMMON_RULES = {
  method: ['a word such as POST', (value) => /^[a-z]+$/i.test(`${value}`)],
  path: orFunction(['a string that begins with /', (value) => `${value}`.startsWith('/')]),
  body: orFunction([
    'an object or a string',
    (value) => typeof value === 'object' || typeof value === 'string',
  ]),
  headers: orFunction(['an object', (value) => typeof value === 'object']),
  idempotent: RULES.flag,
  outcome: RULES.condition,
} satisfies Record<string, Rule>;

const REQUEST_RULES = { ...COMMON_RULES, result: RULES.condition, creates: CREATES };
const LOGIN_RULES = { ...COMMON_RULES, token: RULES.condition, isLoggedOut: RULES.condition };

function checkRequest(subject: string, request: object, rules: Record<string, Rule>): void {
  checkArgument(subject, request, [
    "an object such as { method: 'POST', path: '/orders' }",
    (value) => value?.constructor === Object,
  ]);
  const known = Object.fromEntries(Object.keys(rules).map((name) => [name, true as const]));
  refuseUnknownMembers(subject, request, known);
  for (const [name, rule] of Object.entries(rules)) {
    const value: unknown = Reflect.get(request, name);
    if (value !== undefined || name === 'path') checkArgument(`${name} of ${subject}`, value, rule);
  }
}

function requestOf(
  { method, path, body, headers, idempotent, outcome }: Omit<RequestDefinition<never>, 'result'>,
  { value, key }: Omit<Draft, 'f'>,
): HttpRequest {
  const computed = <Result>(member: Computed<Result, never>): Result =>
    member instanceof Function ? member(value as never, key) : member;
  return {
    method: methodOf({ method, body }),
    path: computed(path),
    body: computed(body),
    headers: computed(headers),
    idempotent,
    ...(outcome && { outcome }),
  };
}

function usualToken({ body }: HttpResponse): string | undefined {
  const places: unknown[] = [body, ...(typeof body === 'object' ? Object.values(body ?? {}) : [])];
  return places.flatMap((place) => TOKEN_NAMES.map((name) => textField(place, name))).find(Boolean);
}

/** True for a redirect to the page of this request. Some frameworks show their form below it, as `/session/new` for `/session`. */
function redirectsTo({ path }: HttpRequest, response: HttpResponse): boolean {
  const folderOf = (address: string): string =>
    `${URL.parse(address, 'http://app')?.pathname}/`.replace(/\/+$/, '/');
  const location = response.headers.get('location');
  if (!isRedirect(response) || location === null || folderOf(path) === '/') return false;
  return folderOf(location).startsWith(folderOf(path));
}

function noteLogin({ path, body, headers }: HttpRequest): void {
  noteCredentials({ body, headers });
  const form = typeof body === 'string' ? body : '';
  noteSecrets({ login: `?${path.split('?')[1] ?? ''}&${form}` }, 'run');
}

/** `value` is the number of the client. */
function loginOf(
  steps: readonly LoginDefinition[],
  session: HttpSession,
  value: number,
): HttpLogin {
  return {
    async run(anonymous) {
      for (const step of steps) {
        try {
          const request = requestOf(step, { value });
          noteLogin(request);
          const response = await anonymous.request(request);
          noteCredentials(response.body);
          const token = (step.token ?? usualToken)(response);
          if (typeof token === 'string') session.credentials = { authorization: `Bearer ${token}` };
          else session.credentials = token ?? session.credentials;
          for (const text of Object.values(session.credentials))
            noteSecrets({ token: text }, 'run');
        } catch (error) {
          const cause = error instanceof HttpError ? error : (error as Error).cause;
          if (step === steps.at(-1) || !(cause instanceof HttpError)) throw error;
        }
      }
    },
    isDemanded(response) {
      const own = steps.find((step) => step.isLoggedOut !== undefined);
      if (own !== undefined) return own.isLoggedOut?.(response) === true;
      // An earlier request may register the user at a path such as `/users`, below which the application has other pages.
      const last = steps.at(-1) as LoginDefinition;
      return isRedirect(response) && redirectsTo(requestOf(last, { value }), response);
    },
  };
}

/** What `perform` needs to know about the workload and its system. */
interface Setting {
  readonly timeoutMs: number;
  readonly errorOf: ClassifyError;
}

class HttpWorkload {
  /** The workload's own functions, and one for each request. */
  readonly operations: Readonly<Record<string, Operation>>;
  /** The names of the requests whose methods change nothing. */
  readonly reads: readonly string[];
  readonly #requests: ReadonlyMap<string, RequestDefinition<never>>;
  readonly #kinds: ReadonlySet<string>;
  readonly #logins: readonly LoginDefinition[];

  constructor(
    name: string,
    { requests = {}, login = [] }: HttpWorkloadDefinition<never>,
    functions: Readonly<Record<string, Operation>>,
  ) {
    const operations = { ...functions };
    for (const [f, request] of Object.entries(requests)) {
      checkRequest(`the request ${f} of the workload ${name}`, request, REQUEST_RULES);
      if (f in functions) {
        throw new HarnessError(
          'definition-invalid',
          `the workload ${name} has ${f} in both \`requests\` and \`operations\``,
          'Rename one of them.',
        );
      }
      operations[f] = async (client, draft, use) => {
        const plain = requestOf(request, draft);
        const response = await client.request(
          use.entities ? withEntities(plain, use.entities) : plain,
        );
        if (request.creates !== undefined)
          use.created = createdBy(request.creates, response, draft.value);
        return request.result === undefined ? response.body : request.result(response);
      };
    }
    this.operations = operations;
    this.reads = Object.entries(requests)
      .filter(([, request]) => isSafeMethod(methodOf(request)))
      .map(([f]) => f);
    this.#requests = new Map(Object.entries(requests));
    this.#kinds = new Set(Object.keys(requests).flatMap((f) => this.#createdBy(f) ?? []));
    for (const [f, { path }] of this.#requests) this.#requireCreator(name, f, path);
    this.#logins = [login].flat();
    for (const one of this.#logins)
      checkRequest(`the login of the workload ${name}`, one, LOGIN_RULES);
  }

  isRequest(f: string): boolean {
    return this.#requests.has(f);
  }

  #createdBy(f: string): string | undefined {
    const creates = this.#requests.get(f)?.creates;
    return creates && kindCreatedBy(creates);
  }

  /** A whole segment of a path in braces can only be a reference. */
  #requireCreator(workload: string, f: string, path: unknown): void {
    const segments = typeof path === 'string' ? path.matchAll(/\/\{(\w+)(?::\d)?\}/g) : [];
    const kind = Array.from(segments, ([, one = '']) => one).find((one) => !this.#kinds.has(one));
    if (kind === undefined) return;
    throw new HarnessError(
      'definition-invalid',
      `the request ${f} of the workload ${workload} uses {${kind}}, but no request creates that`,
      `Add creates: '${kind}' to the request that does.`,
    );
  }

  get source(): Omit<RequestSource, 'draw' | 'mayHang'> {
    return {
      referencesOf: (draft) => this.#referencesOf(draft),
      createdBy: (f) => this.#createdBy(f),
      isIdempotent: (f) => this.#requests.get(f)?.idempotent === true,
      hasLogin: this.#logins.length > 0,
    };
  }

  #referencesOf(draft: Draft): readonly string[] {
    const request = this.#requests.get(draft.f);
    if (request === undefined || this.#kinds.size === 0) return [];
    try {
      return referencesIn(requestOf(request, draft), this.#kinds);
    } catch {
      // The operation calls the same functions, and reports their error with its place.
      return [];
    }
  }

  /** Returns the default `draw`: all operations but the final ones are equally likely, and each has its id as its value. */
  drawWithout(finals: readonly Draft[]): ((random: Prng, id: number) => Draft) | undefined {
    const names = Object.keys(this.operations).filter((f) => finals.every((one) => one.f !== f));
    if (names.length === 0) return undefined;
    return (random, id) => ({ f: random.pick(names), value: id });
  }

  /** Runs one operation. Its client has the session that the earlier operations of this client have left. */
  async perform(
    opened: NodeHttpClient,
    context: OperationContext,
    { timeoutMs, errorOf }: Setting,
    operation: (client: HttpClient) => unknown,
  ): Promise<unknown> {
    const { lasting, prng, serverError, copies } = context;
    const session = (lasting.get(SESSION) as HttpSession | undefined) ?? new HttpSession();
    lasting.set(SESSION, session);
    // The clients of the final operations use the account of the first client.
    const value = context.client < FINAL_CLIENT_ID ? context.client : 0;
    const client = opened.within({
      session,
      prng,
      timeoutMs,
      connectMs: timeoutMs / 2,
      login: this.#logins.length === 0 ? undefined : loginOf(this.#logins, session, value),
      onServerError: serverError,
      copies,
    });
    try {
      return await operation(client);
    } catch (error) {
      throw errorOf(error)?.isDefinite === true ? client.refuse(error) : error;
    }
  }
}

interface Given extends HttpWorkloadDefinition<never> {
  readonly name: string;
  readonly draw?: unknown;
  readonly final?: readonly Draft[];
  readonly operations?: HttpWorkload['operations'];
}

/** If the clients of the system speak HTTP, `plain` has the requests as `operations`, and the default `draw`. */
export function withoutRequests(
  system: System,
  given: object,
): { readonly plain: object; readonly http?: HttpWorkload } {
  const definition = given as Given;
  const { requests, login, ...others } = definition;
  const { name, final = [], operations } = others;
  if (!speaksHttp(system)) {
    if ((requests ?? login) === undefined) return { plain: given };
    throw new HarnessError(
      'definition-invalid',
      `the workload ${name} has \`requests\` or \`login\`, but its system has a client of its own`,
      'Leave `open`, `client` and `module` out of the system.',
    );
  }
  if (operations === undefined) requireMembers(`the workload ${name}`, definition, ['requests']);
  const http = new HttpWorkload(name, definition, operations ?? {});
  const draw = others.draw ?? http.drawWithout(final);
  return { plain: { ...others, draw, operations: http.operations }, http };
}
