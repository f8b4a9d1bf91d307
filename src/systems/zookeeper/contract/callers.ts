/** Finds the identities with which a server judged a request, from those that its connection had presented. */
import { ANONYMOUS, type Caller, digestId } from './acl.ts';
import type { Call } from './journal/sessions.ts';

/** The settings of the servers that change their answers. */
export interface ServerSettings {
  /** `skipACL` */
  readonly skipsAcl?: boolean;
  /** `enforceQuota`. If it is not given, a server may refuse a write beyond a hard limit, and need not. */
  readonly enforcesQuotas?: boolean;
  /** 256 or 512 if digests use SHA-2. */
  readonly digestBits?: number | undefined;
  /** `super:password` */
  readonly superCredentials?: string | undefined;
}

export class Callers {
  readonly #settings: ServerSettings;
  readonly #anonymous: Caller;
  /** By credentials. */
  readonly #digests = new Map<string, string>();

  constructor(settings: ServerSettings) {
    this.#settings = settings;
    this.#anonymous = { ...ANONYMOUS, isSuper: settings.skipsAcl === true };
  }

  of(call: Call): Caller {
    if (call.connection.identities.length === 0) return this.#anonymous;
    const ids = new Set<string>();
    let { isSuper } = this.#anonymous;
    for (const { scheme, auth } of call.identities) {
      if (scheme === 'sasl') ids.add(`sasl:${auth}`);
      if (scheme !== 'digest') continue;
      const id = this.#digests.get(auth) ?? `digest:${digestId(auth, this.#settings.digestBits)}`;
      this.#digests.set(auth, id);
      ids.add(id);
      isSuper ||= auth === this.#settings.superCredentials;
    }
    return { ids: [...ids], isSuper };
  }
}
