/** The parts of which a search builds a simulated case for code with promises, sockets, files and timers. They need Node.js. */

export { ChoiceError } from '../interfaces/search.ts';
export { FileData } from '../world/disk/file-data.ts';
export type { Directory } from '../world/disk/inode.ts';
export { CaseSite, oddResults, whyNoCaseSite } from '../world/programs/case-site.ts';
export type { Computer } from '../world/programs/computer.ts';
export { HOME } from '../world/programs/file-paths.ts';
export {
  type ChooseResult,
  isError,
  ODD_RESULTS,
  type OddCall,
  type OddResult,
} from '../world/programs/odd-results.ts';
export { sleep } from '../world/programs/timers.ts';
export type { Accept, Machine, Socket, SocketOwner } from '../world/simulation/network.ts';
export { ServerHost, type ServerHostOptions } from '../world/simulation/server-host.ts';
