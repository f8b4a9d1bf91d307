/** The whole run below the window of a failure: faults, lost writes, latency and rate, and a frame around that window. */
import { emptyStrip } from './canvas.ts';
import { drawAxis } from './chart.ts';
import { drawFaults, drawFaultTints } from './draw-lanes.ts';
import { drawLatency, drawLosses, drawRate, latencyScale } from './draw-plots.ts';
import { overviewLayout, type Scene } from './scene.ts';
import type { PageState } from './state.ts';
import { View } from './view.ts';

export class Overview {
  readonly #canvas: HTMLCanvasElement;
  readonly #frame = document.createElement('div');
  readonly #main: Scene;
  readonly #scene: Scene;

  constructor(canvas: HTMLCanvasElement, main: Scene, state: PageState) {
    const { payload, faultRows } = main;
    const view = new View(payload.end);
    const pen = canvas.getContext('2d') as CanvasRenderingContext2D;
    this.#canvas = canvas;
    this.#main = main;
    this.#scene = { ...main, view, pen, layout: overviewLayout(payload, faultRows) };
    this.#frame.id = 'window';
    canvas.after(this.#frame);
    canvas.addEventListener('click', ({ offsetX }) => {
      if (offsetX < view.left) return;
      const moment = Math.min(payload.end, view.moment(offsetX));
      const half = main.view.span / 2;
      state.go({ ...view.within(moment - half, moment + half), moment });
    });
  }

  draw(): void {
    const { view, theme } = this.#scene;
    const { from, to, width } = this.#main.view;
    if (view.width !== width || theme !== this.#main.theme) this.#paint();
    this.#frame.style.cssText = `left:${view.x(from)}px;width:${view.x(to) - view.x(from)}px`;
  }

  #paint(): void {
    const scene = this.#scene;
    scene.theme = this.#main.theme;
    scene.view.left = this.#main.view.left;
    scene.view.width = this.#main.view.width;
    emptyStrip(this.#canvas, scene.layout.height);
    drawAxis(scene);
    drawFaultTints(scene);
    drawFaults(scene);
    drawLosses(scene);
    drawLatency(scene, latencyScale(scene));
    drawRate(scene);
  }
}
