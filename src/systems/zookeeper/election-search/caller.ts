/** A caller at the election port that is no member. A server tells it the truth, or closes the connection after a mistake. */
import { connect } from 'node:net';
import { demand } from '../../../harness/interfaces/search.ts';
import { sleep } from '../../../harness/world/programs/timers.ts';
import { decodeNotification, encodeInitialMessage } from '../../../wire/election.ts';
import { PORTS } from '../case-cluster/hosting.ts';
import type { Member } from './member.ts';

const ANSWER_MS = 20;
const OUTSIDER = 90;

const greeting = (sid: number): Uint8Array =>
  encodeInitialMessage({ sid: BigInt(sid), address: '0.0.0.0:1' });

/** Each row has what the caller sends, and whether the connection has to end. */
export const calls: Readonly<
  Record<string, readonly [(own: number) => Uint8Array[], isRefused: boolean]>
> = {
  'a greeting': [() => [greeting(OUTSIDER)], false],
  'a vote that is too short': [() => [greeting(OUTSIDER), Uint8Array.of(0, 0, 0, 1, 0)], false],
  'a frame of a negative length': [() => [greeting(OUTSIDER), new Uint8Array(4).fill(255)], true],
  'an unknown protocol': [() => [new Uint8Array(8).fill(255)], true],
  'a negative id': [() => [greeting(-1)], true],
  'the id of that server': [(own) => [greeting(own)], true],
};

export async function call(member: Member, what: string): Promise<void> {
  const [bytesOf, isRefused] = calls[what] as (typeof calls)[string];
  const chunks: Buffer[] = [];
  const socket = connect(PORTS.election, member.machine.address).on('error', () => {});
  socket
    .on('data', (chunk: Buffer) => chunks.push(chunk))
    .write(Buffer.concat(bytesOf(member.sid)));
  await sleep(ANSWER_MS);
  const who = `After ${what} at its election port, server ${member.sid}`;
  demand(socket.destroyed === isRefused, `${who} ${isRefused ? 'kept' : 'closed'} the connection.`);
  socket.destroy();
  if (isRefused) return;
  const { state, leader, peerEpoch } = decodeNotification(Buffer.concat(chunks).subarray(4)) ?? {};
  const role =
    member.leader === member.sid ? 'leading' : member.isVoter ? 'following' : 'observing';
  const [told, truth] = member.isServing
    ? [
        `${state} with leader ${leader} in epoch ${peerEpoch}`,
        `${role} with leader ${member.leader} in epoch ${member.epoch}`,
      ]
    : [state, 'looking'];
  demand(
    told === truth,
    `${who} answered ${state === undefined ? 'nothing' : told}, but it is ${truth}.`,
  );
}
