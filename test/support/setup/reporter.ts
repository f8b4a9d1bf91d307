/** Vitest's usual output, without a line for each file that passed. `--reporter=default` lists them all. */
import { DefaultReporter, type TestModule } from 'vitest/node';

export class BriefReporter extends DefaultReporter {
  protected override printTestModule(file: TestModule): void {
    const hasSkips = [...file.children.allTests('skipped')].length > 0;
    if (file.state() !== 'passed' || hasSkips) super.printTestModule(file);
  }
}
