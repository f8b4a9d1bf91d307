/** Small helpers that all checkers share: results, times, and the reading of untyped values. */

import type { NodeWord } from '../base/node-word.ts';
import type { HistoryEntry } from './history.ts';
import { produced } from './produced.ts';
import type { Anomaly, CheckResult, CheckVerdict, Loss } from './verdict.ts';

/** More anomalies of one kind add no information. The summary still counts them all. */
export const MAX_ANOMALIES_PER_KIND = 20;

/** The client of the final operations on node N has this id plus N. */
export const FINAL_CLIENT_ID = 1000;

/** Collects a checker's findings and turns them into its result. */
export class Findings {
  looked = 0;
  #loss: Loss | undefined;
  readonly #anomalies: Anomaly[] = [];
  readonly #byKind = new Map<string, number>();
  readonly #counted = new Map<string, number>();
  readonly #excused = new Map<string, number>();
  readonly #unknown: string[] = [];

  /** Adds a violation. */
  add(anomaly: Anomaly): void {
    const count = (this.#byKind.get(anomaly.kind) ?? 0) + 1;
    this.#byKind.set(anomaly.kind, count);
    if (count <= MAX_ANOMALIES_PER_KIND) this.#anomalies.push(anomaly);
  }

  /** Notes the acknowledgements of all lost writes. The anomalies that show the loss are added separately. */
  noteLoss(entries: readonly number[], acknowledged: number, more: Partial<Loss> = {}): void {
    if (entries.length > 0) this.#loss = { lost: entries.length, acknowledged, entries, ...more };
  }

  /** Counts something that is allowed but interesting. */
  count(name: string, by = 1): void {
    this.#counted.set(name, (this.#counted.get(name) ?? 0) + by);
  }

  /** Counts a case that looks wrong, or cannot be judged, and is not held against the system. */
  excuse(reason: string, by = 1): void {
    if (by > 0) this.#excused.set(reason, (this.#excused.get(reason) ?? 0) + by);
  }

  /** Adds a reason why the checker cannot reach a verdict. */
  leaveOpen(reason: string): void {
    this.#unknown.push(reason);
  }

  result(checker: string, items: string, good: string, details?: unknown): CheckResult {
    const { looked } = this;
    const verdict = this.#verdict();
    const findings = Object.fromEntries(this.#counted);
    const isCut = [...this.#byKind.values()].some((count) => count > MAX_ANOMALIES_PER_KIND);
    return produced(() => ({
      checker,
      verdict,
      looked,
      items,
      summary: this.#summary(verdict, items, good),
      anomalies: this.#anomalies,
      ...(this.#loss === undefined ? {} : { loss: this.#loss }),
      ...((this.#byKind.size > 1 || isCut) && { kinds: Object.fromEntries(this.#byKind) }),
      ...(this.#counted.size > 0 ? { findings } : {}),
      ...(this.#excused.size > 0 ? { excused: Object.fromEntries(this.#excused) } : {}),
      ...(details === undefined ? {} : { details }),
    }));
  }

  #verdict(): CheckVerdict {
    if (this.#byKind.size > 0) return 'violation';
    if (this.#unknown.length > 0) return 'unknown';
    return this.looked === 0 ? 'not-exercised' : 'pass';
  }

  #summary(verdict: CheckVerdict, items: string, good: string): string {
    switch (verdict) {
      case 'violation': {
        const kinds = [...this.#byKind].map(([kind, count]) => `${count} × ${kind}`).join(', ');
        return `${this.#anomalies[0]?.message ?? ''} (${kinds})`;
      }
      case 'unknown':
        return this.#unknown.join('; ');
      case 'not-exercised':
        return `there were no ${items} to check`;
      default:
        return `${good} (${describeLooked(this.looked, items)})`;
    }
  }
}

/** `items` is a plural phrase without a regular singular, such as `history entries`. A single item is therefore written as `nodes: 1`. */
export function describeLooked(looked: number, items: string): string {
  return looked === 1 ? `${items}: 1` : `${looked} ${items}`;
}

/** A command prints so many anomalies at most. */
export const MOST_SHOWN = 5;

/** Writes the result of a check of a history's file as lines of text. The events of the nemesis have no number there. */
export function describeResult({ verdict, summary, anomalies }: CheckResult): string[] {
  const lines = [`${verdict}: ${summary}`];
  for (const [at, { message, entries }] of anomalies.slice(0, MOST_SHOWN).entries()) {
    if (at > 0) lines.push(`also: ${message}`);
    lines.push(`  events ${entries.map((entry) => entry + 1).join(', ')} of the clients`);
  }
  if (anomalies.length > MOST_SHOWN) lines.push(`and ${anomalies.length - MOST_SHOWN} more`);
  return lines;
}

/** As the beginning of a sentence. A name such as `setData`, `nn3` or `db-lose-reply` keeps its letters. */
export function sentenceCase(text: string): string {
  return text.replace(/^[a-z]+(?![A-Za-z0-9-])/, (word) => {
    return word.charAt(0).toUpperCase() + word.slice(1);
  });
}

/** `12.481 s` */
export function formatTime(ns: number): string {
  if (Number.isNaN(ns)) return 'an unknown time';
  const ms = Math.round(ns / 1e6);
  const fraction = String(ms % 1000).padStart(3, '0');
  return `${Math.floor(ms / 1000)}.${fraction} s`;
}

export function field(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  return (value as Readonly<Record<string, unknown>>)[name];
}

export function textField(value: unknown, name: string): string | undefined {
  const found = field(value, name);
  return typeof found === 'string' ? found : undefined;
}

/** The node of a client that the harness opened for the final operations, whose ids end with `@node`. */
export function finalNodeOf(
  client: number | undefined,
  op: string | undefined,
): number | undefined {
  const node = (client ?? 0) - FINAL_CLIENT_ID;
  return node > 0 && op?.endsWith(`@${node}`) === true ? node : undefined;
}

/** The client's name from the plan; the process if the history has no clients. */
export function clientOf({ client, process, processName, op }: HistoryEntry): string {
  const node = finalNodeOf(client, op);
  if (node !== undefined) return `the final reader of node ${node}`;
  return client === undefined ? `process ${processName ?? process}` : `client ${client}`;
}

/** `nodes 1 and 3` */
export function nodeList(nodes: Iterable<number>, word: NodeWord): string {
  const sorted = [...nodes].sort((a, b) => a - b);
  if (sorted.length === 0) return `no ${word}`;
  if (sorted.length === 1) return `${word} ${sorted[0]}`;
  return `${word}s ${sorted.slice(0, -1).join(', ')} and ${sorted.at(-1)}`;
}

/** `servers 1 and 3` */
export const serversOf = (nodes: Iterable<number>): string => nodeList(nodes, 'server');

/** `by server 2 at 12.481 s`. A checker that a test file can use passes the word `node`. */
export function whenAndWhere(
  entry: { readonly node?: number | undefined; readonly time: number },
  word: NodeWord = 'server',
): string {
  const node = entry.node === undefined ? '' : `by ${word} ${entry.node} `;
  return `${node}at ${formatTime(entry.time)}`;
}

export function quorumOf(servers: number): number {
  return Math.floor(servers / 2) + 1;
}
