/** Loads a CommonJS library for Umpire's own code, such as the driver with which a service talks to its server. */
import { createRequire } from 'node:module';
import { outside, runningGuest } from './guest.ts';
import { requireModule } from './loader.ts';

/** This instance is the same in all runs, so use it only for pure functions. */
export const sharedLibrary = (file: string): unknown => outside(() => createRequire(file)(file));

/** A simulated process gets an instance of its own, which uses the simulated network and has no state from an earlier run. */
export const ownLibrary = (file: string): unknown =>
  runningGuest() === undefined ? sharedLibrary(file) : requireModule(file);
