/**
 * The client of a system without `open`. It sends HTTP requests to one node, repeats them as real clients do, and decides from a
 * response whether the request happened.
 */

import { shortened } from '../../base/plain-text.ts';
import { type Prng, prngStream } from '../../base/prng.ts';
import { messageOf } from '../../base/thrown.ts';
import { jsonText } from '../../checker/history/values.ts';
import { field, textField } from '../../checker/report.ts';
import type { KnownError } from '../interfaces/client-driver.ts';
import type { OperationContext, ServerError } from '../interfaces/workload.ts';
import { noteSecrets } from '../support/secrets.ts';
import { NotConnectedError, RECONNECT_MS } from '../world/real/library-client.ts';
import { exchange, type HttpResponse } from './http-exchange.ts';
import { HttpSession } from './http-session.ts';
import { PartlyDoneError } from './partly-done.ts';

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

/** How the clients of a workload log in. */
export interface HttpLogin {
  run(anonymous: HttpClient): Promise<void>;
  /** True if the response asks the user to log in, whatever the request's `outcome` says. */
  isDemanded(response: HttpResponse): boolean;
}

/** What a client needs to know about the operation that uses it. */
export interface HttpScope {
  readonly session: HttpSession;
  readonly prng: Prng;
  /** The time limit of the operation. */
  readonly timeoutMs: number;
  /** A request waits so long for a node that refuses connections. Default: 0. */
  readonly connectMs?: number;
  readonly login?: HttpLogin | undefined;
  readonly onServerError?: ((error: ServerError) => void) | undefined;
  /** See `OperationContext`. */
  readonly copies?: OperationContext['copies'];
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
const CREDENTIAL_HEADER = /authorization|token|secret|api-?key/i;
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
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

type Outcome = ReturnType<NonNullable<HttpRequest['outcome']>>;

export const isRedirect = ({ status }: HttpResponse): boolean => status >= 300 && status < 400;

function statedOutcome(request: HttpRequest, response: HttpResponse): Outcome {
  const stated = request.outcome?.(response);
  if (![undefined, 'ok', 'fail', 'info'].includes(stated))
    throw new TypeError(`outcome() must return 'ok', 'fail', 'info' or undefined, not ${stated}`);
  return stated;
}

/** Returns undefined for a success. */
function failureOf(response: HttpResponse, stated: Outcome): KnownError | undefined {
  const { status, body } = response;
  const isSuccess = status < 300 && !hasErrors(body);
  if (stated === undefined ? isSuccess : stated === 'ok') return undefined;

  // A redirect may lead to the result or to a login page, and a conflict may be with the request's own earlier attempt.
  const isAnswered = status >= 300 && status < 500 && !GAVE_UP.includes(status);
  const isRefused = isAnswered && status >= 400 && status !== CONFLICT;
  const isDefinite = stated === undefined ? isRefused : stated === 'fail';
  const text = isRedirect(response) ? describeRedirect(response, stated) : textOf(body ?? '');
  return {
    code: `HTTP ${status}`,
    isDefinite,
    isAnswered: isAnswered || isDefinite,
    ...(text && { reason: shortened(text, REASON_MAX) }),
  };
}

function describeRedirect({ headers }: HttpResponse, stated: Outcome): string {
  const advice = stated === undefined ? '. If that is a success, say so in `outcome`' : '';
  return `a redirect to ${headers.get('location')?.split('?')[0]}${advice}`;
}

/** The error pages of frameworks are HTML, of which only the words matter. */
function textOf(body: unknown): string {
  const text = typeof body === 'string' ? body.replace(/<[^<>]*>/g, ' ') : jsonText(body);
  return text.replace(/\s+/g, ' ').trim();
}

const isRefusal = (error: unknown): boolean => error instanceof HttpError && error.known.isDefinite;

const hadNoEffect = (error: unknown): boolean =>
  error instanceof NotConnectedError || isRefusal(error);

const isMistake = (error: unknown): boolean =>
  error instanceof ReferenceError || error instanceof TypeError;

const pause = (ms: number): Promise<void> => new Promise((wake) => setTimeout(wake, ms));

/** It has the form of a UUID, because applications store keys in columns of that type. */
function idempotencyKey(prng: Prng): string {
  return 'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => prng.int(0, 15).toString(16));
}

export class NodeHttpClient implements HttpClient {
  readonly url: string;
  /** The ids of all nodes that take clients, by their addresses. */
  readonly #nodes: ReadonlyMap<string, number>;
  readonly #scope: HttpScope;
  /** After such a request, a refusal of another one no longer shows that the operation did not happen. */
  #mayHaveWritten: boolean;
  #requestsInFlight = 0;
  /** The operation was recorded as one that did not happen, so it must not send any further request. */
  #isRefused = false;

  constructor(url: string, nodes: ReadonlyMap<string, number>, scope?: HttpScope) {
    this.url = url;
    this.#nodes = nodes;
    this.#scope = scope ?? {
      session: new HttpSession(),
      prng: prngStream('0', `setup/${url}`),
      timeoutMs: SETUP_TIMEOUT_MS,
    };
    this.#mayHaveWritten = scope?.copies === 'elsewhere';
  }

  /** Returns the client for one operation. */
  within(scope: HttpScope): NodeHttpClient {
    return new NodeHttpClient(this.url, this.#nodes, scope);
  }

  /** Call it when the operation has thrown a refusal. Returns the error that the history records for the operation. */
  refuse(refusal: unknown): unknown {
    if (this.#requestsInFlight > 0)
      return new PartlyDoneError('another request was still running', { cause: refusal });
    this.#isRefused = true;
    return refusal;
  }

  async request(request: HttpRequest): Promise<HttpResponse> {
    if (typeof request?.path !== 'string' || !request.path.startsWith('/'))
      throw new TypeError(`the path of a request must begin with /, but is ${request?.path}`);
    if (this.#isRefused) throw new Error('the operation has already been refused');
    this.#requestsInFlight++;
    try {
      await this.#logIn();
      return await (request.idempotent === true
        ? this.#sendRepeatedly(request)
        : this.#send(this.url, request));
    } catch (error) {
      if (!this.#mayHaveWritten || !hadNoEffect(error)) throw error;
      throw new PartlyDoneError('another request may have taken effect', { cause: error });
    } finally {
      this.#requestsInFlight--;
    }
  }

  async #logIn(): Promise<void> {
    const { login, ...scope } = this.#scope;
    if (login === undefined) return;
    try {
      await scope.session.requireLogin(() => login.run(this.within(scope)));
    } catch (error) {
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
    const copies =
      this.#scope.copies === undefined && prng.chance(TWICE_PER_MILLE)
        ? [this.#send(prng.pick([...this.#nodes.keys()]), request, patienceMs)]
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
      await pause(this.#scope.prng.int(...RETRY_MS));
    }
    return await this.#send(this.url, request);
  }

  async #send(url: string, request: HttpRequest, patienceMs?: number): Promise<HttpResponse> {
    let mayHaveHappened = true;
    try {
      const response = await this.#exchange(url, request, patienceMs);
      this.#requireSuccess(url, request, response);
      return response;
    } catch (error) {
      mayHaveHappened = !hadNoEffect(error);
      throw error;
    } finally {
      this.#mayHaveWritten ||= mayHaveHappened && !isSafeMethod(methodOf(request));
    }
  }

  /** A request waits for a node that is restarting, unless it has a patience of its own because another attempt follows. */
  async #exchange(url: string, request: HttpRequest, patienceMs?: number): Promise<HttpResponse> {
    const { session, connectMs = 0 } = this.#scope;
    const { path, body } = request;
    for (const [name, value] of Object.entries(request.headers ?? {}))
      if (CREDENTIAL_HEADER.test(name)) noteSecrets({ token: value }, 'run');
    const signal = patienceMs === undefined ? undefined : AbortSignal.timeout(patienceMs);
    for (let waitedMs = RECONNECT_MS; ; waitedMs += RECONNECT_MS) {
      const cookie = session.cookiesFor(path);
      const headers = { ...(cookie && { cookie }), ...session.credentials, ...request.headers };
      try {
        const method = methodOf(request);
        const response = await exchange(url + path, { method, body, headers, signal });
        session.keepCookies(path, response.headers);
        return response;
      } catch (cause) {
        if (textField(cause, 'code') !== 'ECONNREFUSED') throw cause;
        if (signal !== undefined || waitedMs > connectMs)
          throw new NotConnectedError(messageOf(cause), { cause });
      }
      await pause(RECONNECT_MS);
    }
  }

  /** Throws an HttpError unless the response shows that the request happened. */
  #requireSuccess(url: string, request: HttpRequest, response: HttpResponse): void {
    const { session, login, onServerError } = this.#scope;
    const { status } = response;
    const isLoginDemanded = login?.isDemanded(response) === true;
    // A logout redirects to the login page too, so such a request may still have happened.
    const stated = isLoginDemanded ? 'info' : statedOutcome(request, response);
    const failure = failureOf(response, stated);
    if (failure === undefined) return;

    const isDenied = status === UNAUTHORIZED || status === FORBIDDEN;
    if (login !== undefined && (isLoginDemanded || isDenied || isRedirect(response))) session.end();
    if (status >= 500 && stated === undefined) {
      onServerError?.({
        node: this.#nodes.get(url) as number,
        request: `${methodOf(request)} ${request.path}`,
        status,
        ...(failure.reason !== undefined && { body: failure.reason }),
      });
    }
    if (status !== UNAUTHORIZED || login === undefined) throw new HttpError(failure);
    const reason = [failure.reason ?? [], session.describeLogin()].flat().join('; ');
    throw new HttpError({ ...failure, reason });
  }
}
