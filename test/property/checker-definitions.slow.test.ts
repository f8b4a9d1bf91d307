/** Every checker against its plain definition, with repeated values, several keys and unanswered operations. */

import { expect, test } from 'vitest';
import { prngStream } from '../../src/base/prng.ts';
import { modelNames } from '../../src/checker/models/registry.ts';
import { sized } from '../support/setup/size.ts';
import { compare } from '../unit/checker/definitions/agreement.ts';
import { discoveryDefinitions } from '../unit/checker/definitions/discovery.ts';
import { jepsenDefinitions } from '../unit/checker/definitions/jepsen.ts';
import { logDefinitions } from '../unit/checker/definitions/logs.ts';
import { modelDefinitions } from '../unit/checker/definitions/models.ts';

const seed = sized('definitions', `definitions ${process.env.UMPIRE_TEST_SEED}`);
const histories = sized(1000, 20_000);
const cheap = [...jepsenDefinitions, ...logDefinitions, ...discoveryDefinitions];
test.each([...cheap, ...modelDefinitions])('$name agrees with its definition', (definition) => {
  // A violation of a model takes several searches to explain.
  const count = cheap.includes(definition) ? histories : histories / 4;
  const { good, bad, disagreement } = compare(definition, prngStream(seed, definition.name), count);
  expect(disagreement).toBeUndefined();
  // Both answers come up often enough to mean something.
  expect(Math.min(good, bad)).toBeGreaterThan(count / 50);
});

test('every built-in model has a definition', () => {
  expect(modelDefinitions.map(({ name }) => name).sort()).toEqual([...modelNames].sort());
});
