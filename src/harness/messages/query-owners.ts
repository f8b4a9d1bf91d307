/**
 * Decides which statements belong to an operation. The same number may be the value of an operation in one place and a quantity or a row's
 * id in another, so the whole run has to show that a place in a statement carries the values of operations.
 */

import type { Operation } from '../../checker/history.ts';
import { exampleOf, wordsOfMessage } from './mentions.ts';
import type { TracedQuery } from './message-trace.ts';

const WORD = /(?<![\w.$])\w+(?:[.:-]\w+)*/g;
/** A place carries values if so many of its words are values. Retries and the statements of the setup make up the rest. */
const MOST = 0.8;
/** Each operation has its own value, so a place that repeats few words holds something else. */
const LEAST_DISTINCT = 0.25;
/** Fewer numbers may be in order by chance. */
const COUNTER_WORDS = 5;

interface Call {
  readonly operation: Operation;
  readonly node: number | undefined;
  readonly from: number;
  readonly to: number;
}

/** What the run has shown about one place in one kind of statement. */
interface Place {
  count: number;
  /** How often its word was the value of a call that was running on the sending node. */
  running: number;
  /** How often it was the value of a call that had begun anywhere. */
  begun: number;
  readonly words: Set<string>;
  carriesValuesLater?: boolean;
}

interface Mention {
  readonly word: string;
  readonly place: Place;
}

export const timeOf = ({ request }: TracedQuery): number => request.sentUs * 1000;

const isRunning = ({ node, from, to }: Call, query: TracedQuery): boolean =>
  from <= timeOf(query) &&
  timeOf(query) <= to &&
  (node ?? query.request.from) === query.request.from;

/** The share of the words that are the successor of the number before them. */
const shareInOrder = (words: readonly string[]): number =>
  words.filter((word, index) => Number(word) === Number(words[index - 1]) + 1).length /
  Math.max(1, words.length - 1);

export class QueryOwners {
  readonly #calls: readonly Call[];
  readonly #callsByValue: ReadonlyMap<string, readonly Call[]>;
  readonly #mentions = new Map<TracedQuery, readonly Mention[]>();

  constructor(queries: readonly TracedQuery[], operations: readonly Operation[]) {
    this.#calls = operations.map((operation) => ({
      operation,
      node: operation.completion?.node ?? operation.invoke.node,
      from: operation.invoke.time,
      to: operation.completion?.time ?? Infinity,
    }));
    this.#callsByValue = Map.groupBy(this.#calls, ({ operation }) => exampleOf(operation).word);
    const places = new Map<string, Place>();
    for (const query of queries) this.#mentions.set(query, this.#observe(query, places));
  }

  /** The statements that carry the operation's value, from its call or from later work in the background. */
  carrying({ invoke }: Operation): readonly TracedQuery[] {
    return [...this.#mentions.keys()].filter((query) =>
      this.#ownersOf(query).some(({ operation }) => operation.invoke === invoke),
    );
  }

  /** The statements that its node sent while it served no other call, except those that carry another call's value. */
  sentAlone({ invoke }: Operation, untilNs: number): readonly TracedQuery[] {
    const own = this.#calls.find(({ operation }) => operation.invoke === invoke);
    if (own === undefined) return [];
    const others = this.#calls.filter((call) => call !== own && call.to >= own.from);
    return [...this.#mentions.keys()].filter(
      (query) =>
        isRunning(own, query) &&
        timeOf(query) <= untilNs &&
        !others.some((call) => isRunning(call, query)) &&
        this.#ownersOf(query).length === 0,
    );
  }

  /** True if the last statement with a value on its connection, up to this one, is among `own`. A pool lends a connection to one call at a time. */
  followsOnly(query: TracedQuery, own: readonly TracedQuery[]): boolean {
    const last = [...this.#mentions.keys()].findLast(
      (one) =>
        one.connection === query.connection &&
        timeOf(one) <= timeOf(query) &&
        this.#ownersOf(one).length > 0,
    );
    return last !== undefined && own.includes(last);
  }

  /** A place is identified by the text before it, without its data. */
  #observe(query: TracedQuery, places: Map<string, Place>): readonly Mention[] {
    const mentions: Mention[] = [];
    let before = '';
    for (const [word] of wordsOfMessage(query.request)[1].matchAll(WORD)) {
      const isData = /\d/.test(word) || this.#callsByValue.has(word);
      for (const part of isData ? this.#partsOf(word) : [word]) {
        const isValue = isData && (/\d/.test(part) || this.#callsByValue.has(part));
        if (isValue) mentions.push(this.#count(part, query, places, before));
        before += isValue ? ' ?' : ` ${part}`;
      }
    }
    return mentions;
  }

  /** A key such as `job:13` has a value as one of its parts. */
  #partsOf(word: string): readonly string[] {
    return this.#callsByValue.has(word) ? [word] : word.split(/[:-]/);
  }

  #count(word: string, query: TracedQuery, places: Map<string, Place>, key: string): Mention {
    const place = places.get(key) ?? { count: 0, running: 0, begun: 0, words: new Set() };
    places.set(key, place);
    const calls = this.#callsByValue.get(word) ?? [];
    place.count++;
    place.words.add(word);
    if (calls.some((call) => isRunning(call, query))) place.running++;
    if (calls.some(({ from }) => from <= timeOf(query))) place.begun++;
    return { word, place };
  }

  #ownersOf(query: TracedQuery): readonly Call[] {
    const mentions = this.#mentions.get(query) ?? [];
    const shareOf = ({ place }: Mention): number => place.running / place.count;
    const best = Math.max(MOST, ...mentions.map(shareOf));
    const ofCalls = mentions.filter((mention) => shareOf(mention) >= best);
    const inBackground = mentions.filter(({ place }) => this.#carriesValuesLater(place));
    return (ofCalls.length > 0 ? ofCalls : inBackground).flatMap(({ word }) => {
      const begun = (this.#callsByValue.get(word) ?? []).filter(
        ({ from }) => from <= timeOf(query),
      );
      const running = begun.filter((call) => isRunning(call, query));
      // Of several calls with the same value, only a running one can be told apart.
      return running.length > 0 || begun.length > 1 ? running : begun;
    });
  }

  /** True if the place has the values of calls that have ended, as the statements of a worker do. */
  #carriesValuesLater(place: Place): boolean {
    if (place.carriesValuesLater !== undefined) return place.carriesValuesLater;
    const { begun, count, words } = place;
    const values = [...this.#callsByValue.keys()].filter((value) => value !== '');
    // In a short run, a worker may repeat its statement for the few values that exist.
    const isVaried = words.size >= Math.min(LEAST_DISTINCT * count, MOST * values.length);
    // The ids of rows are often values too, but they come in a stricter order than the values of concurrent clients.
    const isCounter =
      words.size >= COUNTER_WORDS &&
      shareInOrder([...words]) >= MOST &&
      shareInOrder(values) < MOST;
    place.carriesValuesLater = begun >= MOST * count && isVaried && !isCounter;
    return place.carriesValuesLater;
  }
}
