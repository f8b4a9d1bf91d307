/**
 * Transactions that append to lists and read whole lists. Every element is appended once. So a read shows the
 * order of all appends up to the last one that it saw.
 */
import type { History } from '../history/columns.ts';
import { IntList } from '../history/int-list.ts';
import { canonicalText, Values } from '../history/values.ts';
import { isRead, type Micro, microsIn, outcomeOf, showKey, TransactionError } from './input.ts';
import type { AnomalyName } from './levels.ts';
import { beginningOf, type Read, Recovered } from './versions.ts';

/** With `isDirty`, reads ignore elements that may never have been committed. */
export function recoverLists(history: History, { isDirty }: { isDirty: boolean }): Recovered {
  return new Lists(history, isDirty).recover();
}

const NONE = -1;

/** The elements of all lists, as columns. */
class Elements {
  readonly value = new IntList();
  /** Row of the transaction that appended it; NONE if it was read and never appended. */
  readonly row = new IntList();
  /** NONE if that transaction failed. */
  readonly version = new IntList();
  /** Number of elements that the same transaction had appended to the list before. */
  readonly index = new IntList();
  /** The element that the same transaction appended to the list next, or NONE. */
  readonly next = new IntList();
  /** Row of the first read that has it, or NONE. */
  readonly readBy = new IntList();

  add(value: number, row: number, version: number, index: number): number {
    this.row.push(row);
    this.version.push(version);
    this.index.push(index);
    this.next.push(NONE);
    this.readBy.push(NONE);
    return this.value.push(value);
  }
}

interface List {
  readonly key: number;
  /** All appended elements, by value. */
  readonly byValue: Map<number, number>;
  /** The list as the longest read so far shows it. */
  readonly elements: number[];
  // The appends and reads of the current transaction.
  turn: number;
  appended: number;
  lastAppended: number;
  seen: number;
  read: Read;
}

class Lists {
  readonly #history: History;
  readonly #isDirty: boolean;
  readonly #recovered: Recovered;
  readonly #keys = new Values();
  readonly #values = new Values();
  readonly #lists: List[] = [];
  readonly #elements = new Elements();
  /** Counts the transactions of both passes. */
  #turn = 0;

  constructor(history: History, isDirty: boolean) {
    this.#history = history;
    this.#recovered = new Recovered(microsIn(history, 'append'));
    this.#isDirty = isDirty;
  }

  recover(): Recovered {
    const recovered = this.#recovered;
    for (let row = 0; row < this.#history.count; row++) this.#addAppends(row);
    for (let node = 0; node < recovered.count; node++) {
      if (outcomeOf(this.#history, recovered.rowOf(node)) === 'ok') this.#addReads(node);
    }
    return recovered;
  }

  #listOf(name: unknown): List {
    const id = this.#keys.idOf(name);
    let list = this.#lists[id];
    if (list === undefined) {
      const key = this.#recovered.addKey(name);
      list = {
        key,
        byValue: new Map(),
        elements: [],
        turn: NONE,
        appended: 0,
        lastAppended: NONE,
        seen: NONE,
        read: NONE,
      };
      this.#lists[id] = list;
    }
    if (list.turn !== this.#turn) {
      list.turn = this.#turn;
      list.appended = 0;
      list.seen = NONE;
    }
    return list;
  }

  #addAppends(row: number): void {
    const elements = this.#elements;
    const isFailed = outcomeOf(this.#history, row) === 'fail';
    if (!isFailed) this.#recovered.addTransaction(row);
    this.#turn++;
    for (const micro of this.#recovered.microsOf(row)) {
      if (isRead(micro)) continue;
      const list = this.#listOf(micro[1]);
      const index = list.appended++;
      let version = NONE;
      if (index > 0) version = elements.version.at(list.lastAppended);
      else if (!isFailed) version = this.#recovered.addWrite(list.key);
      const element = elements.add(this.#values.idOf(micro[2] ?? null), row, version, index);
      if (index > 0) elements.next.set(list.lastAppended, element);
      list.lastAppended = element;
      this.#addElement(list, element);
    }
  }

  /** An element of a failed transaction may be appended again. Then a read of it refers to the later append. */
  #addElement(list: List, element: number): void {
    const { value, row, version } = this.#elements;
    const known = list.byValue.get(value.at(element));
    const mayExist = version.at(element) !== NONE;
    if (known !== undefined && (this.#isDirty || (mayExist && version.at(known) !== NONE))) {
      this.#recovered.unclear ??=
        `${this.#text(element)} is appended to ${this.#name(list)} twice ` +
        `(operations ${row.at(known)} and ${row.at(element)}), so a read does not show which append it saw`;
    }
    if (known === undefined || mayExist) list.byValue.set(value.at(element), element);
  }

  #addReads(node: number): void {
    const recovered = this.#recovered;
    const row = recovered.rowOf(node);
    const micros = recovered.microsOf(row);
    this.#turn++;
    for (let at = 0; at < micros.length; at++) {
      const micro = micros[at] as Micro;
      const list = this.#listOf(micro[1]);
      if (!isRead(micro)) {
        list.appended++;
        continue;
      }
      const values = this.#valuesOf(list, micro[2] ?? []);
      if (!this.#follow(list, values, row)) continue;
      const { length } = values;
      const foreign = length - list.appended;
      if (!this.#agreesWithItself(list, row, foreign)) {
        this.#report(
          'internal',
          [row],
          list,
          length,
          ', which does not fit what it appended itself',
        );
        continue;
      }
      if (list.seen !== foreign) this.#addRead(list, node, at, foreign);
      if (list.read === NONE || length === 0) continue;
      const last = this.#elements.version.at(list.elements[length - 1] as number);
      recovered.setReach(list.read, recovered.placeOf(last));
    }
  }

  /** `foreign` is the number of elements of other transactions that the read saw. */
  #addRead(list: List, node: number, micro: number, foreign: number): void {
    const elements = this.#elements;
    const row = this.#recovered.rowOf(node);
    if (list.seen !== NONE) {
      const why = ` after it had read ${this.#show(list, list.seen)}`;
      this.#report('non-repeatable-read', [row], list, foreign + list.appended, why);
    }
    list.seen = foreign;
    if (foreign === 0) {
      list.read = this.#recovered.addRead(node, micro, [beginningOf(list.key)]);
      return;
    }
    const last = list.elements[foreign - 1] as number;
    if (elements.next.at(last) !== NONE) {
      const why = ', and the transaction that appended the last of these appended more';
      this.#report('G1b', [row, elements.row.at(last)], list, foreign, why);
    }
    const version = elements.version.at(last);
    list.read = version === NONE ? NONE : this.#recovered.addRead(node, micro, [version]);
  }

  #valuesOf(list: List, values: unknown): readonly unknown[] {
    if (!Array.isArray(values)) {
      const text = canonicalText(values);
      throw new TransactionError(`${this.#name(list)} is read as ${text}, which is not a list`);
    }
    if (!this.#isDirty) return values;
    return values.filter((value) => {
      const element = list.byValue.get(this.#values.idOf(value ?? null));
      return (
        element === undefined || outcomeOf(this.#history, this.#elements.row.at(element)) === 'ok'
      );
    });
  }

  /** Compares a read with the reads before it. Returns false if it contradicts them. */
  #follow(list: List, values: readonly unknown[], row: number): boolean {
    for (let at = 0; at < values.length; at++) {
      const value = this.#values.idOf(values[at] ?? null);
      if (at === list.elements.length) this.#extend(list, value, row);
      const element = list.elements[at] as number;
      if (this.#elements.value.at(element) === value) continue;
      const why =
        `reads ${this.#name(list)} = [${values.map(canonicalText).join(', ')}], and another one reads ` +
        `${this.#show(list, at + 1)}: neither is a prefix of the other`;
      const rows = [row, this.#elements.readBy.at(element)];
      this.#recovered.badReads.push({ name: 'incompatible-order', rows, why });
      return false;
    }
    return true;
  }

  /** The longest read shows the order of the versions that it contains. */
  #extend(list: List, value: number, row: number): void {
    const elements = this.#elements;
    const element = list.byValue.get(value) ?? elements.add(value, NONE, NONE, 0);
    const length = list.elements.push(element);
    const writer = elements.row.at(element);
    if (elements.readBy.at(element) === NONE) elements.readBy.set(element, row);
    else
      this.#report(
        'duplicate-elements',
        writer === NONE || writer === row ? [row] : [row, writer],
        list,
        length,
        `, with ${this.#text(element)} in it twice`,
      );
    if (writer === NONE) {
      const why = `, and ${this.#text(element)} was never appended`;
      this.#report('unwritten-read', [row], list, length, why);
      return;
    }
    if (elements.version.at(element) === NONE) {
      const why = `, and ${this.#text(element)} comes from a transaction that failed`;
      this.#report('G1a', [row, writer], list, length, why);
      return;
    }
    this.#recovered.placeNext(elements.version.at(element));
    // The appends of one transaction are next to each other, in the order in which it made them.
    const before = length === 1 ? NONE : (list.elements[length - 2] as number);
    const due = before === NONE ? NONE : elements.next.at(before);
    if (due === NONE ? elements.index.at(element) === 0 : due === element) return;
    const other = before === NONE ? NONE : elements.row.at(before);
    const rows = other === NONE || other === writer ? [row, writer] : [row, writer, other];
    const why = ', where the appends of one transaction are not adjacent or are out of order';
    this.#report('G0', rows, list, length, why);
  }

  /** After the elements of others, a read must show exactly the transaction's own appends so far. */
  #agreesWithItself({ elements, appended }: List, reader: number, foreign: number): boolean {
    if (foreign < 0) return false;
    const { row, index } = this.#elements;
    for (let at = 0; at < foreign; at++)
      if (row.at(elements[at] as number) === reader) return false;
    for (let at = 0; at < appended; at++) {
      const element = elements[foreign + at] as number;
      if (row.at(element) !== reader || index.at(element) !== at) return false;
    }
    return true;
  }

  /** Reports a read of the first `length` elements of a list. */
  #report(
    name: AnomalyName,
    rows: readonly number[],
    list: List,
    length: number,
    why: string,
  ): void {
    this.#recovered.badReads.push({ name, rows, why: `reads ${this.#show(list, length)}${why}` });
  }

  #show(list: List, length: number): string {
    const texts = list.elements.slice(0, length).map((element) => this.#text(element));
    return `${this.#name(list)} = [${texts.join(', ')}]`;
  }

  #name({ key }: List): string {
    return showKey(this.#recovered.keys[key]);
  }

  #text(element: number): string {
    return canonicalText(this.#values.at(this.#elements.value.at(element)));
  }
}
