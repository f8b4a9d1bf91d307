/** `umpire/server`: servers inside this process, for tests and development. */

export type { ServerConfig } from '../server/core/context/config.ts';
export type { ReplyMatch } from '../server/link/request-match.ts';
export { loadServerConfig, parseServerConfig } from '../server/runtime/config/zoo-cfg.ts';
export { StartupError } from '../server/runtime/startup-error.ts';
export {
  type CreateEnsembleOptions,
  createEnsemble,
  type EmbeddedEnsemble,
} from '../server/tools/embedded-ensemble.ts';
export {
  type CreateServerOptions,
  createServer,
  type EmbeddedOptions,
  type EmbeddedServer,
  type EmbeddedTls,
} from '../server/tools/embedded-server.ts';
export type { ServerSettings } from '../server/tools/embedded-settings.ts';
export type { Link, LostReply } from '../server/tools/link.ts';
