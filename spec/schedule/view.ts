/**
 * The state that can be compared between the model and real servers: the promises on disk, how far the log is
 * written, flushed and applied, the roles, and every message that is on its way.
 */
import type { Step } from '../kernel/model.ts';
import type { Txn, Zxid } from '../models/zab/history.ts';
import { lastZxid } from '../models/zab/history.ts';
import {
  isConnected,
  type Message,
  type Sid,
  type State,
  sidsOf,
} from '../models/zab/system-state.ts';

/** `-`: the server is silent now, for example before it has read its disk. */
export interface ServerView {
  readonly role: 'down' | 'looking' | 'following' | 'leading';
  readonly acceptedEpoch: string;
  readonly currentEpoch: string;
  readonly lastLogged: string;
  readonly lastFlushed: string;
  readonly lastApplied: string;
}

export interface View {
  readonly servers: Readonly<Record<string, ServerView>>;
  /** `s1→s2`: what s1 sent to s2 and has not arrived, oldest first. Empty channels are left out. */
  readonly channels: Readonly<Record<string, readonly string[]>>;
}

export const zxidText = ([epoch, counter]: Zxid): string => `${epoch}.${counter}`;

/** Stands for a field that is unknown while the server is down or reads its disk. */
const UNKNOWN = '-';

export function viewOf(s: State): View {
  const sids = sidsOf(s);
  const servers = Object.fromEntries(sids.map((i) => [i, serverView(s, i)]));
  const channels = sids.flatMap((from) =>
    sids
      .map((to) => [`${from}→${to}`, s.messages[from][to].map(messageText)] as const)
      .filter(([, messages]) => messages.length > 0),
  );
  return { servers, channels: Object.fromEntries(channels) };
}

function serverView(s: State, i: Sid): ServerView {
  const { acceptedEpoch, applied, currentEpoch, flushed, log, phase, role } = s.servers[i];
  if (role === 'down') return nothing('down');
  const isStale = (role === 'recovering' && phase !== 'retaining') || phase === 'truncated';
  const last = (txns: readonly Txn[]): string => (isStale ? UNKNOWN : zxidText(lastZxid(txns)));
  return {
    role: role === 'recovering' ? 'looking' : role,
    acceptedEpoch: String(acceptedEpoch),
    currentEpoch: String(currentEpoch),
    lastLogged: last(log),
    lastFlushed: last(log.slice(0, flushed)),
    lastApplied: phase === 'loading' ? UNKNOWN : last(log.slice(0, applied)),
  };
}

export function nothing(role: ServerView['role']): ServerView {
  return {
    role,
    acceptedEpoch: UNKNOWN,
    currentEpoch: UNKNOWN,
    lastLogged: UNKNOWN,
    lastFlushed: UNKNOWN,
    lastApplied: UNKNOWN,
  };
}

export function messageText(message: Message): string {
  switch (message.type) {
    case 'ACKEPOCH':
      return `ACKEPOCH ${message.epoch ?? 'known'} ${zxidText(message.zxid)}`;
    case 'FOLLOWERINFO':
    case 'LEADERINFO':
    case 'NEWLEADER':
      return `${message.type} ${message.epoch}`;
    case 'PROPOSAL':
      return `PROPOSAL ${zxidText(message.txn.zxid)} = ${message.txn.value}`;
    case 'UPTODATE':
      return message.type;
    default:
      return `${message.type} ${zxidText(message.zxid)}`;
  }
}

/** Describes the differences between a server and the model. Ignores fields that are unknown in the model, and servers without a view. */
export function differences(model: View, server: View): readonly string[] {
  const found: string[] = [];
  for (const [sid, expected] of Object.entries(model.servers)) {
    const actual = server.servers[sid] ?? expected;
    for (const [field, value] of Object.entries(expected)) {
      const reported = actual[field as keyof ServerView];
      if (value !== UNKNOWN && reported !== value) {
        found.push(`${sid} ${field}: the model says ${value}, the server ${reported}`);
      }
    }
  }
  const links = new Set([...Object.keys(model.channels), ...Object.keys(server.channels)]);
  for (const link of [...links].sort()) {
    const expected = (model.channels[link] ?? []).join(', ');
    const actual = (server.channels[link] ?? []).join(', ');
    if (expected !== actual) {
      found.push(`${link}: the model sends [${expected}], the server [${actual}]`);
    }
  }
  return found;
}

/** True if the servers show something that lies on no way through this step. Servers that are only slow never do. */
export function isOffTheWay(step: Step<State>, seen: View): boolean {
  const [before, after] = [viewOf(step.before), viewOf(step.after)];
  const hasOtherMessage = Object.entries(seen.channels).some(([link, messages]) => {
    const [from, to] = link.split('→') as [Sid, Sid];
    const receiver = step.after.servers[to];
    // The model drops a message for a closed connection, and the harness may not have seen the close yet.
    if (receiver.handlers[from] === null && !isConnected(receiver, from)) return false;
    const isComing = messages.every((text, place) => text === after.channels[link]?.[place]);
    return !isComing && !messages.every((text) => before.channels[link]?.includes(text));
  });
  const hasOtherState = Object.entries(seen.servers).some(([sid, { role, ...numbers }]) => {
    const [from, to] = [before.servers[sid], after.servers[sid]] as [ServerView, ServerView];
    if (role !== 'down' && from.role === to.role && role !== to.role) return true;
    return (Object.entries(numbers) as [keyof ServerView, string][]).some(
      ([field, value]) => rankOf(value) > Math.max(rankOf(from[field]), rankOf(to[field])),
    );
  });
  return hasOtherMessage || hasOtherState;
}

/** Orders epochs, and zxids. It is NaN for an unknown field, which is then neither smaller nor larger than another. */
function rankOf(text: string): number {
  const [epoch, counter = 0] = text.split('.');
  return Number(epoch) * 2 ** 32 + Number(counter);
}
