/** The space-time diagram. It renders from the store, and translates pointer and wheel input into store updates. */
import { countAtMost } from '../../sim/base/binary-search.ts';
import { counted, instant } from '../../explain/base/quantity.ts';
import { type Canvas, drawFaults, drawGrid, drawLanes } from './draw-lanes.ts';
import { drawLabels } from './draw-labels.ts';
import { drawSelection, drawViolation } from './draw-marks.ts';
import { drawDensity, drawMessages, isDense, visibleMessages } from './draw-messages.ts';
import { cursorOf, type HeldWindow, type MovedWindow, movedTo, windowAt } from './drag-fault.ts';
import { drawUnrecorded } from './draw-unrecorded.ts';
import { chromeHeight, type Geometry, geometryOf, type Strip, stripsIn } from './geometry.ts';
import { element } from './elements.ts';
import { type Palette, SANS } from './palette.ts';
import type { Stage } from './stage.ts';
import type { Store } from './store.ts';
import { Tooltip } from './tooltip.ts';

/** The heights of a lane, in px. Lanes shrink with the frame, which scrolls if they still do not fit. */
const SMALLEST_LANE = 15;
const PREFERRED_LANE = 76;
/** The maximum distance from the pointer to a line that counts as a hit, in px. */
const NEAR = 7;

export interface DiagramParts {
  readonly stage: Stage;
  readonly store: Store;
  palette(): Palette;
  /** Returns flags for the rows to highlight, or undefined to draw all rows alike. */
  past(): Uint8Array | undefined;
  describe(row: number): string;
}

export class Diagram {
  readonly #canvas: HTMLCanvasElement;
  readonly #frame: HTMLElement;
  readonly #parts: DiagramParts;
  readonly #tip = new Tooltip();
  #geometry: Geometry | undefined;
  /** The rows for faults. They only grow while the view changes, so that the lanes rarely jump. */
  #stripRows = 0;
  #followed = 0;
  #moved: MovedWindow | undefined;
  /** The fault that is being dragged, and its new time window. */
  #held: (HeldWindow & { readonly to: { readonly at: number; readonly until: number } }) | undefined;

  constructor(canvas: HTMLCanvasElement, parts: DiagramParts) {
    this.#canvas = canvas;
    this.#frame = canvas.parentElement as HTMLElement;
    this.#parts = parts;
    this.#listen();
    // Drawing can change the layout, which is not allowed during the observer's callback.
    new ResizeObserver(() => requestAnimationFrame(() => this.draw())).observe(this.#frame);
  }

  /** Tells the style sheet the height that the diagram would like. */
  fit(): void {
    this.#stripRows = rowsOf(this.#strips());
    const height = chromeHeight(this.#stripRows) + Math.max(5, this.#parts.stage.page.lanes.length) * PREFERRED_LANE;
    this.#frame.style.setProperty('--preferred-height', `${height}px`);
  }

  /** Enables dragging of faults and registers the callback. */
  onWindow(moved: MovedWindow): void {
    this.#moved = moved;
  }

  draw(): void {
    const { stage, store } = this.#parts;
    const { page, trace, scene } = stage;
    const context2d = this.#canvas.getContext('2d');
    if (context2d === null) return;
    const strips = this.#strips();
    const stripRows = Math.max(this.#stripRows, rowsOf(strips));
    this.#stripRows = stripRows;
    const space = this.#frame.clientHeight - chromeHeight(stripRows);
    context2d.font = `13px ${SANS}`;
    const names = page.lanes.map(({ node }) => context2d.measureText(node).width);
    const geometry = geometryOf({
      width: this.#canvas.clientWidth,
      gutter: Math.min(130, Math.max(44, ...names) + 22),
      laneHeight: Math.max(SMALLEST_LANE, Math.floor(space / Math.max(1, page.lanes.length))),
      lanes: page.lanes.length,
      stripRows,
      view: store.view,
      axis: store.axis,
    });
    this.#geometry = geometry;
    prepare(this.#canvas, context2d, geometry.height);
    const canvas: Canvas = { context2d, palette: this.#parts.palette(), geometry };
    drawGrid(canvas);
    const visible = visibleMessages(canvas, scene.messages);
    const dense = isDense(visible);
    if (dense) drawDensity(canvas, scene.messages, visible);
    drawLanes(canvas, page, scene);
    const messages = drawMessages(canvas, scene, visible, this.#parts.past());
    drawFaults(canvas, page, strips);
    drawUnrecorded(context2d, canvas.palette, geometry, page);
    drawSelection(canvas, scene, trace, store.row);
    drawViolation(canvas, page);
    drawLabels(canvas, stage, { strips, messages });
    this.#follow(geometry);
    const statusLine = element('view-said', HTMLElement);
    const { from, to } = store.view;
    const shown = `${instant(Math.max(0, Math.round(from)))} – ${instant(Math.round(Math.min(to, page.end)))}`;
    if (statusLine !== undefined)
      statusLine.textContent = `${shown} · ${counted(visible.length, 'message')}${dense ? ', drawn as density' : ''}${page.lanesOmitted > 0 ? ` · ${page.lanesOmitted} nodes not shown` : ''}`;
  }

  /** Returns the fault bars, with a dragged fault at its new position. */
  #strips(): readonly Strip[] {
    const { stage, store } = this.#parts;
    const strips = stripsIn(stage.page, store.view, store.axis);
    const held = this.#held;
    if (held === undefined) return strips;
    return strips.map((strip) =>
      strip.fault.id === held.fault.id ? { ...strip, fault: { ...strip.fault, ...held.to } } : strip,
    );
  }

  /** Scrolls the lanes to a newly selected event. */
  #follow(geometry: Geometry): void {
    const { stage, store } = this.#parts;
    if (store.row === this.#followed) return;
    this.#followed = store.row;
    const lane = stage.scene.laneOf[stage.trace.node[store.row - 1] ?? -1] ?? -1;
    const { scrollTop, clientHeight } = this.#frame;
    const y = geometry.y(lane);
    if (lane >= 0 && (y < scrollTop || y > scrollTop + clientHeight)) this.#frame.scrollTop = y - clientHeight / 2;
  }

  #listen(): void {
    const canvas = this.#canvas;
    const { store } = this.#parts;
    let drag: { x: number; from: number; to: number; moved: boolean } | undefined;
    canvas.addEventListener('pointerdown', (event) => {
      if (this.#take(event)) return;
      drag = { x: event.offsetX, ...store.view, moved: false };
      canvas.setPointerCapture(event.pointerId);
    });
    canvas.addEventListener('pointermove', (event) => {
      if (this.#held !== undefined) {
        this.#carry(event);
        return;
      }
      if (drag === undefined) {
        this.#hover(event);
        return;
      }
      const geometry = this.#geometry;
      if (geometry === undefined || (!drag.moved && Math.abs(event.offsetX - drag.x) < 4)) return;
      drag.moved = true;
      store.pan((drag.x - event.offsetX) / (geometry.right - geometry.left), drag);
    });
    canvas.addEventListener('pointerup', (event) => {
      if (this.#put()) return;
      if (drag?.moved === false) this.#click(event);
      drag = undefined;
    });
    canvas.addEventListener('pointerleave', () => this.#tip.hide());
    canvas.addEventListener(
      'wheel',
      (event) => {
        const sideways = event.shiftKey ? event.deltaY || event.deltaX : event.deltaX;
        const factor = Math.exp(Math.max(-0.6, Math.min(0.6, event.deltaY / 150)));
        if (event.ctrlKey || event.metaKey) store.zoom(factor, this.#geometry?.at(event.offsetX));
        else if (event.shiftKey || Math.abs(sideways) > Math.abs(event.deltaY)) store.pan(sideways / 1000);
        // The diagram covers half of the screen, so the plain wheel must scroll the page.
        else return;
        event.preventDefault();
      },
      { passive: false },
    );
  }

  /** Starts dragging the fault under the pointer. Returns false if there is none. */
  #take(event: PointerEvent): boolean {
    const held = this.#windowAt(event);
    if (held === undefined) return false;
    this.#held = { ...held, to: { at: held.at, until: held.until } };
    this.#canvas.setPointerCapture(event.pointerId);
    return true;
  }

  #carry(event: PointerEvent): void {
    const held = this.#held;
    const geometry = this.#geometry;
    if (held === undefined || geometry === undefined) return;
    const to = movedTo(held, geometry, event.offsetX);
    this.#held = { ...held, to };
    this.#tip.show(`${held.fault.id}: ${instant(to.at)} – ${instant(to.until)}`, event.clientX, event.clientY);
    this.#parts.store.changed();
  }

  #put(): boolean {
    const held = this.#held;
    if (held === undefined) return false;
    this.#held = undefined;
    this.#tip.hide();
    const { at, until } = held.to;
    if (at !== held.at || until !== held.until) this.#moved?.(held.fault.id, at, until);
    return true;
  }

  #windowAt(event: PointerEvent): HeldWindow | undefined {
    const geometry = this.#geometry;
    if (geometry === undefined || this.#moved === undefined) return undefined;
    return windowAt(
      geometry,
      stripsIn(this.#parts.stage.page, geometry.view, geometry.axis),
      event.offsetX,
      event.offsetY,
    );
  }

  #hover(event: PointerEvent): void {
    this.#canvas.style.cursor = cursorOf(this.#windowAt(event));
    const row = this.#rowNear(event.offsetX, event.offsetY);
    if (row === 0) this.#tip.hide();
    else this.#tip.show(this.#parts.describe(row), event.clientX, event.clientY);
  }

  #click(event: PointerEvent): void {
    const row = this.#rowNear(event.offsetX, event.offsetY);
    const geometry = this.#geometry;
    if (geometry === undefined || event.offsetX < geometry.left) return;
    const { stage, store } = this.#parts;
    const before = row > 0 ? row : countAtMost(stage.trace.at, geometry.at(event.offsetX));
    if (before > 0) store.select(before);
  }

  /**
   * Returns the row of the message or operation under the pointer, or 0. For a message, this is its delivery or drop,
   * or its send if the pointer is near the start.
   */
  #rowNear(x: number, y: number): number {
    const geometry = this.#geometry;
    if (geometry === undefined || x < geometry.left) return 0;
    const { messages, operations } = this.#parts.stage.scene;
    let best = NEAR;
    let row = 0;
    for (let i = 0; i < messages.count; i++) {
      const sent = messages.sentAt[i] as number;
      const ended = messages.endAt[i] as number;
      if (ended < geometry.view.from || sent > geometry.view.to) continue;
      const x1 = geometry.x(sent);
      const y1 = geometry.y(messages.from[i] as number);
      const x2 = geometry.x(ended);
      const y2 = geometry.y(messages.to[i] as number);
      const { distance, share } = distanceTo(x, y, x1, y1, x2, y2);
      if (distance >= best) continue;
      best = distance;
      row = (share < 0.3 ? messages.sendRow[i] : messages.endRow[i]) as number;
    }
    if (row > 0) return row;
    const lane = Math.floor((y - geometry.top) / geometry.laneHeight);
    return operations[lane]?.find((bar) => geometry.x(bar.from) <= x && geometry.x(bar.to) >= x)?.row ?? 0;
  }
}

const rowsOf = (strips: readonly Strip[]): number => Math.max(0, ...strips.map(({ row }) => row + 1));

/** Sizes the canvas for the device pixel ratio and clears it. */
export function prepare(canvas: HTMLCanvasElement, context2d: CanvasRenderingContext2D, height: number): void {
  const ratio = window.devicePixelRatio || 1;
  const width = Math.round(canvas.clientWidth * ratio);
  const tall = Math.round(height * ratio);
  if (canvas.width !== width || canvas.height !== tall) {
    canvas.width = width;
    canvas.height = tall;
    canvas.style.height = `${height}px`;
  }
  context2d.setTransform(ratio, 0, 0, ratio, 0, 0);
  context2d.clearRect(0, 0, canvas.clientWidth, height);
}

function distanceTo(
  x: number,
  y: number,
  x1: number,
  y1: number,
  x2: number,
  y2: number,
): { distance: number; share: number } {
  const dx = x2 - x1;
  const dy = y2 - y1;
  const share = Math.max(0, Math.min(1, ((x - x1) * dx + (y - y1) * dy) / Math.max(1e-9, dx * dx + dy * dy)));
  return { distance: Math.hypot(x - x1 - share * dx, y - y1 - share * dy), share };
}
