/** The identity of a client's session. A system without sessions uses 0. */

export type SessionId = bigint & { readonly __brand: 'session' };
