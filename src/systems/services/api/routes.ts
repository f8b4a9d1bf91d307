/** The routes of an `api`: which function responds to a request, and what that function gets. */
import { unescape as decodePath } from 'node:querystring';
import { URLPattern } from 'node:url';
import type { RecordedCall } from '../../../harness/interfaces/invariant.ts';
import type { CallMeaning } from '../../../harness/interfaces/service-calls.ts';

/** The argument of a route. */
export interface ApiCall<State> extends Omit<RecordedCall, 'response'> {
  /** What the API remembers. Each run starts with a new one. */
  readonly state: State;
  /** Return its result for another status than 200, or to set headers. A call with a status of 400 or more counts as not carried out. */
  respond(status: number, body?: unknown, headers?: Readonly<Record<string, string>>): ApiResponse;
  /** Sends an event to the `webhook` of the application, or to another path. Umpire repeats it until the application responds with 2xx. */
  sendWebhook(body: unknown, path?: string): void;
}

/** Responds to one call. A result that is a string is sent as text, and any other as JSON. */
export type Route<State> = (call: ApiCall<State>) => unknown;

/** The result of `respond`. */
export class ApiResponse {
  readonly status: number;
  readonly body: unknown;
  readonly headers: Readonly<Record<string, string>>;

  constructor(status: number, body?: unknown, headers: Readonly<Record<string, string>> = {}) {
    this.status = status;
    this.body = body;
    this.headers = headers;
  }
}

export interface Match {
  /** Its key in the routes, such as `GET /charges/:id`. */
  readonly route: string;
  readonly params: Readonly<Record<string, string>>;
}

export const ROUTE_KEY = /^([A-Z]+) (\/\S*)$/;

export const isReadingMethod = (method: string): boolean => /^(GET|HEAD|OPTIONS)$/.test(method);

/** A segment with a digit is usually an id, unless it is a version. */
function patternFor(path: string): string {
  let count = 0;
  const withParameter = (segment: string): string =>
    /\d/.test(segment) && !/^v\d+$/.test(segment)
      ? `:id${++count > 1 ? count : ''}`
      : segment.replace(/[:*+?(){}]/g, '\\\\$&');
  return path.split('/').map(withParameter).join('/');
}

export const describeMissingRoute = (method: string, path: string): string =>
  `it has no route for ${method} ${path}. Add one to its routes, such as: '${method} ${patternFor(path)}': ({ body }) => ({ ok: true })`;

export class Router {
  readonly #patterns: readonly { route: string; method: string; pattern: URLPattern }[];

  constructor(routes: readonly string[]) {
    this.#patterns = routes.map((route) => {
      const [, method = '', pathname = ''] = ROUTE_KEY.exec(route) ?? [];
      try {
        return { route, method, pattern: new URLPattern({ pathname }) };
      } catch (cause) {
        const example = "Write a parameter as in /charges/:id, and any other colon as '\\\\:'";
        throw new TypeError(`the route '${route}' of api() is no valid pattern. ${example}`, {
          cause,
        });
      }
    });
  }

  /** The first route that fits wins. */
  match(method: string, pathname: string): Match | undefined {
    for (const { route, method: own, pattern } of this.#patterns) {
      const found = own === method ? pattern.exec({ pathname }) : null;
      if (found === null) continue;
      const groups = Object.entries(found.pathname.groups);
      const params = groups.map(([name, text = '']) => [name, decodePath(text)]);
      return { route, params: Object.fromEntries(params) };
    }
    return undefined;
  }

  /** `text` begins with the method and the target of a request. All calls of one API may share data. */
  meaningOf(text: string): CallMeaning {
    const [method = '', path = ''] = text.split(/[ ?]/, 2);
    const name = this.match(method, path)?.route ?? `${method} ${path}`;
    return { name, effect: isReadingMethod(method) ? 'read' : 'write', data: ['calls'] };
  }
}
