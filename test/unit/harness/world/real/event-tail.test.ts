import { appendFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { EventTail } from '../../../../../src/harness/world/real/event-tail.ts';
import { openTraceFile } from '../../../../../src/server/runtime/logging/trace-file.ts';
import { scratchFolder } from '../../../../support/cli/releases.ts';

function followed() {
  const path = join(scratchFolder(), 'trace.ndjson');
  const events = [];
  const tail = new EventTail(path, (event) => events.push(event));
  onTestFinished(() => tail.close());
  const live = (text) => {
    const file = openTraceFile(path);
    file.add({ incarnation: file.incarnation, text });
    file.close();
  };
  return { path, events, tail, live };
}

test.each([1, 100_000, 600_000])(
  'a line that a kill tore is not joined with the first line after the restart: %i characters',
  (length) => {
    const { path, events, tail, live } = followed();
    const text = 'x'.repeat(length);
    live(text);
    appendFileSync(path, `{"incarnation":1,"text":"${'y'.repeat(length)}`);
    // The harness keeps reading while the next process starts.
    tail.read();
    live(text);
    tail.read();
    expect(events.map((event) => [event.incarnation, event.text === text])).toEqual([
      [1, true],
      [2, true],
    ]);
  },
);

test.skipIf(process.platform === 'win32')(
  'a file that cannot be opened is a failure, and a missing one is not',
  async () => {
    const { path, tail } = followed();
    tail.read();
    expect(tail.failure).toBeUndefined();
    // Not even root can open a socket as a file.
    const socket = createServer();
    onTestFinished(() => void socket.close());
    await new Promise((listening) => socket.listen(path, listening));
    tail.read();
    expect(tail.failure).toContain('the events of a server cannot be read');
  },
);
