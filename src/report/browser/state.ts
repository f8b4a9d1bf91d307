/**
 * The one owner of what a report shows. Controls change the state, the parts of the page draw it, and the address of the page stores
 * it. So a reload or a copied link shows the same view, and the browser's Back button undoes a change.
 */
import type { Hit } from './scene.ts';
import type { TimeWindow } from './view.ts';

/** Times are nanoseconds. */
export interface State extends TimeWindow {
  /** The time of the logs that the page shows. */
  readonly moment: number;
  /** The finding that the reader has chosen. While it is null, the timeline frames the finding of the headline. */
  readonly finding: number | null;
  /** The item whose details are shown. It is never a finding, so that a finding keeps its frames while the reader looks around. */
  readonly selection: Hit | null;
  /** The time of the message player, or null while the player is closed. */
  readonly player: number | null;
  /** The values of the search box and of the filters by their names, except those that have their default. */
  readonly controls: Readonly<Record<string, string>>;
  /** The id of the section that a link led to, until the next change. */
  readonly section: string;
  /** Describes a part of the address that does not fit this run, until the next change. */
  readonly problem: string;
}

export interface Address {
  format(state: State): string;
  /** Whatever the address does not mention stays as it is in `base`. */
  parse(hash: string, base?: State): State;
}

type Listener = (state: State, changed: (...names: (keyof State)[]) => boolean) => void;

/** Browsers limit how often a page may replace its address. */
const REPLACE_EVERY_MS = 300;

export class PageState {
  readonly #address: Address;
  readonly #listeners: Listener[] = [];
  #now: State;
  #gesture: string | undefined;
  #timer: number | undefined;

  constructor(address: Address) {
    this.#address = address;
    this.#now = address.parse(location.hash);
    addEventListener('popstate', () => {
      clearTimeout(this.#timer);
      this.#timer = undefined;
      this.#gesture = undefined;
      this.#set(address.parse(location.hash));
    });
  }

  get now(): State {
    return this.#now;
  }

  /** Calls the listener at once, and after each change. */
  subscribe(listener: Listener): void {
    this.#listeners.push(listener);
    listener(this.#now, () => true);
  }

  /** Adds an entry to the browser's history. Consecutive changes with the same `gesture`, such as the steps of a drag, share one entry. */
  go(change: Partial<State>, gesture?: string): void {
    const next = { ...this.#now, section: '', problem: '', ...change };
    if (gesture !== undefined && gesture === this.#gesture) {
      this.amend(next);
      return;
    }
    this.#flush();
    const hash = this.#address.format(next);
    if (hash !== this.#address.format(this.#now)) {
      history.pushState(true, '', urlWith(hash));
      this.#gesture = gesture;
    }
    this.#set(next);
  }

  /** Changes the current entry of the history instead of adding an entry. */
  amend(change: Partial<State>): void {
    this.#timer ??= window.setTimeout(() => this.#flush(), REPLACE_EVERY_MS);
    this.#set({ ...this.#now, ...change });
  }

  /** Follows a link within the page, such as `#op=20` or `#faults`, and keeps the rest of the view. */
  follow(hash: string): void {
    this.go(this.#address.parse(hash, this.#now));
  }

  /** Keeps the value of a control in the state, under the control's name. The value that it has now is its default. */
  bind(control: HTMLInputElement | HTMLSelectElement): void {
    const { name } = control;
    const box = control instanceof HTMLInputElement && control.type === 'checkbox' ? control : null;
    const read = (): string => (box === null ? control.value : String(Number(box.checked)));
    const usual = read();
    control.addEventListener('input', () => {
      const { [name]: _, ...others } = this.#now.controls;
      const controls = read() === usual ? others : { ...others, [name]: read() };
      this.go({ controls }, control.type === 'search' ? name : undefined);
    });
    this.subscribe(({ controls: { [name]: value = usual } }) => {
      if (value === read()) return;
      if (box === null) control.value = value;
      else box.checked = value === '1';
      if (control instanceof HTMLSelectElement && control.selectedIndex < 0) control.value = usual;
    });
  }

  #flush(): void {
    if (this.#timer === undefined) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    history.replaceState(true, '', urlWith(this.#address.format(this.#now)));
  }

  #set(next: State): void {
    const before = this.#now;
    this.#now = next;
    for (const listener of this.#listeners)
      listener(next, (...names) => names.some((name) => next[name] !== before[name]));
  }
}

function urlWith(hash: string): string {
  const url = new URL(location.href);
  url.hash = hash;
  return url.href;
}
