/** The share of the forks that fail, by the time at which they leave the run, and the moment from which most of them do. */
import { formatTime } from '../format.ts';
import { gutterText, panelTitle, type Scene, TITLE_HEIGHT } from './scene.ts';

export function drawCertainty(scene: Scene): void {
  const { pen, theme, view, layout, payload } = scene;
  if (payload.certainty === null) return;
  const { time, curve } = payload.certainty;
  const panel = layout.certainty;
  const [top, bottom] = [panel.top + TITLE_HEIGHT + 4, panel.top + panel.height];
  panelTitle(
    scene,
    panel,
    'Reruns',
    'how many fail if they continue from this time with other random choices and no new faults',
  );
  gutterText(scene, 'all fail', top);
  gutterText(scene, 'none', bottom);
  pen.save();
  pen.beginPath();
  pen.rect(view.left, 0, view.width, layout.height);
  pen.clip();
  pen.fillStyle = theme.line;
  for (const y of [top, bottom]) pen.fillRect(view.left, y, view.width, 1);
  const points = curve.map(
    (point) => [view.x(point.time), bottom - (point.failed / point.runs) * (bottom - top)] as const,
  );
  pen.strokeStyle = pen.fillStyle = theme.violation;
  pen.lineWidth = 1.5;
  pen.beginPath();
  for (const [x, y] of points) pen.lineTo(x, y);
  pen.stroke();
  // The tint continues the last point to the edge, because a violation that is certain stays so.
  const right = view.left + view.width;
  pen.lineTo(right, points.at(-1)?.[1] ?? bottom);
  pen.lineTo(right, bottom);
  pen.lineTo(points[0]?.[0] ?? right, bottom);
  pen.globalAlpha = 0.14;
  pen.fill();
  pen.globalAlpha = 1;
  for (const [x, y] of points) pen.fillRect(x - 2, y - 2, 4, 4);
  if (time >= view.from && time <= view.to) drawMoment(scene, time, top, bottom);
  pen.restore();
}

function drawMoment(scene: Scene, time: number, top: number, bottom: number): void {
  const { pen, view, layout } = scene;
  const x = Math.round(view.x(time));
  pen.setLineDash([5, 4]);
  pen.beginPath();
  pen.moveTo(x, top);
  pen.lineTo(x, layout.height - 20);
  pen.stroke();
  const text = `certain from ${formatTime(time)}`;
  pen.font = '700 11px system-ui, sans-serif';
  pen.textAlign = 'left';
  // The curve is high to the right of the moment, and low to its left.
  const { width } = pen.measureText(text);
  const fitsRight = x + 6 + width <= view.left + view.width;
  pen.fillText(text, fitsRight ? x + 6 : x - 6 - width, fitsRight ? bottom - 8 : top + 9);
}
