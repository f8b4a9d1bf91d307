/** From the clients' journal, which trusts no server: the sessions, their connections, and the calls on each connection. */
import type { Call, Connection } from '../contract/journal/call.ts';
import { JournalError } from '../contract/journal/journal.ts';
import { SessionCollector, type Sessions } from '../contract/journal/sessions.ts';
import { derived } from './derived.ts';
import type { ServerEvidence } from './server-evidence.ts';

type Journal = Pick<ServerEvidence, 'sessions'>;

const collected = derived(({ sessions = [] }: Journal): Sessions | undefined => {
  const collector = new SessionCollector();
  try {
    for (const record of sessions) collector.push(record);
  } catch (error) {
    if (error instanceof JournalError) return undefined;
    throw error;
  }
  return collector.finish();
});

/** False without a journal, and for a journal that breaks its own rules. `zookeeper-journal` reports the latter. */
export const hasJournal = (evidence: Journal): boolean =>
  evidence.sessions !== undefined && collected(evidence) !== undefined;

/** Empty unless the evidence `hasJournal`. */
export const sessionsOf = (evidence: Journal): Sessions =>
  collected(evidence) ?? new SessionCollector().finish();

const callsByConnection = derived((evidence: Journal): readonly (readonly Call[])[] => {
  const { connections, calls } = sessionsOf(evidence);
  const lists = connections.map((): Call[] => []);
  for (const call of calls) lists[call.connection.index]?.push(call);
  return lists;
});

/** In the order of the requests. */
export const callsOn = (evidence: Journal, { index }: Connection): readonly Call[] =>
  callsByConnection(evidence)[index] ?? [];
