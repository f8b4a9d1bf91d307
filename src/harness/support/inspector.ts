/** Whether a debugger may stop this thread. No limit of real time applies then. */
import type * as Inspector from 'node:inspector';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const KEY = 'umpire.isInspected';

/** Undefined in a Node.js that was built without an inspector. */
export const inspector = (): typeof Inspector | undefined =>
  process.features.inspector ? process.getBuiltinModule('node:inspector') : undefined;

export const isInspected = (): boolean =>
  getEnvironmentData(KEY) === true || inspector()?.url() !== undefined;

/** Call it before a worker starts. A debugger of this thread also reaches that worker, which cannot see that by itself. */
export const passOnInspection = (): void => setEnvironmentData(KEY, isInspected());

/** For a debugger that is not Node's own. */
export const setInspected = (isOn: boolean): void => setEnvironmentData(KEY, isOn);
