/** The map of the displayed run. It follows the selected event, and has its own playback and slider. */
import { type Frame, frameOf, isLarge } from '../map/frame.ts';
import { mapSvg } from '../map/svg.ts';
import type { MapData } from '../map/map-data.ts';
import { mapTable, describeMap } from '../map/description.ts';
import { instant } from '../../explain/base/quantity.ts';
import { element } from './elements.ts';
import { MapViewport } from './map-viewport.ts';
import type { Stage } from './stage.ts';
import type { Store } from './store.ts';

/** The playback duration of the whole run, in milliseconds. */
const PLAYED_IN = 20_000;
/** The limits for the height of a map that zooms: in px, and as a share of the window. */
const LEAST_HEIGHT = 260;
const MAX_HEIGHT = 0.75;
/** A map that fits at this scale is shrunk by the style sheet, and needs no zoom. */
const LEGIBLE = 0.8;
/** The scale down to which a map keeps flowing to the right on the first screen. */
const SHRUNK = 0.9;
/** The space for the slider below the map, and for a longer description above it, in px. */
const AROUND = 64;

export interface MapListener {
  isSelectable(component: string): boolean;
  onTime(at: number): void;
  /** Called when the user selects a component on the map. */
  onSelect(component: string): void;
}

export class MapPane {
  readonly #stage: Stage;
  readonly #store: Store;
  readonly #figure = element('map-figure', HTMLElement);
  readonly #slider = element('map-at', HTMLInputElement);
  readonly #button = element('map-play', HTMLButtonElement);
  #frame: { readonly map: MapData; readonly room: number; readonly frame: Frame } | undefined;
  /** The current time during playback or scrubbing. The other panes follow when it stops. */
  #moving: number | undefined;
  #playing = false;
  #listener: MapListener | undefined;
  #selected: string | undefined;
  /** Only a map that is large or too wide zooms and pans. */
  #zoom: { readonly viewport: MapViewport; readonly content: HTMLElement } | undefined;

  constructor(stage: Stage, store: Store) {
    this.#stage = stage;
    this.#store = store;
    this.#slider?.addEventListener('input', () => {
      this.#playing = false;
      this.#moveTo(Number(this.#slider?.value));
    });
    // An arrow key moves by a visible step, but any other time is exact.
    this.#slider?.addEventListener('keydown', ({ key, target }) => {
      if (key.startsWith('Arrow')) (target as HTMLInputElement).step = String(Math.ceil(stage.page.end / 400));
    });
    this.#slider?.addEventListener('change', () => this.#stand());
    this.#button?.addEventListener('click', () => (this.#playing ? this.#stand() : this.#play()));
  }

  /** Makes the components selectable, and reports the selection and the time. */
  connect(listener: MapListener): void {
    this.#listener = listener;
    const choose = (event: Event): void => {
      const component = componentOf(event.target);
      if (component === undefined || !listener.isSelectable(component)) return;
      event.preventDefault();
      this.select(component);
      listener.onSelect(component);
    };
    this.#figure?.addEventListener('click', choose);
    this.#figure?.addEventListener('keydown', (event) => {
      if (event.key === 'Enter' || event.key === ' ') choose(event);
    });
  }

  select(component: string): void {
    this.#selected = component;
    this.draw();
  }

  /** The time that the map shows. */
  get #at(): number {
    const { page, trace } = this.#stage;
    const { instant: chosen, row, missing } = this.#store;
    return this.#moving ?? chosen ?? trace.at[row - 1] ?? missing ?? page.map?.opening ?? 0;
  }

  draw(): void {
    const { map } = this.#stage.page;
    this.#listener?.onTime(this.#at);
    if (map === undefined || this.#figure === undefined) return;
    const at = Math.min(map.end, this.#at);
    const focused = componentOf(document.activeElement);
    write('map-words', describeMap(map, at).text);
    const frame = this.#frameFor(map, this.#figure);
    const content = this.#zoom?.content ?? this.#figure;
    content.innerHTML = mapSvg(map, frame, at, this.#selected).text;
    if (this.#listener !== undefined) this.#makeButtons(content, focused);
    write('map-table', mapTable(map, at).text);
    write('map-clock', instant(at));
    if (this.#slider !== undefined) {
      this.#slider.max = String(map.end);
      this.#slider.step = '1';
      this.#slider.value = String(at);
      this.#slider.setAttribute('aria-valuetext', instant(at));
    }
    if (this.#button !== undefined) {
      this.#button.textContent = this.#playing ? '❚❚' : '▶';
      this.#button.setAttribute('aria-label', this.#playing ? 'Pause' : 'Play');
    }
  }

  /** Drawing replaces the boxes, so the one that had the focus gets it again. */
  #makeButtons(figure: HTMLElement, focused: string | undefined): void {
    figure.firstElementChild?.setAttribute('role', 'group');
    for (const box of figure.querySelectorAll<SVGElement>('[data-component]')) {
      const component = componentOf(box);
      if (component === undefined || this.#listener?.isSelectable(component) !== true) continue;
      box.tabIndex = 0;
      box.setAttribute('role', 'button');
      box.setAttribute('aria-pressed', String(component === this.#selected));
      if (component === focused) box.focus({ preventScroll: true });
    }
  }

  #frameFor(map: MapData, figure: HTMLElement): Frame {
    const room = figure.clientWidth;
    if (this.#frame?.map === map && this.#frame.room === room) return this.#frame.frame;
    const tallest = heightFor(figure);
    const scaleOf = ({ width, height }: Frame): number => Math.min(1, room / width, tallest / height);
    // A map that is slightly too wide is shrunk, because one that flows downwards takes much more height.
    const across = frameOf(map, room / SHRUNK);
    const usual = frameOf(map, room);
    const isAcross = usual.down && !across.down && tallest < Infinity;
    const frame = isAcross ? across : usual;
    this.#frame = { map, room, frame };
    figure.style.setProperty('--tallest', tallest < Infinity ? `${tallest}px` : 'none');
    if ((isLarge(map) || scaleOf(frame) < LEGIBLE) && this.#zoom === undefined) {
      const content = document.createElement('div');
      figure.className = '';
      figure.replaceChildren(content);
      this.#zoom = {
        content,
        viewport: new MapViewport(figure, content, figure.previousElementSibling as HTMLElement),
      };
    }
    if (this.#zoom !== undefined) {
      const fitted = frame.height * Math.min(1, room / frame.width);
      figure.style.height = `${Math.ceil(Math.max(LEAST_HEIGHT, Math.min(frame.down ? Infinity : MAX_HEIGHT * innerHeight, tallest, fitted)))}px`;
      this.#zoom.viewport.setSize(Math.ceil(frame.width), Math.ceil(frame.height));
    }
    return frame;
  }

  #moveTo(at: number): void {
    this.#moving = at;
    this.draw();
  }

  #play(): void {
    const end = this.#stage.page.end;
    this.#playing = true;
    let last = performance.now();
    if (this.#at >= end) this.#moveTo(0);
    const frame = (now: number): void => {
      if (!this.#playing) return;
      this.#moveTo(Math.min(end, this.#at + ((now - last) / PLAYED_IN) * end));
      last = now;
      if (this.#at >= end) this.#stand();
      else requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  }

  /** Stops playback and selects the last event before the current time. */
  #stand(): void {
    const at = Math.round(this.#at);
    this.#playing = false;
    this.#moving = undefined;
    this.#store.goTo(at, this.#stage.lastRowAt(at));
  }
}

/** Returns the height that is left for a map beside the steps, or Infinity for a map elsewhere. */
function heightFor(figure: HTMLElement): number {
  const { left, top } = figure.getBoundingClientRect();
  const isBeside = figure.closest('.figure') !== null && left > innerWidth / 3;
  return isBeside ? Math.max(LEAST_HEIGHT, innerHeight - top - scrollY - AROUND) : Infinity;
}

const componentOf = (target: EventTarget | null): string | undefined =>
  target instanceof Element ? target.closest<SVGElement>('[data-component]')?.dataset['component'] : undefined;

function write(id: string, markup: string): void {
  const found = element(id, HTMLElement);
  if (found !== undefined) found.innerHTML = markup;
}
