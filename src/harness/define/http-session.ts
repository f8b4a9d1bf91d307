/** The state of one user of a web application: the cookies and the login. It outlasts the user's connections. */

import { Cookie, CookieJar } from 'tough-cookie';
import { noteSecrets } from '../support/secrets.ts';

/** A test uses neither the domain nor the HTTPS of production, so all nodes count as this one secure site. */
const SITE = 'https://app.example.com';

export class HttpSession {
  /** The headers that the login has given, such as a bearer token. */
  credentials: Readonly<Record<string, string>> = {};
  readonly #jar = new CookieJar(undefined, { looseMode: true });
  /** Present from the start of a login until it fails, or until the session ends. */
  #login: Promise<void> | undefined;
  /** The time at which the first cookie of the login expires. */
  #expiresMs = Infinity;

  /** Calls `logIn` unless the session is still valid. Concurrent requests share one login. */
  async requireLogin(logIn: () => Promise<void>): Promise<void> {
    if (Date.now() >= this.#expiresMs) this.end();
    this.#login ??= this.#logIn(logIn);
    await this.#login;
  }

  async #logIn(logIn: () => Promise<void>): Promise<void> {
    this.credentials = {};
    try {
      await logIn();
    } catch (error) {
      this.end();
      throw error;
    }
    const expiries = this.#cookies().map((cookie) => cookie.expiryTime() ?? Infinity);
    this.#expiresMs = Math.min(...expiries);
  }

  /** The next request logs in again. */
  end(): void {
    this.#login = undefined;
    this.#expiresMs = Infinity;
  }

  /** The `Cookie` header for a path. It is empty if no cookie applies. */
  cookiesFor(path: string): string {
    return this.#jar.getCookieStringSync(SITE + path);
  }

  keepCookies(path: string, headers: Headers): void {
    for (const line of headers.getSetCookie()) {
      const cookie = Cookie.parse(line, { loose: true });
      if (cookie === undefined) continue;
      noteSecrets({ [cookie.key]: cookie.value }, 'run');
      cookie.domain = null;
      // The library counts `Max-Age` from the last use of a cookie, but a browser counts it from the response.
      if (cookie.maxAge !== null) {
        cookie.expires = cookie.expiryDate() ?? null;
        cookie.maxAge = null;
      }
      this.#jar.setCookieSync(cookie, SITE + path, { ignoreError: true });
    }
  }

  #cookies(): Cookie[] {
    return this.#jar.getCookiesSync(SITE, { allPaths: true });
  }

  /** Explains status 401 after a login that has succeeded. */
  describeLogin(): string {
    const [header] = Object.keys(this.credentials);
    if (header !== undefined)
      return `the header ${header} of the login was not accepted. Its \`token\` can return other headers`;
    if (this.#cookies().length > 0) return 'the cookies of the login were not accepted';
    return 'the login gave no token or cookie. Its `token` can take one from the response';
  }
}
