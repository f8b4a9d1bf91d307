/** Takes the assertions of `umpire/assert` that a test file makes outside of a run: while it loads, draws and checks. */
import { SINK, type Sink } from '../../assertions/sink.ts';
import { shortened, withoutColours } from '../../base/plain-text.ts';
import { type Assertion, assertionsIn, describeBroken } from '../output/assertion-line.ts';
import { placesIn } from '../output/places.ts';

const MESSAGE_MAX = 300;

/** Adds the assertions to `found`, until the returned function is called. */
export function collectAssertions(found: Assertion[]): () => void {
  const outer: unknown = Reflect.get(process, SINK);
  const sink: Sink = { seen: new Set(), write: (line) => found.push(...assertionsIn(line)) };
  Reflect.set(process, SINK, sink);
  return () => void Reflect.set(process, SINK, outer);
}

export function withAssertions<T>(found: Assertion[], work: () => T): T {
  const end = collectAssertions(found);
  try {
    return work();
  } finally {
    end();
  }
}

/** Describes an error of `node:assert`, vitest, Jest or Chai. */
export function thrownAssertion({ message, stack = '' }: Error): Assertion {
  const place = placesIn(stack.split('\n')).find(({ file }) => !file.includes('node_modules'));
  return {
    state: 'broken',
    kind: 'thrown',
    message: shortened(withoutColours(message).trim().replace(/\s+/g, ' '), MESSAGE_MAX),
    ...(place && { place: `${place.file}:${place.line}` }),
  };
}

/** For code in which a broken assertion says nothing about the tested system. */
export function forbidBroken(found: readonly Assertion[], advice = ''): void {
  const broken = found.find(({ state }) => state === 'broken');
  if (broken !== undefined) throw new Error(describeBroken(broken) + advice);
  const unread = found.find(({ state }) => state === 'unreadable');
  if (unread !== undefined) throw new Error(`an assertion cannot be read: ${unread.message}`);
}
