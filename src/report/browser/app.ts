/** Starts the page's script: unpacks the data, draws the page's state, and lets the pointer, the keys and the links change it. */
import type { Payload } from '../payload.ts';
import { addressOf, linkTo } from './address.ts';
import { Chart } from './chart.ts';
import { choosing, revealing } from './choices.ts';
import { detailsOf, fillList, showDetails } from './details.ts';
import { Logs } from './logs.ts';
import { Marks } from './marks.ts';
import { playMessages } from './message-player.ts';
import { Minimap } from './minimap.ts';
import { Overview } from './overview.ts';
import { chosenIn, type Hit } from './scene.ts';
import { bindSearch } from './search-box.ts';
import { PageState, type State } from './state.ts';

const DRAG_MIN_PIXELS = 4;
const ZOOM_FACTOR = 0.6;
const COPIED_MS = 2_000;
/** In these elements the arrow keys scroll or move something else than the timeline. */
const WITH_OWN_ARROWS = '.scroll, .mono, pre, #matches, #messages';

function element<T extends HTMLElement>(id: string): T {
  return document.getElementById(id) as T;
}

async function readPayload(): Promise<Payload> {
  const packed = element('data').textContent ?? '';
  if (element('data').dataset.encoding === 'json') return JSON.parse(packed);
  const bytes = Uint8Array.from(atob(packed.trim()), (letter) => letter.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return JSON.parse(await new Response(stream).text());
}

class Page {
  readonly #chart: Chart;
  readonly #state: PageState;
  readonly #canvas = element<HTMLCanvasElement>('timeline-canvas');
  readonly #minimap: Minimap;
  readonly #marks: Marks;
  readonly #overview: Overview | undefined;
  #listTimer = 0;

  constructor(payload: Payload) {
    const isLead = element('timeline').classList.contains('lead');
    this.#chart = new Chart(this.#canvas, payload, !isLead, () => this.#afterDraw());
    const { scene } = this.#chart;
    const state = new PageState(addressOf(scene));
    this.#state = state;
    this.#minimap = new Minimap(element('minimap'), scene, state);
    this.#marks = new Marks(element('marks'), scene);
    if (isLead) {
      this.#overview = new Overview(element('overview'), scene, state);
      const plots = element<HTMLInputElement>('plots');
      state.bind(plots);
      state.subscribe(() => this.#chart.showPlots(plots.checked));
    }
    new Logs(element('logs'), payload, state);
    bindSearch(element('timeline'), scene, state, (hash) => this.#follow(hash));
    if (payload.messageTrace !== null)
      playMessages(element('messages'), scene, payload.messageTrace, state);
    state.subscribe((now, changed) => {
      if (changed('from', 'to', 'selection', 'finding', 'moment', 'controls')) this.#draw(now);
      if (changed('selection', 'finding', 'moment', 'problem')) this.#describe(now);
    });
    this.#listenToPointer();
    this.#listenToKeys();
    this.#listenToLinks();
  }

  #draw({ from, to, selection, finding, moment }: State): void {
    const { scene } = this.#chart;
    Object.assign(scene.view, { from, to });
    scene.selected = selection?.kind === 'op' ? selection.index : -1;
    scene.anomaly = finding ?? scene.payload.main;
    scene.moment = element('logs').hidden && selection === null ? null : moment;
    this.#chart.redraw();
  }

  #describe(state: State): void {
    const chosen = chosenIn(state);
    if (chosen === null) element('chosen').replaceChildren();
    else showDetails(element('chosen'), detailsOf(this.#chart.scene, chosen, state.moment));
    element('timeline-error').textContent = state.problem;
  }

  #afterDraw(): void {
    this.#overview?.draw();
    this.#minimap.draw();
    this.#marks.draw();
    clearTimeout(this.#listTimer);
    this.#listTimer = setTimeout(
      () => fillList(this.#chart.scene, element('list-body'), element('list-caption')),
      120,
    );
  }

  #listenToPointer(): void {
    const canvas = this.#canvas;
    const { scene } = this.#chart;
    let down: { x: number; from: number; to: number; isPan: boolean; gesture: string } | null =
      null;
    canvas.addEventListener('pointerdown', (event) => {
      if (event.button !== 0 || event.offsetX < scene.view.left) return;
      canvas.setPointerCapture(event.pointerId);
      const { from, to } = scene.view;
      down = {
        x: event.offsetX,
        from,
        to,
        isPan: event.shiftKey,
        gesture: `drag ${event.timeStamp}`,
      };
    });
    canvas.addEventListener('pointermove', (event) => {
      scene.cursorX = event.offsetX;
      const moved = down === null ? 0 : event.offsetX - down.x;
      if (down?.isPan === true) {
        const shift = (-moved / scene.view.width) * (down.to - down.from);
        this.#state.go(scene.view.within(down.from + shift, down.to + shift), down.gesture);
      } else if (down !== null && Math.abs(moved) >= DRAG_MIN_PIXELS) {
        this.#chart.band = [down.x, event.offsetX];
      }
      this.#showTip(
        down === null ? this.#chart.hit(event.offsetX, event.offsetY) : undefined,
        event,
      );
      this.#chart.redraw();
    });
    canvas.addEventListener('pointerup', (event) => {
      const band = this.#chart.band;
      this.#chart.band = null;
      if (band !== null) {
        const times = band.map((x) => scene.view.time(x)).sort((a, b) => a - b);
        this.#state.go(scene.view.within(times[0] as number, times[1] as number));
      } else if (down !== null && !down.isPan) {
        const hit = this.#chart.hit(event.offsetX, event.offsetY);
        const moment = scene.view.moment(event.offsetX);
        this.#state.go({
          ...{ moment, selection: null },
          ...(hit !== undefined && choosing(scene, hit, this.#state.now)),
          // A fault lasts for a while, and the click says which part of it the logs should show.
          ...(hit?.kind === 'fault' && { moment }),
          ...(hit?.kind === 'finding' && revealing(scene, hit, scene.view)),
        });
      }
      down = null;
      this.#chart.redraw();
    });
    canvas.addEventListener('pointerleave', () => {
      scene.cursorX = null;
      this.#showTip(undefined);
      this.#chart.redraw();
    });
    canvas.addEventListener('dblclick', () => this.#state.go(scene.view.whole));
    canvas.addEventListener('wheel', (event) => this.#onWheel(event), { passive: false });
  }

  /** Let the page scroll if the pointer is over the names, or if the view cannot zoom out further. */
  #onWheel(event: WheelEvent): void {
    const { view } = this.#chart.scene;
    if (event.offsetX < view.left) return;
    const isSideways = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
    if (isSideways) {
      event.preventDefault();
      this.#state.go(view.panned(((event.deltaX || event.deltaY) / view.width) * 0.8), 'wheel');
      return;
    }
    if (event.deltaY > 0 && view.isFitted) return;
    event.preventDefault();
    const factor = 1.0018 ** Math.max(-400, Math.min(400, event.deltaY));
    this.#state.go(view.zoomed(factor, view.time(event.offsetX)), 'wheel');
  }

  #showTip(hit: Hit | undefined, event?: PointerEvent): void {
    const tip = element('tip');
    this.#canvas.style.cursor = hit === undefined ? 'crosshair' : 'pointer';
    tip.hidden = hit === undefined;
    if (hit === undefined || event === undefined) return;
    const { scene } = this.#chart;
    showDetails(tip, detailsOf(scene, hit, scene.view.time(event.offsetX)));
    const { width, height } = tip.getBoundingClientRect();
    const x =
      event.clientX + 16 + width > innerWidth ? event.clientX - width - 12 : event.clientX + 16;
    const y = Math.min(event.clientY + 14, innerHeight - height - 8);
    tip.style.transform = `translate(${Math.max(4, x)}px, ${Math.max(4, y)}px)`;
  }

  #follow(hash: string): void {
    this.#state.follow(hash);
    jumpTo(element(this.#state.now.section || 'timeline'));
  }

  #stepFinding(step: number): void {
    const { scene } = this.#chart;
    const count = scene.payload.anomalies.length;
    if (count === 0) return;
    const start = scene.anomaly < 0 && step < 0 ? 0 : scene.anomaly;
    this.#follow(linkTo(scene, { kind: 'finding', index: (start + step + count) % count }));
  }

  /** A button of the toolbar names the key that does the same. */
  #listenToKeys(): void {
    const { view } = this.#chart.scene;
    const state = this.#state;
    const actions = new Map<string, () => void>([
      ['n', () => this.#stepFinding(1)],
      ['p', () => this.#stepFinding(-1)],
      ['f', () => state.go(view.whole)],
      ['/', () => element('search').focus()],
      ['+', () => state.go(view.zoomed(ZOOM_FACTOR), 'zoom')],
      ['=', () => state.go(view.zoomed(ZOOM_FACTOR), 'zoom')],
      ['-', () => state.go(view.zoomed(1 / ZOOM_FACTOR), 'zoom')],
      ['ArrowLeft', () => state.go(view.panned(-0.2), 'pan')],
      ['ArrowRight', () => state.go(view.panned(0.2), 'pan')],
      ['Escape', () => state.go({ selection: null, finding: null })],
    ]);
    addEventListener('keydown', (event) => {
      const target = event.target as Element;
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      if (target.matches('select, [type=search]')) return;
      const { top, bottom } = this.#canvas.getBoundingClientRect();
      const mayPan = bottom > 0 && top < innerHeight && target.closest(WITH_OWN_ARROWS) === null;
      if (event.key.startsWith('Arrow') && !mayPan) return;
      const action = actions.get(event.key);
      if (action === undefined) return;
      event.preventDefault();
      action();
    });
    for (const button of document.querySelectorAll<HTMLElement>('[data-key]'))
      button.addEventListener('click', () => actions.get(button.dataset.key ?? '')?.());
  }

  #listenToLinks(): void {
    addEventListener('click', (event) => {
      const link = (event.target as Element).closest<HTMLElement>('a[href^="#"], [data-link]');
      if (link === null || event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      this.#follow(link.dataset.link ?? link.getAttribute('href') ?? '');
    });
    const arrive = (): void => {
      const { section, player } = this.#state.now;
      const hasPlayer = player !== null && element('messages') !== null;
      if (location.hash !== '') jumpTo(element(section || (hasPlayer ? 'messages' : 'timeline')));
    };
    // For an entry that the page has added to the history, the browser restores the position.
    addEventListener('hashchange', () => history.state === null && arrive());
    arrive();
  }
}

/** Opens the folds around the target. The timeline does not move if its controls and its drawing are on the screen already. */
function jumpTo(target: HTMLElement | null): void {
  if (target === null) return;
  for (let part = target.parentElement; part !== null; part = part.parentElement)
    if (part instanceof HTMLDetailsElement) part.open = true;
  const isTimeline = target.id === 'timeline';
  const end = element('chosen').getBoundingClientRect().bottom;
  if (isTimeline && target.getBoundingClientRect().top >= -1 && end <= innerHeight) return;
  (target.parentElement?.matches('.folded') ? target.parentElement : target).scrollIntoView();
  if (target.contains(document.activeElement)) return;
  // As after any link within a page, the Tab key goes on from the target.
  target.tabIndex = -1;
  target.focus({ preventScroll: true });
}

function listenToCopies(): void {
  for (const button of document.querySelectorAll<HTMLElement>('.command button')) {
    const code = button.previousElementSibling as HTMLElement;
    button.addEventListener('click', () => void copy(code, button));
  }
}

async function copy(code: HTMLElement, button: HTMLElement): Promise<void> {
  try {
    await navigator.clipboard.writeText(code.textContent);
    button.textContent = 'Copied';
  } catch {
    // The browser denied access, or has no clipboard API because the report is served over plain HTTP.
    getSelection()?.selectAllChildren(code);
    button.textContent = 'Selected: press Ctrl-C';
  }
  setTimeout(() => {
    button.textContent = 'Copy';
  }, COPIED_MS);
}

document.documentElement.classList.add('scripted');
listenToCopies();
if (document.getElementById('data') !== null) {
  readPayload()
    .then((payload) => {
      new Page(payload);
      document.documentElement.dataset.ready = 'yes';
    })
    .catch((error: unknown) => {
      element('timeline-error').textContent = `The timeline cannot be drawn: ${String(error)}`;
    });
}
