/** The process of interceptor-main.ts in the namespace of one node. */
import { sourceProgram } from '../../support/source-program.ts';
import type { InterceptorTask } from '../real/interceptor.ts';
import { HelperProcess } from './helper-process.ts';

export const interceptorProgram = (): readonly string[] =>
  sourceProgram('harness/world/namespace/interceptor-main');

export class InterceptorProcess extends HelperProcess<InterceptorTask, number> {
  constructor(launcher: readonly string[], program: readonly string[] | undefined) {
    super('the proxy process of a node', () => [
      ...launcher,
      process.execPath,
      ...(program ?? interceptorProgram()),
    ]);
  }
}
