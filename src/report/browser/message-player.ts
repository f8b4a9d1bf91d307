/** Plays a message trace when its fold opens. The picture, the list of messages and the nodes' output follow one time. */
import { firstIndex } from '../../base/search.ts';
import { mentionsOf, wordsOfMessage } from '../../harness/messages/mentions.ts';
import {
  type Endpoint,
  type MessageTrace,
  TEST_ENDPOINT,
  type TracedMessage,
} from '../../harness/messages/message-trace.ts';
import { formatDuration, formatTime } from '../format.ts';
import type { Payload, PayloadLine } from '../payload.ts';
import { lineElements, logBox, make, markedLines, scrollToMarks, violationRows } from './logs.ts';
import { arrangeColumns, isOfTest } from './message-layout.ts';
import { drawMoment, type Moment } from './message-stage.ts';
import { Playback, prefersReducedMotion } from './playback.ts';
import type { Scene } from './scene.ts';

const LEAD_US = 500_000;
/** Playing begins at the last fault, but at most so long before the violation. */
const LONGEST_US = 10_000_000;
/** Around the violation, only this share of a simulated second passes in a second. */
const SLOW = { pace: 0.2, beforeUs: 1_200_000, afterUs: 500_000 };
/** A message that took longer shows how long. */
const LATE_US = 150_000;

interface Row {
  /** Nanoseconds. */
  readonly time: number;
  readonly kind: '' | 'late' | 'lost' | 'fault' | 'out';
  readonly text: string;
  readonly isExample?: boolean;
}

export function playMessages(root: HTMLDetailsElement, scene: Scene, trace: MessageTrace): void {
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
  let nowUs = startUs;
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
    rows = listRows(payload, chosen.trace);
  }

  function show(atUs: number): void {
    nowUs = atUs;
    if (!root.open) return;
    const time = Math.round(atUs * 1000);
    const isOut = atUs >= violationUs;
    const apart = drawMoment(find('canvas'), { ...chosen, scene, atUs, isOut });
    find('.caption').textContent = isOut ? (anomaly?.message ?? '') : apart;
    find('.caption').classList.toggle('out', isOut);
    find('output').textContent = formatTime(time);
    slider.value = `${atUs}`;
    const counts = [rows, output].map((list) =>
      firstIndex(list.length, (at) => (list[at]?.time ?? 0) > time),
    );
    if (counts.join() === passed) return;
    passed = counts.join();
    const title = output.length === 0 ? 'The programs printed nothing' : 'Output';
    find('.logs').replaceChildren(
      logBox('Messages and faults', rows, time, rowElements),
      ...(hasPrograms || output.length > 0 ? [logBox(title, output, time, outputElements)] : []),
    );
    scrollToMarks(root, 0.75);
  }

  function advance(passedMs: number): void {
    const isSlow = nowUs >= violationUs - SLOW.beforeUs && nowUs < violationUs + SLOW.afterUs;
    const nextUs = nowUs + passedMs * 1000 * (isSlow ? SLOW.pace : 1);
    // It stops where the violation shows, and at the end.
    const stopUs = nowUs < violationUs ? violationUs : toUs;
    if (nextUs < stopUs) show(nextUs);
    else stopAt(stopUs);
  }

  function stopAt(atUs: number): void {
    playback.isPlaying = false;
    show(Math.max(fromUs, atUs));
  }

  function redraw(): void {
    passed = '';
    show(nowUs);
  }

  const playback = new Playback(advance, (isPlaying) => {
    find('button').textContent = isPlaying ? 'Pause' : 'Play';
  });
  choose();
  root.addEventListener('toggle', () => {
    show(prefersReducedMotion() ? violationUs : startUs);
    playback.isPlaying = root.open && !prefersReducedMotion();
    if (root.open) root.scrollIntoView({ block: 'nearest' });
  });
  find('button').addEventListener('click', () => {
    if (nowUs >= toUs) nowUs = startUs;
    playback.isPlaying = !playback.isPlaying;
  });
  slider.addEventListener('input', () => stopAt(Number(slider.value)));
  for (const button of root.querySelectorAll<HTMLButtonElement>('[name=earlier], [name=later]')) {
    button.addEventListener('click', () => {
      const stopsUs = rows
        .filter(
          ({ kind, isExample }) =>
            button.value === 'any' || isExample || (kind !== '' && kind !== 'late'),
        )
        .map(({ time }) => time / 1000);
      if (button.name === 'earlier') stopAt(stopsUs.findLast((us) => us < nowUs) ?? fromUs);
      else stopAt(stopsUs.find((us) => us > nowUs) ?? toUs);
    });
  }
  root.addEventListener('change', ({ target }) => {
    if (target === slider) return;
    choose();
    redraw();
  });
  // The arrow keys belong to the slider and the menu here, and not to the timeline.
  root.addEventListener('keydown', (event) => {
    if (event.key.startsWith('Arrow')) event.stopPropagation();
  });
  new ResizeObserver(redraw).observe(find('.toolbar'));
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
}

function listRows(payload: Payload, trace: MessageTrace): readonly Row[] {
  const { faults, example } = payload;
  const marked = example && mentionsOf(example, trace.messages, wordsOfMessage);
  const name = (end: Endpoint): string =>
    typeof end === 'number' ? (trace.nodeNames[end - 1] ?? '') : end;
  const row = (time: number, kind: Row['kind'], text: string): Row => ({ time, kind, text });
  const rowOf = ({ from, to, text, detail = '', sentUs, arrivedUs }: TracedMessage): Row => {
    const words = `${name(from)} → ${name(to)}  ${text} ${detail}`.trimEnd();
    if (arrivedUs === null) return row(sentUs * 1000, 'lost', `${words} (never arrived)`);
    if (arrivedUs - sentUs < LATE_US) return row(sentUs * 1000, '', words);
    const duration = formatDuration((arrivedUs - sentUs) * 1000);
    return row(sentUs * 1000, 'late', `${words} (took ${duration})`);
  };
  const rows = trace.messages.map(
    (one): Row => ({ ...rowOf(one), isExample: marked?.has(one) === true }),
  );
  for (const { kind, nodes, begun, verified, healed, evidence } of faults) {
    const fault = nodes.length === 0 ? kind : `${kind} of ${nodes.map(name).join(', ')}`;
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
