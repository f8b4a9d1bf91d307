import { expect, test } from 'vitest';
import { lazyRecording, serializeRecording } from '../../../../src/jobs/engine/lazy-recording.ts';

const recording = { history: [{ zxid: 7n }], files: new Map([[1, Uint8Array.of(1, 2)]]) };

test('a recording arrives whole, and is read once', () => {
  const lazy = lazyRecording(structuredClone(serializeRecording(recording)));
  expect({ ...lazy }).toEqual(recording);
  expect(lazy.history).toBe(lazy.history);
});

test('its bytes are not read before it is used', () => {
  const lazy = lazyRecording({ ...serializeRecording(recording), bytes: Uint8Array.of(0) });
  expect(() => lazy.history).toThrow('deserialize');
});
