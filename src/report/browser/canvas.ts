/** Prepares a canvas for the resolution of the screen. */

export type Pen = CanvasRenderingContext2D;

/** Returns the pen for an empty canvas of that size, in CSS pixels. */
export function emptyCanvas(canvas: HTMLCanvasElement, width: number, height: number): Pen {
  const scale = devicePixelRatio || 1;
  const [w, h] = [Math.round(width * scale), Math.round(height * scale)];
  if (canvas.width !== w) canvas.width = w;
  if (canvas.height !== h) canvas.height = h;
  const pen = canvas.getContext('2d') as Pen;
  pen.setTransform(scale, 0, 0, scale, 0, 0);
  pen.clearRect(0, 0, width, height);
  return pen;
}

/** The same for a canvas that has this height and fills the width of its parent. */
export function emptyStrip(canvas: HTMLCanvasElement, height: number): Pen {
  canvas.style.height = `${height}px`;
  return emptyCanvas(canvas, (canvas.parentElement as HTMLElement).clientWidth, height);
}
