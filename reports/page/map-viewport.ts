/**
 * Zooms and pans a map inside a frame, with the mouse, touch and the keyboard. The wheel zooms only with Ctrl or ⌘, and
 * one finger pans only a zoomed map, so that the page still scrolls.
 */

interface Point {
  readonly x: number;
  readonly y: number;
}

const STEP = 1.4;
const LARGEST = 3;
/** The distance that an arrow key pans, and the distance from which a press is a drag and not a click, in px. */
const PAN = 60;
const DRAG = 5;
const ARROWS: Readonly<Record<string, Point>> = {
  ArrowLeft: { x: PAN, y: 0 },
  ArrowRight: { x: -PAN, y: 0 },
  ArrowUp: { x: 0, y: PAN },
  ArrowDown: { x: 0, y: -PAN },
};

export class MapViewport {
  readonly #frame: HTMLElement;
  readonly #content: HTMLElement;
  readonly #pointers = new Map<number, Point>();
  #size = { width: 1, height: 1 };
  #offset: Point = { x: 0, y: 0 };
  /** The magnification relative to the scale at which the whole map fits. */
  #zoom = 1;
  #dragged = 0;

  /** `content` is a child of `frame`, whose height the caller sets. The zoom buttons are appended to `toolbar`. */
  constructor(frame: HTMLElement, content: HTMLElement, toolbar: HTMLElement) {
    this.#frame = frame;
    this.#content = content;
    frame.classList.add('viewport');
    content.classList.add('viewport-content');
    frame.tabIndex = 0;
    frame.setAttribute('role', 'group');
    frame.setAttribute('aria-label', 'Map. The arrow keys pan it, plus and minus zoom, and 0 fits it.');
    toolbar.append(this.#controls());
    frame.addEventListener('wheel', (event) => this.#wheel(event), { passive: false });
    frame.addEventListener('keydown', (event) => this.#key(event));
    frame.addEventListener('focusin', ({ target }) => this.#reveal(target as Element));
    frame.addEventListener('pointerdown', (event) => {
      if (event.button !== 0) return;
      if (this.#pointers.size === 0) this.#dragged = 0;
      this.#pointers.set(event.pointerId, this.#pointOf(event));
    });
    frame.addEventListener('pointermove', (event) => this.#move(event));
    for (const type of ['pointerup', 'pointercancel'] as const)
      window.addEventListener(type, ({ pointerId }) => this.#pointers.delete(pointerId));
    // The click that ends a drag selects nothing. A click from the keyboard has no `detail`.
    const swallow = (event: MouseEvent): void => {
      if (this.#dragged > DRAG && event.detail > 0) event.stopPropagation();
    };
    frame.addEventListener('click', swallow, { capture: true });
    new ResizeObserver(() => this.#apply()).observe(frame);
  }

  /** Sets the size of the unscaled map. The zoom is kept. */
  setSize(width: number, height: number): void {
    this.#size = { width, height };
    Object.assign(this.#content.style, { width: `${width}px`, height: `${height}px` });
    this.#apply();
  }

  fit(): void {
    this.#zoom = 1;
    this.#apply();
  }

  get #fitted(): number {
    const { clientWidth, clientHeight } = this.#frame;
    return Math.min(1, clientWidth / this.#size.width, clientHeight / this.#size.height) || 1;
  }

  #controls(): HTMLElement {
    const controls = document.createElement('span');
    controls.className = 'viewport-controls';
    for (const [text, label, act] of [
      ['−', 'Zoom out', () => this.#zoomBy(1 / STEP)],
      ['+', 'Zoom in', () => this.#zoomBy(STEP)],
      ['Fit', 'Fit the map', () => this.fit()],
    ] as const) {
      const button = Object.assign(document.createElement('button'), { type: 'button', title: label, onclick: act });
      button.setAttribute('aria-label', label);
      button.append(text);
      controls.append(button);
    }
    return controls;
  }

  #pointOf({ clientX, clientY }: MouseEvent): Point {
    const { left, top } = this.#frame.getBoundingClientRect();
    return { x: clientX - left, y: clientY - top };
  }

  #wheel(event: WheelEvent): void {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    this.#zoomBy(STEP ** Math.max(-1, Math.min(1, -event.deltaY / 40)), this.#pointOf(event));
  }

  #key(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const arrow = ARROWS[event.key];
    if (arrow !== undefined && this.#zoom > 1) this.#panBy(arrow.x, arrow.y);
    else if (event.key === '+' || event.key === '=') this.#zoomBy(STEP);
    else if (event.key === '-') this.#zoomBy(1 / STEP);
    else if (event.key === '0') this.fit();
    else return;
    event.preventDefault();
  }

  /** One pointer drags the map. With two, each movement scales the map around the other pointer. */
  #move(event: PointerEvent): void {
    const before = this.#pointers.get(event.pointerId);
    if (before === undefined) return;
    const now = this.#pointOf(event);
    const [, other] = [...this.#pointers].find(([id]) => id !== event.pointerId) ?? [];
    this.#pointers.set(event.pointerId, now);
    this.#dragged += distance(before, now);
    if (this.#dragged > DRAG) this.#frame.setPointerCapture(event.pointerId);
    if (other === undefined) this.#panBy(now.x - before.x, now.y - before.y);
    else this.#zoomBy(distance(now, other) / Math.max(1, distance(before, other)), other);
  }

  /** Pans to an element that received the focus from the keyboard. */
  #reveal(element: Element): void {
    if (element === this.#frame || !element.matches(':focus-visible')) return;
    const inner = element.getBoundingClientRect();
    const outer = this.#frame.getBoundingClientRect();
    this.#panBy(
      Math.max(0, outer.left - inner.left) + Math.min(0, outer.right - inner.right),
      Math.max(0, outer.top - inner.top) + Math.min(0, outer.bottom - inner.bottom),
    );
  }

  #panBy(x: number, y: number): void {
    this.#offset = { x: this.#offset.x + x, y: this.#offset.y + y };
    this.#apply();
  }

  /** Zooms so that `centre` stays in place. */
  #zoomBy(factor: number, centre: Point = { x: this.#frame.clientWidth / 2, y: this.#frame.clientHeight / 2 }): void {
    const zoom = Math.max(1, Math.min(LARGEST / this.#fitted, this.#zoom * factor));
    const change = zoom / this.#zoom - 1;
    this.#zoom = zoom;
    this.#panBy((this.#offset.x - centre.x) * change, (this.#offset.y - centre.y) * change);
  }

  /** Centres the map where it is smaller than the frame, and otherwise keeps the frame filled. */
  #apply(): void {
    const scale = this.#fitted * this.#zoom;
    const kept = (offset: number, spare: number): number =>
      spare >= 0 ? spare / 2 : Math.max(spare, Math.min(0, offset));
    const x = kept(this.#offset.x, this.#frame.clientWidth - this.#size.width * scale);
    const y = kept(this.#offset.y, this.#frame.clientHeight - this.#size.height * scale);
    this.#offset = { x, y };
    this.#content.style.transform = `translate(${x}px, ${y}px) scale(${scale})`;
    this.#frame.classList.toggle('is-zoomed', this.#zoom > 1);
  }
}

const distance = (a: Point, b: Point): number => Math.hypot(a.x - b.x, a.y - b.y);
