/**
 * Compares `post`, the state that a server reports after each step, with the model. Two of its fields also
 * reveal steps that have no event: `lastLogged` (transactions were handed to the log) and `lastFlushed` (the
 * disk took a group of them at once).
 *
 * While memory is being read back or replaced, the fields that exist only in memory are not compared.
 */

import type { RoleName } from '../../src/wire/protocol-event.ts';
import { compareZxids, lastZxid } from '../models/zab/history.ts';
import { isObserving } from '../models/zab/system-members.ts';
import type { Attempt } from './attempt.ts';
import { zxidAt } from './ensemble-model.ts';

/** Takes the steps that must have happened before the event. */
export function catchUp(a: Attempt): boolean {
  const { post } = a.event;
  const { role, phase } = a.server;
  if (role !== 'leading' && role !== 'following') return true;
  if (phase === 'truncated') return true;
  if (phase === 'broadcast') {
    const logged = a.zxid(post.lastLogged);
    while (
      a.server.pending.length > a.server.log.length - a.server.applied &&
      compareZxids(lastZxid(a.server.log), logged) < 0
    ) {
      if (!a.silently('ProposalLogged')) return false;
    }
  }
  return flushUpTo(a, post.lastFlushed);
}

function flushUpTo(a: Attempt, text: string): boolean {
  const flushed = a.zxid(text);
  for (;;) {
    const next = a.server.log[a.server.flushed];
    if (next === undefined || compareZxids(next.zxid, flushed) > 0) return true;
    if (!a.silently('TxnFlushed')) return false;
  }
}

/** Compares the state that the server reports with the model's state. */
export function agreesWithPost(a: Attempt): boolean {
  const { event, server, reported } = a;
  const { post } = event;
  if (!a.same('role', post.role, expectedRole(a))) return false;
  const isRecovered = event.act === 'Recovered' || event.act === 'Retained';
  if (!reported.isUp && !isRecovered) return true;
  if (!isSavingMembers(a) && !a.same('acceptedEpoch', post.acceptedEpoch, server.acceptedEpoch))
    return false;
  if (!a.same('currentEpoch', post.currentEpoch, server.currentEpoch)) return false;
  if (reported.isEnding && !isRecovered) return true;
  if (server.phase === 'truncated') return keepsMemory(a);
  if (!a.sameZxid('lastLogged', post.lastLogged, lastZxid(server.log))) return false;
  if (!a.sameZxid('lastFlushed', post.lastFlushed, zxidAt(server, server.flushed))) return false;
  if (server.phase === 'loading') return true;
  return a.sameZxid('lastApplied', post.lastApplied, zxidAt(server, server.applied));
}

/** The first leader saves its epoch, then gives the members a version, and reports the epoch after both. */
function isSavingMembers({ server, state, event }: Attempt): boolean {
  const isOpening = server.role === 'leading' && server.phase === 'discovery' && server.epoch > 0;
  return state.members !== undefined && isOpening && event.post.acceptedEpoch === server.epoch;
}

/** The log on disk is cut, but memory is unchanged. */
function keepsMemory(a: Attempt): boolean {
  const { event, reported } = a;
  const was = reported.post ?? event.post;
  return (
    a.same('lastLogged', event.post.lastLogged, was.lastLogged) &&
    a.same('lastFlushed', event.post.lastFlushed, was.lastFlushed)
  );
}

function expectedRole(a: Attempt): RoleName {
  const { event, reported } = a;
  // The server reports its decision before the role begins.
  const isBetween = event.act === 'Elected' || event.act === 'RoleEnded' || reported.isEnding;
  return !reported.isUp || isBetween ? 'looking' : roleOf(a);
}

/** The role in the model, by the name that servers report. */
export function roleOf({ server, state, i }: Attempt): RoleName {
  if (server.role === 'following' && isObserving(state, i)) return 'observing';
  return server.role === 'leading' || server.role === 'following' ? server.role : 'looking';
}
