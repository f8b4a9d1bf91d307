/** Upgrades `recording.json`. A system upgrades its own events and sessions: see `SystemTraits.upgrade`. */
import type { ServerExit } from '../../interfaces/world.ts';
import type { LogRecord } from '../../output/log-record.ts';
import type { Recording, Unavailability } from '../../recording/recording.ts';
import { type Film, fromFilm, fromProgramFilm, type ProgramFilm } from './films.ts';

/** The properties that a recording up to 0.1.0 has in another form. */
export interface OlderFields {
  readonly isSimulated?: boolean;
  readonly logRecords?: readonly (Omit<LogRecord, 'level'> & Partial<LogRecord>)[] | undefined;
  readonly film?: Film;
  readonly programFilm?: ProgramFilm;
}

type Stored = OlderFields &
  Pick<Recording, 'faults' | 'events' | 'messageTrace'> &
  Partial<Pick<Recording, 'exits' | 'unavailable' | 'stalls' | 'maxLagMs'>>;
type Upgraded<Given> = Omit<Given, keyof OlderFields> &
  Pick<Recording, 'isSimulated' | 'logRecords' | 'messageTrace'>;

export function upgradeRecording<Given extends Stored>(
  stored: Given,
  nodes: number,
): Upgraded<Given> {
  const { isSimulated, logRecords, film: _, programFilm: __, ...rest } = stored;
  return {
    ...rest,
    isSimulated: isSimulated ?? hasDurableStates(stored),
    ...(logRecords && { logRecords: logRecords.map((one) => ({ level: 'unknown', ...one })) }),
    ...(stored.exits && { exits: stored.exits.map(withLastWords) }),
    ...(stored.unavailable && { unavailable: stored.unavailable.map(withClauses) }),
    ...withStalls(stored),
    messageTrace: traceOf(stored, nodes),
  };
}

/** Before 0.5.0 a recording had only its longest stall, which may have been at any time. */
function withStalls({ stalls, maxLagMs = 0 }: Stored): Pick<Recording, 'stalls'> {
  if (stalls !== undefined || maxLagMs === 0) return {};
  return { stalls: [{ from: 0, until: Number.MAX_SAFE_INTEGER, lagMs: maxLagMs }] };
}

/** Before 0.5.0 such a message had no clauses. What the nodes had answered followed its first colon. */
function withClauses(item: Unavailability): Unavailability {
  const at = item.message.indexOf(': ');
  return at < 0 ? item : { clauses: [item.message.slice(0, at), item.message.slice(at)], ...item };
}

/** Before 0.5.0 an exit had only its whole reason. */
function withLastWords(exit: ServerExit): ServerExit {
  const [, ending, lastWords] = /^([^;\n]*); last words: (.*)$/s.exec(exit.reason) ?? [];
  return ending === undefined || lastWords === undefined ? exit : { ending, lastWords, ...exit };
}

/**
 * Only a simulation reads disks during a run. The world in the result cannot decide: a simulation without these states also lacks
 * other evidence that the checkers of simulations need, so it is checked as a real run is.
 */
function hasDurableStates({ events }: Stored): boolean {
  return [...events.values()].some((own) => own.some(({ durable }) => durable !== undefined));
}

function traceOf(stored: Stored, nodes: number): Recording['messageTrace'] {
  if (stored.programFilm !== undefined) return fromProgramFilm(stored.programFilm);
  if (stored.film !== undefined) return fromFilm(stored.film, stored.faults, nodes);
  return stored.messageTrace;
}
