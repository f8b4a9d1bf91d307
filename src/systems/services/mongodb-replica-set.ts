/** Forms a replica set of MongoDB, and asks its members for their state. The members elect their primary themselves. */
import type { Document } from 'mongodb';
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import type { Login } from './description.ts';
import { addressOf } from './mongodb-addresses.ts';
import { codeNameOf, runCommand } from './mongodb-client.ts';

export const SET_NAME = 'rs0';
const POLL_MS = 100;
const FORM_MS = 100_000;

export const pause = (ms: number): Promise<void> => new Promise((wake) => setTimeout(wake, ms));

export async function roleOf(at: Login): Promise<'leader' | 'follower' | undefined> {
  const { isWritablePrimary, secondary } = await runCommand(at, { hello: 1 });
  if (isWritablePrimary) return 'leader';
  return secondary ? 'follower' : undefined;
}

/** Returns the function that tells whether all other members have applied what the primary has written until now. */
export async function followersOf(primary: Login): Promise<() => Promise<boolean>> {
  const membersNow = async (): Promise<Document[]> =>
    (await runCommand(primary, { replSetGetStatus: 1 })).members;
  const { optime } = (await membersNow()).find(({ self }) => self) as Document;
  const follows = (member: Document): boolean =>
    member.stateStr === 'SECONDARY' &&
    member.optime.t >= optime.t &&
    member.optime.ts.greaterThanOrEqual(optime.ts);
  return async () =>
    (await membersNow()).every((one) => (one.self ? one.stateStr === 'PRIMARY' : follows(one)));
}

/** The members would wait ten seconds before their first election. This one fails until they have their first data. */
async function standForElection(at: Login): Promise<void> {
  try {
    await runCommand(at, { replSetStepUp: 1 });
  } catch (error) {
    if (codeNameOf(error) !== 'CommandFailed') throw error;
  }
}

/** A server in a container listens on another address than the one at which Umpire reaches it. */
export async function ownAddressOf(at: Login): Promise<HostAndPort> {
  const { bindIp, port } = (await runCommand(at, { getCmdLineOpts: 1 })).parsed.net;
  return { host: bindIp === '0.0.0.0' ? '127.0.0.1' : bindIp, port };
}

/** `members` has the addresses at which the first server reaches all of them. */
export async function formReplicaSet(first: Login, members: readonly HostAndPort[]): Promise<void> {
  const hosts = members.map((member, _id) => ({ _id, host: addressOf(member) }));
  await runCommand(first, { replSetInitiate: { _id: SET_NAME, members: hosts } });
  for (let waitedMs = 0; (await roleOf(first)) !== 'leader'; waitedMs += POLL_MS) {
    if (waitedMs > FORM_MS) throw new Error('its replica set elects no primary');
    if (members.length > 1) await standForElection(first);
    await pause(POLL_MS);
  }
}
