/** Finds the identities with which a server judged a request, from those that its connection had presented. */
import { ANONYMOUS, type Caller, DIGEST_BITS, digestId } from './acl.ts';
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
    const { digestBits, superCredentials } = this.#settings;
    for (const { scheme, auth, digestIds } of call.identities) {
      if (scheme === 'sasl') ids.add(`sasl:${auth}`);
      if (scheme !== 'digest') continue;
      const id = digestIds?.[DIGEST_BITS.indexOf(digestBits)] ?? this.#idOf(auth);
      ids.add(`digest:${id}`);
      isSuper ||= superCredentials !== undefined && id === this.#idOf(superCredentials);
    }
    return { ids: [...ids], isSuper };
  }

  #idOf(credentials: string): string {
    const id = this.#digests.get(credentials) ?? digestId(credentials, this.#settings.digestBits);
    this.#digests.set(credentials, id);
    return id;
  }
}
