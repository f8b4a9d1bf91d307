import { expect, test } from 'vitest';
import { lineOf, messageIn } from '../../../../src/harness/world/module/channel.ts';
import { hostModule } from '../../../../src/harness/world/module/host.ts';

async function replyTo(thrown) {
  const lines = [];
  const fail = () => {
    throw thrown;
  };
  (await hostModule({ fail }, (line) => lines.push(messageIn(line))))(lineOf({ id: 1, f: 'fail' }));
  await expect.poll(() => lines).toHaveLength(2);
  return lines[1];
}

test('an object without a prototype is passed on like any other thrown value', async () => {
  expect(await replyTo(Object.create(null))).toMatchObject({ id: 1, type: 'threw' });
});

test('an error in the host is reported, and does not end the node', async () => {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  expect(await replyTo(proxy)).toMatchObject({
    id: 1,
    type: 'mistake',
    text: expect.stringMatching(/^Umpire could not pass on/),
  });
});
