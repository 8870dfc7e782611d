/** An overview of the whole run: faults, traffic, drops, the failure and the window that the diagram shows. */
import { hueOf } from './draw-lanes.ts';
import { prepare } from './diagram.ts';
import { drawUnrecorded, labelUnrecorded } from './draw-unrecorded.ts';
import { Labels } from './labels.ts';
import type { Palette } from './palette.ts';
import { DROPPED, type Scene } from './scene.ts';
import type { Stage } from './stage.ts';
import type { Store } from './store.ts';

const HEIGHT = 32;
const STRIPS = 12;
const MAX_ROWS = 4;

export interface MinimapParts {
  readonly stage: Stage;
  readonly store: Store;
  palette(): Palette;
}

export class Minimap {
  readonly #canvas: HTMLCanvasElement;
  readonly #parts: MinimapParts;
  #counts: { scene: Scene; width: number; sent: Float64Array; dropped: Float64Array } | undefined;

  constructor(canvas: HTMLCanvasElement, parts: MinimapParts) {
    this.#canvas = canvas;
    this.#parts = parts;
    const { store, stage } = parts;
    const jump = (event: PointerEvent): void => {
      const width = store.view.to - store.view.from;
      const at = (event.offsetX / canvas.clientWidth) * stage.page.end;
      store.show(at - width / 2, at + width / 2);
    };
    canvas.addEventListener('pointerdown', (event) => {
      canvas.setPointerCapture(event.pointerId);
      jump(event);
    });
    canvas.addEventListener('pointermove', (event) => {
      if (canvas.hasPointerCapture(event.pointerId)) jump(event);
    });
  }

  draw(): void {
    const context2d = this.#canvas.getContext('2d');
    if (context2d === null) return;
    const { store } = this.#parts;
    const { page } = this.#parts.stage;
    const palette = this.#parts.palette();
    prepare(this.#canvas, context2d, HEIGHT);
    const width = this.#canvas.clientWidth;
    const x = (at: number): number => (at / page.end) * width;
    for (const [i, fault] of page.faults.filter(({ effective }) => effective).entries()) {
      context2d.fillStyle = palette[hueOf(fault.hue)];
      context2d.fillRect(x(fault.at), (i % MAX_ROWS) * 3, Math.max(2, x(fault.until) - x(fault.at)), 2);
    }
    this.#drawTraffic(context2d, palette, width);
    const box = { left: 0, right: width, top: STRIPS, bottom: HEIGHT, x };
    drawUnrecorded(context2d, palette, box, page);
    labelUnrecorded(new Labels(context2d, palette, width, HEIGHT), box, page);
    if (page.failedAt !== undefined) {
      context2d.fillStyle = palette.bad;
      context2d.fillRect(x(page.failedAt) - 0.75, 0, 1.5, HEIGHT);
    }
    const from = x(Math.max(0, store.view.from));
    const to = Math.max(from + 4, x(Math.min(page.end, store.view.to)));
    context2d.fillStyle = palette.accent;
    context2d.globalAlpha = 0.14;
    context2d.fillRect(from, 0, to - from, HEIGHT);
    context2d.globalAlpha = 1;
    context2d.strokeStyle = palette.accent;
    context2d.lineWidth = 1.5;
    context2d.strokeRect(from + 0.75, 0.75, Math.max(2.5, to - from - 1.5), HEIGHT - 1.5);
  }

  #drawTraffic(context2d: CanvasRenderingContext2D, palette: Palette, width: number): void {
    const { sent, dropped } = this.#traffic(Math.max(1, Math.floor(width / 3)));
    const most = Math.max(1, ...sent);
    const tall = HEIGHT - STRIPS - 2;
    for (let column = 0; column < sent.length; column++) {
      const height = (tall * (sent[column] as number)) / most;
      context2d.fillStyle = palette.lane;
      context2d.fillRect(column * 3, HEIGHT - height, 2, height);
      const lost = (tall * (dropped[column] as number)) / most;
      if (lost === 0) continue;
      context2d.fillStyle = palette.bad;
      context2d.fillRect(column * 3, HEIGHT - Math.max(1.5, lost), 2, Math.max(1.5, lost));
    }
  }

  #traffic(columns: number): { sent: Float64Array; dropped: Float64Array } {
    const { page, scene } = this.#parts.stage;
    if (this.#counts?.width === columns && this.#counts.scene === scene) return this.#counts;
    const sent = new Float64Array(columns);
    const dropped = new Float64Array(columns);
    const { count, sentAt, fate } = scene.messages;
    for (let i = 0; i < count; i++) {
      const column = Math.min(columns - 1, Math.floor(((sentAt[i] as number) / page.end) * columns));
      sent[column] = (sent[column] as number) + 1;
      if (fate[i] === DROPPED) dropped[column] = (dropped[column] as number) + 1;
    }
    this.#counts = { scene, width: columns, sent, dropped };
    return this.#counts;
  }
}
