/** `umpire`: the names of `umpire/client` and `umpire/server`. */

export * from './client.ts';
export * from './server.ts';
