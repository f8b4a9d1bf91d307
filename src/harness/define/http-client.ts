/**
 * The client of a system without `open`. It sends HTTP requests to one node, keeps its cookies and its token, and decides from a
 * response whether the request happened.
 */

import { shortened } from '../../base/plain-text.ts';
import { type Prng, prngStream } from '../../base/prng.ts';
import { messageOf } from '../../base/thrown.ts';
import { parseJson } from '../../checker/history/json.ts';
import { jsonText } from '../../checker/history/values.ts';
import { field, textField } from '../../checker/report.ts';
import type { KnownError } from '../interfaces/client-driver.ts';
import { NotConnectedError } from '../world/real/library-client.ts';
import { PartlyDoneError } from './partly-done.ts';

/** A response of the application. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: Headers;
  /** The parsed value if the response is JSON, and otherwise its text. It is undefined if the response has no content. */
  readonly body: unknown;
}

/** The argument of `request`. */
export interface HttpRequest {
  /** Default: `POST` if there is a body, and otherwise `GET`. */
  readonly method?: string | undefined;
  /** It begins with `/`, and may have a query. */
  readonly path: string;
  /** An object or an array is sent as JSON. Text, bytes, `URLSearchParams` and `FormData` are sent as `fetch` sends them. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /**
   * The application promises that repeating this request is harmless. The request then has an `Idempotency-Key` header, is retried
   * after an error or a timeout, and is sometimes sent twice at the same time.
   */
  readonly idempotent?: boolean | undefined;
  /** Says whether the request happened (`ok`), did not happen (`fail`), or may have happened (`info`). Undefined leaves it to Umpire. */
  outcome?(response: HttpResponse): 'ok' | 'fail' | 'info' | undefined;
}

/** The client that `setup` and `operations` get in a system without `open`. */
export interface HttpClient {
  /** The address of the client's node, such as `http://127.0.0.1:3000`. */
  readonly url: string;
  /** Resolves if the request happened. Otherwise it rejects with an error that tells Umpire whether the request may have happened. */
  request(request: HttpRequest): Promise<HttpResponse>;
}

/** The state of one user of the application. It outlasts the user's connections. */
export class HttpSession {
  readonly cookies = new Map<string, string>();
  /** The headers that the login has given, such as a bearer token. */
  credentials: Readonly<Record<string, string>> = {};
  /** Present from the start of a login until it fails, or until the application no longer accepts it. */
  login: Promise<void> | undefined;
}

/** What a client needs to know about the operation that uses it. */
export interface HttpScope {
  readonly session: HttpSession;
  readonly prng: Prng;
  /** The time limit of the operation. */
  readonly timeoutMs: number;
  logIn?(client: HttpClient): Promise<void>;
}

/** A response that does not show a success. */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly known: KnownError;

  constructor(known: KnownError) {
    super(known.reason === undefined ? known.code : `${known.code}: ${known.reason}`);
    this.known = known;
  }
}

const ATTEMPTS = 3;
const RETRY_MS = [5, 200] as const;
const TWICE_PER_MILLE = 250;
const REASON_MAX = 160;
const SETUP_TIMEOUT_MS = 30_000;
const UNAUTHORIZED = 401;
const CONFLICT = 409;
/** A server or a proxy has stopped waiting, and the request may still be running. */
const GAVE_UP = [408, 499];

export function methodOf({ method, body }: Pick<HttpRequest, 'method' | 'body'>): string {
  return method?.toUpperCase() ?? (body === undefined ? 'GET' : 'POST');
}

export const isSafeMethod = (method: string): boolean => method === 'GET' || method === 'HEAD';

/** GraphQL reports its errors with status 200. */
function hasErrors(body: unknown): boolean {
  const errors = field(body, 'errors');
  return Array.isArray(errors) && errors.length > 0;
}

/** Returns undefined for a success. */
function failureOf(request: HttpRequest, response: HttpResponse): KnownError | undefined {
  const { status, body } = response;
  const stated = request.outcome?.(response);
  if (![undefined, 'ok', 'fail', 'info'].includes(stated))
    throw new TypeError(`outcome() must return 'ok', 'fail', 'info' or undefined, not ${stated}`);
  const isSuccess = status < 300 && !hasErrors(body);
  if (stated === undefined ? isSuccess : stated === 'ok') return undefined;

  // A redirect may lead to the result or to a login page, and a conflict may be with the request's own earlier attempt.
  const isAnswered = status >= 300 && status < 500 && !GAVE_UP.includes(status);
  const isRefused = isAnswered && status >= 400 && status !== CONFLICT;
  const isDefinite = stated === undefined ? isRefused : stated === 'fail';
  const text = body === undefined ? '' : textOf(body);
  return {
    code: `HTTP ${status}`,
    isDefinite,
    isAnswered: isAnswered || isDefinite,
    ...(text && { reason: shortened(text, REASON_MAX) }),
  };
}

/** The error pages of frameworks are HTML, of which only the words matter. */
function textOf(body: unknown): string {
  const text = typeof body === 'string' ? body.replace(/<[^<>]*>/g, ' ') : jsonText(body);
  return text.replace(/\s+/g, ' ').trim();
}

const isRefusal = (error: unknown): boolean => error instanceof HttpError && error.known.isDefinite;

const hadNoEffect = (error: unknown): boolean =>
  error instanceof NotConnectedError || isRefusal(error);

/** `fetch` reports a failure of the network as a TypeError with a cause. Any other TypeError is a mistake in the test. */
const isMistake = (error: unknown): boolean =>
  error instanceof ReferenceError || (error instanceof TypeError && error.cause === undefined);

/** It has the form of a UUID, because applications store keys in columns of that type. */
function idempotencyKey(prng: Prng): string {
  return 'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => prng.int(0, 15).toString(16));
}

function initOf(request: HttpRequest, { cookies, credentials }: HttpSession): RequestInit {
  const { body } = request;
  const isJson = Array.isArray(body) || (body as object | undefined)?.constructor === Object;
  const headers = new Headers();
  if (isJson) headers.set('content-type', 'application/json');
  if (cookies.size > 0) headers.set('cookie', [...cookies.values()].join('; '));
  for (const [name, value] of Object.entries({ ...credentials, ...request.headers }))
    headers.set(name, value);
  return {
    method: methodOf(request),
    headers,
    body: (isJson ? JSON.stringify(body) : (body ?? null)) as Exclude<
      RequestInit['body'],
      undefined
    >,
    // A redirect may lead to another host.
    redirect: 'manual',
  };
}

/** A server removes a cookie by sending it with a lifetime that is over. */
function isExpired(line: string): boolean {
  const maxAge = /;\s*max-age=(-?\d+)/i.exec(line)?.[1];
  if (maxAge !== undefined) return Number(maxAge) <= 0;
  return Date.parse(/;\s*expires=([^;]*)/i.exec(line)?.[1] ?? '') <= Date.now();
}

/** The other attributes of a cookie are ignored, because a test uses neither the domain nor the HTTPS of production. */
function keepCookies({ cookies }: HttpSession, headers: Headers): void {
  for (const line of headers.getSetCookie()) {
    const [pair = ''] = line.split(';');
    const name = pair.slice(0, pair.indexOf('='));
    if (pair === `${name}=` || isExpired(line)) cookies.delete(name);
    else cookies.set(name, pair);
  }
}

/** Explains status 401 after a login that has succeeded. */
function describeLogin({ cookies, credentials }: HttpSession): string {
  const [header] = Object.keys(credentials);
  if (header !== undefined)
    return `the header ${header} of the login was not accepted. Its \`token\` can return other headers`;
  if (cookies.size > 0) return 'the cookies of the login were not accepted';
  return 'the login gave no token or cookie. Its `token` can take one from the response';
}

async function responseOf(fetched: Response): Promise<HttpResponse> {
  const { status, headers } = fetched;
  const text = await fetched.text();
  if (text === '') return { status, headers, body: undefined };
  const isJson = /[/+]json\s*(;|$)/i.test(headers.get('content-type') ?? '');
  return { status, headers, body: isJson ? parseJson(text) : text };
}

export class NodeHttpClient implements HttpClient {
  readonly url: string;
  /** The addresses of all nodes that take clients. */
  readonly #urls: readonly string[];
  readonly #scope: HttpScope;
  /** After such a request, a refusal of another one no longer shows that the operation did not happen. */
  #mayHaveWritten = false;

  constructor(url: string, urls: readonly string[], scope?: HttpScope) {
    this.url = url;
    this.#urls = urls;
    this.#scope = scope ?? {
      session: new HttpSession(),
      prng: prngStream('0', `setup/${url}`),
      timeoutMs: SETUP_TIMEOUT_MS,
    };
  }

  /** Returns the client for one operation. */
  within(scope: HttpScope): NodeHttpClient {
    return new NodeHttpClient(this.url, this.#urls, scope);
  }

  async request(request: HttpRequest): Promise<HttpResponse> {
    if (typeof request?.path !== 'string' || !request.path.startsWith('/'))
      throw new TypeError(`the path of a request must begin with /, but is ${request?.path}`);
    try {
      await this.#logIn();
      return await (request.idempotent === true
        ? this.#sendRepeatedly(request)
        : this.#send(this.url, request));
    } catch (error) {
      if (!this.#mayHaveWritten || !hadNoEffect(error)) throw error;
      throw new PartlyDoneError('another request may have taken effect', { cause: error });
    }
  }

  async #logIn(): Promise<void> {
    const { logIn, ...scope } = this.#scope;
    if (logIn === undefined) return;
    const { session } = scope;
    session.login ??= logIn(this.within(scope));
    try {
      await session.login;
    } catch (error) {
      session.login = undefined;
      if (isMistake(error)) throw error;
      const cause = new Error(`the login failed: ${messageOf(error)}`);
      throw new NotConnectedError(cause.message, { cause });
    }
  }

  /** A copy may go to any node, as behind a load balancer. Only the client's own node decides the result, so that a stuck node is noticed. */
  async #sendRepeatedly(given: HttpRequest): Promise<HttpResponse> {
    const { prng, timeoutMs } = this.#scope;
    const headers = { 'idempotency-key': idempotencyKey(prng), ...given.headers };
    const request = { ...given, headers };
    const patienceMs = Math.ceil(timeoutMs / ATTEMPTS);
    const copies = prng.chance(TWICE_PER_MILLE)
      ? [this.#send(prng.pick(this.#urls), request, patienceMs)]
      : [];
    const own = this.#retry(request, patienceMs);
    await Promise.allSettled([own, ...copies]);
    return await own;
  }

  async #retry(request: HttpRequest, patienceMs: number): Promise<HttpResponse> {
    for (let attempt = 1; attempt < ATTEMPTS; attempt++) {
      try {
        return await this.#send(this.url, request, patienceMs);
      } catch (error) {
        if (isRefusal(error) || isMistake(error)) throw error;
      }
      await new Promise((wake) => setTimeout(wake, this.#scope.prng.int(...RETRY_MS)));
    }
    return await this.#send(this.url, request);
  }

  async #send(url: string, request: HttpRequest, patienceMs?: number): Promise<HttpResponse> {
    let mayHaveHappened = true;
    try {
      return await this.#exchange(url, request, patienceMs);
    } catch (error) {
      mayHaveHappened = !hadNoEffect(error);
      throw error;
    } finally {
      this.#mayHaveWritten ||= mayHaveHappened && !isSafeMethod(methodOf(request));
    }
  }

  async #exchange(url: string, request: HttpRequest, patienceMs?: number): Promise<HttpResponse> {
    const { session } = this.#scope;
    const signal = patienceMs === undefined ? null : AbortSignal.timeout(patienceMs);
    const init = { ...initOf(request, session), signal };
    const fetched = await fetch(url + request.path, init).catch((error: Error) => {
      const { cause } = error;
      if (textField(cause, 'code') !== 'ECONNREFUSED') throw error;
      throw new NotConnectedError(messageOf(cause), { cause });
    });
    keepCookies(session, fetched.headers);
    if (fetched.status === UNAUTHORIZED) session.login = undefined;
    const response = await responseOf(fetched);
    const failure = failureOf(request, response);
    if (failure === undefined) return response;
    if (fetched.status !== UNAUTHORIZED || this.#scope.logIn === undefined)
      throw new HttpError(failure);
    const reason = [failure.reason ?? [], describeLogin(session)].flat().join('; ');
    throw new HttpError({ ...failure, reason });
  }
}
