/** The libraries that measure text take longer to load than a small check takes. Only a terminal needs them. */
import type { createLogUpdate } from 'log-update';
import type wrapAnsi from 'wrap-ansi';

/** Until they are loaded, all output is laid out as for a pipe. */
export const terminal: { wrapAnsi: typeof wrapAnsi; createLogUpdate?: typeof createLogUpdate } = {
  wrapAnsi: (text) => text,
};

export async function loadTerminalLibraries(): Promise<void> {
  terminal.wrapAnsi = (await import('wrap-ansi')).default;
  terminal.createLogUpdate = (await import('log-update')).createLogUpdate;
}
