/** `umpire/assert`: assertions for the tested program. */

export { always, reachable, sometimes, unreachable } from '../assertions/assertions.ts';
