/** This project's server core, in the form that the simulator needs. */
import type { ServerConfig } from '../../../server/core/context/config.ts';
import { Server } from '../../../server/core/server.ts';

/** Makes the core of Umpire's server for a simulation. */
export const makeUmpireServer = (config: ServerConfig): Server => new Server(config);
