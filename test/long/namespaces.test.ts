/** Root gets its namespaces in another way than the ordinary user of test/process/namespaces.test.ts. */
import { test } from 'vitest';
import { whyNoNamespaces } from '../../src/harness/world/namespace/enter.ts';
import { expectNamespaceTestsToPass } from '../support/process/namespace-tests.ts';

const obstacle = process.getuid?.() === 0 ? whyNoNamespaces()?.why : 'this user is not root';
const title = obstacle === undefined ? '' : ` (not here: ${obstacle})`;

test.skipIf(obstacle !== undefined)(`root can run the tests of the namespace world${title}`, () =>
  expectNamespaceTestsToPass([]),
);
