/** Plays a message trace when its fold opens. The picture, the list of messages and the nodes' output follow one time. */
import { firstIndex } from '../../base/search.ts';
import { mentionsOf, wordsOfMessage } from '../../harness/messages/mentions.ts';
import {
  type MessageTrace,
  TEST_ENDPOINT,
  type TracedMessage,
} from '../../harness/messages/message-trace.ts';
import { formatTime } from '../format.ts';
import type { PayloadLine } from '../payload.ts';
import { endpointName } from './items.ts';
import { lineElements, logBox, make, markedLines, scrollToMarks, violationRows } from './logs.ts';
import { arrangeColumns, isOfTest } from './message-layout.ts';
import { drawMoment, type Moment } from './message-stage.ts';
import { Playback, prefersReducedMotion } from './playback.ts';
import type { Item, Scene } from './scene.ts';
import type { PageState } from './state.ts';

const LEAD_US = 500_000;
/** Playing begins at the last fault, but at most so long before the violation. */
const LONGEST_US = 10_000_000;
/** Around the violation, only this share of a simulated second passes in a second. */
const SLOW = { pace: 0.2, beforeUs: 1_200_000, afterUs: 500_000 };

interface Row {
  /** Nanoseconds. */
  readonly time: number;
  readonly kind: '' | 'late' | 'lost' | 'fault' | 'out';
  readonly text: string;
  readonly isExample?: boolean;
  readonly message?: TracedMessage;
}

export function playMessages(
  root: HTMLDetailsElement,
  scene: Scene,
  trace: MessageTrace,
  state: PageState,
): void {
  const find = <T extends HTMLElement>(selector: string): T => root.querySelector(selector) as T;
  const { payload } = scene;
  const { fromUs, toUs, nodeNames } = trace;
  const anomaly = payload.anomalies[payload.main];
  const violationUs = Math.min(
    toUs,
    Math.min(anomaly?.time ?? Infinity, payload.example?.to ?? Infinity) / 1000,
  );
  const faultsUs = payload.faults
    .map(({ applied }) => (applied ?? Infinity) / 1000)
    .filter((us) => us < violationUs);
  const causeUs = Math.max(violationUs - LONGEST_US, ...faultsUs) - LEAD_US;
  const startUs = Math.max(fromUs, Math.min(causeUs, violationUs - SLOW.beforeUs));
  const output = markedLines(payload).filter(({ level }) => level !== 'debug');
  const outputElements = (line: PayloadLine): HTMLElement[] =>
    lineElements(line, nodeNames[line.node - 1] ?? line.source ?? TEST_ENDPOINT);
  const hasPrograms = trace.messages.some(({ from }) => from === TEST_ENDPOINT);
  const slider = find<HTMLInputElement>('[type=range]');
  const choice = find<HTMLSelectElement>('select');
  const withTest = find<HTMLInputElement>('[type=checkbox]');
  const isCall = ({ from, to }: TracedMessage): boolean => isOfTest(from) || isOfTest(to);
  choice.append(...nodeNames.map((name) => new Option(name)));
  withTest.checked = !hasPrograms || trace.messages.every(isCall);
  slider.min = `${fromUs}`;
  slider.max = `${toUs}`;
  const allRows = listRows(scene, trace);
  // Other messages may come between those of the example, so these have a list of their own.
  const exampleRows = allRows.filter(({ isExample }) => isExample);
  const nowUs = (): number => Math.max(fromUs, Math.min(toUs, (state.now.player ?? 0) / 1000));
  const at = (us: number): { player: number } => ({ player: Math.round(us * 1000) });
  /** The time that playing has reached. Any other time was chosen by the reader, and stops it. */
  let playedTo: number | null = null;
  let chosen: Pick<Moment, 'trace' | 'columns'>;
  let rows: readonly Row[] = [];
  /** The lists are made anew only when the time has passed one of their rows. */
  let passed = '';

  function choose(): void {
    const node = choice.selectedIndex;
    const messages = trace.messages
      .filter((message) => withTest.checked || !isCall(message))
      .filter(({ from, to }) => node === 0 || from === node || to === node);
    const columns = arrangeColumns(payload, messages, violationUs);
    chosen = { trace: { ...trace, messages }, columns };
    const shown = new Set(messages);
    rows = allRows.filter(({ message }) => message === undefined || shown.has(message));
    passed = '';
  }

  function show(): void {
    if (state.now.player === null) return;
    const atUs = nowUs();
    const time = Math.round(atUs * 1000);
    const isOut = atUs >= violationUs;
    const apart = drawMoment(find('canvas'), { ...chosen, scene, atUs, isOut });
    find('.caption').textContent = isOut ? (anomaly?.message ?? '') : apart;
    find('.caption').classList.toggle('out', isOut);
    find('output').textContent = formatTime(time);
    slider.value = `${atUs}`;
    const counts = [rows, exampleRows, output].map((list) =>
      firstIndex(list.length, (place) => (list[place]?.time ?? 0) > time),
    );
    if (counts.join() === passed) return;
    passed = counts.join();
    const title = output.length === 0 ? 'The programs printed nothing' : 'Output';
    const about = `Messages that contain ${payload.example?.word}, the value of the failing operation`;
    find('#example-messages').replaceChildren(
      ...(exampleRows.length === 0 ? [] : [logBox(about, exampleRows, time, rowElements)]),
    );
    find('#traffic').replaceChildren(
      logBox('Messages and faults', rows, time, rowElements),
      ...(hasPrograms || output.length > 0 ? [logBox(title, output, time, outputElements)] : []),
    );
    scrollToMarks(root, 0.75);
  }

  function advance(passedMs: number): void {
    const beforeUs = nowUs();
    const isSlow = beforeUs >= violationUs - SLOW.beforeUs && beforeUs < violationUs + SLOW.afterUs;
    const nextUs = beforeUs + passedMs * 1000 * (isSlow ? SLOW.pace : 1);
    // It stops where the violation shows, and at the end.
    const stopUs = beforeUs < violationUs ? violationUs : toUs;
    playedTo = at(Math.min(Math.ceil(nextUs), stopUs)).player;
    state.amend({ player: playedTo });
    if (nextUs >= stopUs) playback.isPlaying = false;
  }

  function redraw(): void {
    passed = '';
    show();
  }

  const playback = new Playback(advance, (isPlaying) => {
    find('button').textContent = isPlaying ? 'Pause' : 'Play';
  });
  state.bind(choice);
  state.bind(withTest);
  let isOpen = false;
  state.subscribe(({ player }, changed) => {
    if (changed('controls')) choose();
    if (changed('player') && player !== playedTo) playback.isPlaying = false;
    if (isOpen !== (player !== null)) {
      isOpen = !isOpen;
      root.open = isOpen;
      passed = '';
    }
    if (changed('controls', 'player')) show();
  });
  root.addEventListener('toggle', () => {
    // The state has opened or closed the fold, and not the reader.
    if (root.open === isOpen) return;
    const { selection, moment } = state.now;
    const stillUs =
      selection?.kind === 'message'
        ? moment / 1000
        : prefersReducedMotion()
          ? violationUs
          : undefined;
    state.go(root.open ? at(stillUs ?? startUs) : { player: null });
    playback.isPlaying = root.open && stillUs === undefined;
    if (root.open) root.scrollIntoView({ block: 'nearest' });
  });
  find('button').addEventListener('click', () => {
    if (nowUs() >= toUs) state.go(at(startUs));
    playback.isPlaying = !playback.isPlaying;
  });
  slider.addEventListener('input', () => state.go(at(Number(slider.value)), 'player'));
  for (const button of root.querySelectorAll<HTMLButtonElement>('[name=earlier], [name=later]')) {
    button.addEventListener('click', () => {
      const stopsUs = rows
        .filter(
          ({ kind, isExample }) =>
            button.value === 'any' || isExample || (kind !== '' && kind !== 'late'),
        )
        .map(({ time }) => time / 1000);
      const earlierUs = stopsUs.findLast((us) => us < nowUs()) ?? fromUs;
      const laterUs = stopsUs.find((us) => us > nowUs()) ?? toUs;
      state.go(at(button.name === 'earlier' ? earlierUs : laterUs), 'player');
    });
  }
  new ResizeObserver(redraw).observe(find('.toolbar'));
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
}

function listRows({ payload, items }: Scene, trace: MessageTrace): readonly Row[] {
  const { faults, example } = payload;
  const marked = example && mentionsOf(example, trace.messages, wordsOfMessage);
  const row = (time: number, kind: Row['kind'], text: string): Row => ({ time, kind, text });
  const rows = trace.messages.map((message, index): Row => {
    const { time, fate = '', text } = items.message[index] as Item;
    return { ...row(time, fate, text), message, isExample: marked?.has(message) === true };
  });
  for (const { kind, nodes, begun, verified, healed, evidence } of faults) {
    const fault =
      nodes.length === 0
        ? kind
        : `${kind} of ${nodes.map((node) => endpointName(trace, node)).join(', ')}`;
    if (begun !== null) rows.push(row(begun, 'fault', `${fault} begins`));
    if (verified !== null) rows.push(row(verified, 'fault', `${fault} is verified: ${evidence}`));
    if (healed !== null) rows.push(row(healed, 'fault', `${fault} ends`));
  }
  rows.push(...violationRows(payload));
  return rows.filter(({ time }) => time <= trace.toUs * 1000).sort((a, b) => a.time - b.time);
}

function rowElements({ time, kind, text, isExample = false }: Row): HTMLElement[] {
  const row = make('p', make('time', formatTime(time)), ` ${text}`);
  row.dataset.kind = kind;
  row.classList.toggle('example', isExample);
  return [row];
}
