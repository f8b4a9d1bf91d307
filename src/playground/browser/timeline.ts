/** The strip below the match: successful and failed calls, elections, the visitor's acts, and the first violation. */

import { emptyCanvas } from '../../report/browser/canvas.ts';
import { letterOf } from '../acts.ts';
import type { Match } from '../match.ts';

const SLOT_US = 250_000;
/** The strip shows at least so much, so that it does not jump at the beginning. */
const SHORTEST_US = 30_000_000;

export function lengthOf(match: Match): number {
  return Math.max(SHORTEST_US, match.nowUs * 1.1);
}

export function drawTimeline(
  canvas: HTMLCanvasElement,
  match: Match,
  cursorUs: number,
  outUs: number | undefined,
): void {
  const { clientWidth: width, clientHeight: height } = canvas;
  const pen = emptyCanvas(canvas, width, height);
  const style = getComputedStyle(canvas);
  const color = (name: string): string => style.getPropertyValue(`--${name}`);
  const scale = width / lengthOf(match);
  const ground = height - 17;
  const slots = new Map<number, { ok: number; rest: number }>();
  for (const { endUs, type } of match.calls.between(0, match.nowUs)) {
    const slot = Math.floor(endUs / SLOT_US);
    const count = slots.get(slot) ?? { ok: 0, rest: 0 };
    if (type === 'ok') count.ok++;
    else count.rest++;
    slots.set(slot, count);
  }
  const slotWidth = Math.max(1.5, SLOT_US * scale - 1);
  for (const [slot, { ok, rest }] of slots) {
    const x = slot * SLOT_US * scale;
    pen.fillStyle = color('accent');
    pen.fillRect(x, ground - ok * 4, slotWidth, ok * 4);
    pen.fillStyle = color('trouble');
    pen.fillRect(x, ground - (ok + rest) * 4, slotWidth, rest * 4);
  }
  pen.font = `11px ${style.fontFamily}`;
  pen.textBaseline = 'bottom';
  let free = 0;
  for (const note of match.notes.between(0, match.nowUs)) {
    const x = note.atUs * scale;
    if (note.kind === 'leads') {
      pen.fillStyle = color('quiet');
      pen.fillRect(x, ground + 2, 1, height - ground - 2);
      if (x < free) continue;
      pen.fillText(letterOf(note.node), x + 4, height);
      free = x + 18;
    }
  }
  pen.fillStyle = color('ink');
  for (const { atUs } of match.acts) {
    pen.beginPath();
    pen.arc(atUs * scale, 4, 2.5, 0, 7);
    pen.fill();
  }
  pen.fillRect(cursorUs * scale - 0.75, 0, 1.5, height);
  if (outUs === undefined) return;
  const x = outUs * scale;
  pen.fillStyle = color('out');
  pen.fillRect(x - 1, 0, 2, height);
  pen.fillRect(x, ground + 2, 32, height - ground - 2);
  pen.fillStyle = color('page');
  pen.fillText('OUT', x + 4, height - 1);
}
