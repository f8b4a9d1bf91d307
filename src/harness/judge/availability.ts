/**
 * Two judgements that need no model: a server must not end by itself, and an ensemble whose faults are all
 * healed must serve again within its bound.
 */

import { counted } from '../../base/counted.ts';
import { type NodeWord, nodeName } from '../../base/node-word.ts';
import { shortened } from '../../base/plain-text.ts';
import type { Anomaly, CheckResult } from '../../checker/verdict.ts';
import { clausesOf, inClauses } from '../../checker/wording.ts';
import { factsOf } from '../facts/facts.ts';
import { type FaultKind, hasTag } from '../interfaces/fault-kind.ts';
import type { System } from '../interfaces/system.ts';
import { CLIENTS, type ServerExit } from '../interfaces/world.ts';
import { processEnding } from '../output/last-words.ts';
import type { Recording } from '../recording/recording.ts';
import { countExcusedEnds, excusedEnds } from './disk-notes.ts';

const MAX_REASON_CHARACTERS = 1500;
const OTHER_ERRORS_MAX = 3;
const OTHER_ERROR_CHARACTERS = 120;
/** A program needs some time from an error to its exit. */
const LAST_ERROR_NS = 2e9;

const RACE =
  '. It served when it was started alone, so the first starts of the nodes probably race';

function allowedCrashes({ exits }: Recording): string | undefined {
  const allowed = exits.filter(({ isAllowed }) => isAllowed === true);
  const [first] = allowed;
  if (first === undefined) return undefined;
  const { message } = anomalyOf(first, 'node', '');
  return `mayCrash allowed ${counted(allowed.length, 'crash', 'crashes')}, each followed by a restart. First, ${message}`;
}

function summaryOfPass(recording: Recording, word: NodeWord): string {
  const allowed = allowedCrashes(recording);
  if (allowed !== undefined) return allowed;
  const mayStop = factsOf(recording).timeline.faults.some(({ effects }) =>
    effects.includes('disk'),
  );
  return mayStop
    ? [...excusedEnds(recording, word), `no ${word} exited without a kill or a disk fault`].join(
        '; ',
      )
    : `no ${word} exited without being killed`;
}

/** The first frame of a stack that is neither in Node.js nor in an assertion, as ` (main.mjs:12)`. */
function placeIn(stack: readonly string[]): string {
  const own = stack.filter((frame) => !/node:|assert/.test(frame)).join('\n');
  const place = /([^/\\\s(]+:\d+):\d+\)?( \{)?$/m.exec(own)?.[1];
  return place === undefined ? '' : ` (${place})`;
}

/** A program may end at an error reply by design. `kinds` has the faults of its services. */
function adviceAt(time: number, { faults }: Recording, kinds: readonly FaultKind[]): string {
  const kindOf = (name = ''): FaultKind | undefined => kinds.find((kind) => kind.name === name);
  const last = faults.findLast(({ kind, requested }) => requested <= time && kindOf(kind)?.service);
  const kind = kindOf(last?.kind);
  const { service, name } = kind ?? {};
  if (!hasTag(kind, 'refuses') || time > (last?.healVerified ?? Infinity) + LAST_ERROR_NS)
    return '';
  return `. If it is allowed to exit on such an error from ${service}, use --without ${name}`;
}

/** The message names the exit code itself, so it takes only the last words from a reason that begins with that code. */
function reasonOf({ code, reason, ending, lastWords }: ServerExit): string {
  return ending === processEnding(code) ? `last words: ${lastWords}` : reason;
}

function circumstanceOf({ restart, loopLength }: ServerExit, word: NodeWord): string {
  if (loopLength !== undefined) return `, and stayed down after ${loopLength} crashes in a row`;
  return restart === 'alone' ? `, while all ${word}s started at once` : '';
}

/** The error of an exit in one line, and the frames of its stack. */
function errorOf(exit: ServerExit): { readonly why: string; readonly stack: readonly string[] } {
  const [error, ...stack] = reasonOf(exit).split(/\n(?=\s+at )/) as [string, ...string[]];
  return { why: error.replaceAll(/\s*\n\s*/g, ' ').slice(0, MAX_REASON_CHARACTERS), stack };
}

/** The first exit is the headline, so it also tells of the others. Errors that differ only in their numbers count as one. */
function describeOthers(exits: readonly ServerExit[]): string {
  if (exits.length === 1) return '';
  const errors = exits.map((exit) => errorOf(exit).why.replace(/^last words: /, ''));
  const distinct = new Map(errors.map((error) => [error.replace(/\d+/g, ''), error]));
  const others = [...distinct.values()].slice(1, 1 + OTHER_ERRORS_MAX);
  const listed = others.map((error) => shortened(error, OTHER_ERROR_CHARACTERS)).join('; ');
  return `. The run had ${exits.length} such exits${listed && `, also with: ${listed}`}`;
}

function anomalyOf(exit: ServerExit, word: NodeWord, advice: string): Anomaly {
  const who =
    exit.node === CLIENTS ? 'the client process' : nodeName(word, exit.node, exit.process);
  const how = exit.isCrash ? 'crashed' : `exited by itself with code ${exit.code}`;
  const { why, stack } = errorOf(exit);
  const when = `at ${(exit.time / 1e9).toFixed(3)} s`;
  const circumstance = circumstanceOf(exit, word);
  const race = exit.restart === 'alone' ? RACE : '';
  const error = race + advice === '' ? why : why.replace(/\.$/, '');
  return {
    kind: exit.isCrash ? 'server-crashed' : 'server-ended',
    ...inClauses(
      `${who} ${how} ${when}${circumstance}`,
      `: ${error}`,
      placeIn(stack),
      race,
      advice,
    ),
    ...(stack.length === 0 ? {} : { story: exit.reason.split('\n') }),
    entries: [],
    time: exit.time,
    nodes: exit.node === CLIENTS ? [] : [exit.node],
  };
}

export function checkServersLived(
  recording: Recording,
  word: NodeWord,
  kinds: readonly FaultKind[] = [],
): CheckResult {
  const loops = recording.exits.filter(({ loopLength }) => loopLength !== undefined);
  const reported = recording.exits.filter(
    ({ excuse, isAllowed }) => excuse === undefined && isAllowed !== true,
  );
  const anomalies = reported.map((exit, index): Anomaly => {
    const loop = loops.find(({ node }) => node === exit.node);
    const clauses = [adviceAt(exit.time, recording, kinds)];
    if (loop !== undefined && loop !== exit)
      clauses.unshift(`. Later it stayed down after ${loop.loopLength} crashes in a row`);
    else if (index === 0) clauses.push(describeOthers(reported));
    const anomaly = anomalyOf(exit, word, clauses.join(''));
    // A node that stays down may be the reason why data is missing.
    const isOvercome = exit.restart !== undefined && loops.length === 0;
    return isOvercome ? { ...anomaly, isOvercome } : anomaly;
  });
  const looked = recording.events.size;
  const ends = countExcusedEnds(recording);
  return {
    checker: 'servers-lived',
    verdict: anomalies.length > 0 ? 'violation' : looked === 0 ? 'not-exercised' : 'pass',
    looked,
    items: `${word}s`,
    summary:
      anomalies.length === 0
        ? summaryOfPass(recording, word)
        : `${counted(anomalies.length, 'time')} a ${word} exited without being killed`,
    anomalies,
    ...(ends === 0 ? {} : { excused: { 'ends after a fault of the disk': ends } }),
  };
}

export function checkAvailability(recording: Recording): CheckResult {
  const anomalies = recording.unavailable.map(
    (item): Anomaly => ({
      kind: `unavailable-${item.phase}`,
      ...(item.property && { property: item.property }),
      ...inClauses(...clausesOf(item), `, at ${(item.time / 1e9).toFixed(3)} s`),
      entries: [],
      time: item.time,
    }),
  );
  return {
    checker: 'availability',
    verdict: anomalies.length > 0 ? 'violation' : 'pass',
    looked: 2,
    items: 'waits for all nodes to serve',
    summary:
      anomalies[0]?.message ?? 'all nodes served after the start and after everything was healed',
    anomalies,
  };
}

/** For a violation. `mayCrash` does not allow a loop of crashes. */
export function crashAdvice({ nodes }: System, { exits }: Recording): string[] {
  const ofNodes = exits.filter(({ node, excuse }) => node !== CLIENTS && excuse === undefined);
  const isLoop = ofNodes.some(({ loopLength }) => loopLength !== undefined);
  if (nodes.crashes !== 'reported' || ofNodes.length === 0 || isLoop) return [];
  return ['if a node may exit and rely on its supervisor, set `mayCrash: true` in the system'];
}

/** The notes about exits that are no violation. */
export function excusedExits(recording: Recording): string[] {
  const notes = recording.exits.flatMap((exit) =>
    exit.excuse === undefined
      ? []
      : `${nodeName('node', exit.node, exit.process)} exited at startup during ${exit.excuse}, and was started again`,
  );
  return [...new Set(notes), allowedCrashes(recording) ?? []].flat();
}
