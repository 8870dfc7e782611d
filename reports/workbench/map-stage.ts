/**
 * The interactive map. Each box is a button that selects a component or expands a group, and a toolbar injects faults
 * into the selection.
 */
import type { Micros } from '../../sim/base/time.ts';
import { healthAt, partAt } from '../map/snapshot.ts';
import { mapSvg } from '../map/svg.ts';
import { type Area, COMFORTABLE, fittedFrame, scaleIn } from '../map/fit.ts';
import { type Frame, frameOf, isLarge, PHONE } from '../map/frame.ts';
import { groupedMap, type Grouping } from '../map/grouping.ts';
import type { MapData } from '../map/map-data.ts';
import { mapTable } from '../map/description.ts';
import { html, isolated } from '../base/markup.ts';
import { length } from '../../explain/base/quantity.ts';
import { MapViewport } from '../page/map-viewport.ts';
import { setHtml, byId } from './elements.ts';
import type { FoundFault } from './messages.ts';
import { clock } from './format.ts';

/** The level of detail: a row for each instance, a line for each component, or a box for each group. */
type View = 'instance' | 'component' | Grouping;

/** A large map opens grouped by tier if it would otherwise be scaled to less than this. */
const LEGIBLE = 0.5;
const LEAST_HEIGHT = 120;
/** In a low window, a map is arranged for this height and the page scrolls. */
const LEAST_AREA = 260;
/** The least scale at which a map is fitted into the first screen, and the space below it, in px. */
const SMALLEST_FITTED = 0.65;
const MARGIN = 8;

interface Drawn {
  readonly map: MapData;
  readonly width: number;
  /** The map after grouping. */
  readonly shown: MapData;
  readonly frame: Frame;
}

export interface MapSelection {
  /** The name of the component. */
  readonly name: string;
  /** The selected instance, or undefined for all instances. */
  readonly node?: string | undefined;
}

const WAYS = [
  { kind: 'crash', text: 'Crash' },
  { kind: 'slow', text: 'Slow down', by: '10x' },
  { kind: 'isolate', text: 'Isolate' },
] as const;

export class MapStage {
  readonly #stage = byId('stage');
  readonly #figure = byId('map-figure');
  readonly #boxes = byId('boxes');
  readonly #tools = byId('tools');
  readonly #picker = byId<HTMLSelectElement>('map-view');
  readonly #details = byId<HTMLDetailsElement>('map-details');
  readonly #viewport = new MapViewport(this.#stage, byId('map-content'), byId('map-bar'));
  readonly #expanded = new Set<string>();
  /** The view that the user chose. */
  #view: View | undefined;
  #drawn: Drawn | undefined;

  constructor(on: {
    readonly select: (chosen: MapSelection | undefined) => void;
    readonly strike: (fault: Pick<FoundFault, 'kind' | 'on' | 'by'>) => void;
    readonly redraw: () => void;
  }) {
    const regroup = (): void => {
      this.#drawn = undefined;
      on.redraw();
    };
    new ResizeObserver(() => on.redraw()).observe(byId('map-bar'));
    this.#details.addEventListener('toggle', () => on.redraw());
    this.#picker.addEventListener('change', () => {
      this.reset();
      this.#view = this.#picker.value as View;
      regroup();
    });
    byId('collapse').addEventListener('click', () => {
      this.#expanded.clear();
      this.#picker.focus();
      regroup();
    });
    this.#boxes.addEventListener('click', ({ target }) => {
      const button = (target as HTMLElement).closest<HTMLElement>('[data-part]');
      const part = this.#drawn?.shown.parts[Number(button?.dataset['part'])];
      if (part === undefined) return;
      if (part.members === undefined)
        return on.select(button?.getAttribute('aria-pressed') === 'true' ? undefined : { name: part.name });
      this.#expanded.add(part.name);
      this.#stage.focus({ preventScroll: true });
      regroup();
    });
    this.#tools.addEventListener('change', ({ target }) => {
      const { value, dataset } = target as HTMLSelectElement;
      on.select({ name: dataset['name'] ?? '', node: value === '' ? undefined : value });
    });
    this.#tools.addEventListener('click', ({ target }) => {
      const { kind, on: name } = (target as HTMLElement).closest<HTMLElement>('[data-kind]')?.dataset ?? {};
      const way = WAYS.find((one) => one.kind === kind);
      if (way !== undefined && name !== undefined) on.strike({ ...way, on: name });
    });
  }

  /** Returns to the default view and zoom. */
  reset(): void {
    this.#view = undefined;
    this.#expanded.clear();
    this.#viewport.fit();
  }

  draw(map: MapData, at: Micros, chosen: MapSelection | undefined): void {
    // The map is hidden behind the gallery, and is redrawn when it gets a size.
    if (this.#stage.clientWidth === 0) return;
    this.#offer(map, at, chosen);
    const { frame, shown } = this.#layOut(map);
    this.#fitHeight(frame);
    setHtml(this.#figure, mapSvg(shown, frame, at, chosen?.name).text);
    // Skip the table while it is collapsed.
    if (this.#details.open) setHtml(byId('map-table'), mapTable(map, at).text);
    for (const [i, part] of shown.parts.entries()) {
      const button = this.#boxes.children[i] as HTMLElement;
      if (part.members === undefined) button.setAttribute('aria-pressed', String(part.name === chosen?.name));
      button.setAttribute('aria-label', `${part.name}: ${(frame.compact ? healthAt : partAt)(shown, part, at).text}`);
    }
  }

  /** The height of the first screen below the top of the map. */
  get #available(): number {
    return window.innerHeight - this.#stage.getBoundingClientRect().top - window.scrollY - MARGIN;
  }

  /** Scales the map to the rest of the first screen, as far as it stays legible. A phone scrolls through it instead. */
  #fitHeight(frame: Frame): void {
    const width = this.#stage.clientWidth;
    const natural = frame.height * Math.min(1, width / frame.width);
    const least = frame.height * SMALLEST_FITTED;
    const fitted = Math.max(least, this.#available - byId('map-foot').offsetHeight);
    const tallest = this.#available >= least ? fitted : frame.down ? Infinity : 0.75 * window.innerHeight;
    const height = Math.max(width < frame.width * SMALLEST_FITTED ? 320 : LEAST_HEIGHT, Math.min(tallest, natural));
    this.#stage.style.height = `${Math.ceil(height)}px`;
  }

  /** The layout is cached until the map, the view or the width changes. */
  #layOut(map: MapData): Drawn {
    const width = this.#stage.clientWidth;
    if (this.#drawn?.map === map && this.#drawn.width === width) return this.#drawn;
    const area = { width, height: Math.max(LEAST_AREA, this.#available) };
    const hasRegions = map.parts.some(({ regions }) => regions !== undefined);
    const view = (this.#view === 'region' && !hasRegions ? undefined : this.#view) ?? defaultView(map, area);
    const shown = view === 'tier' || view === 'region' ? groupedMap(map, view, this.#expanded) : map;
    const compact = view !== 'instance';
    const frame = isFitted(map, area) ? fittedFrame(shown, area, compact) : frameOf(shown, width, compact);
    this.#picker.value = view;
    byId<HTMLOptionElement>('by-region').disabled = !hasRegions;
    byId('collapse').hidden = this.#expanded.size === 0;
    this.#viewport.setSize(Math.ceil(frame.width), Math.ceil(frame.height));
    const buttons = shown.parts.map(
      ({ name, members }, i) =>
        html`<button type="button" data-part="${i}" title="${members ? 'Expand' : 'Select'} ${name}"></button>`,
    );
    setHtml(this.#boxes, html`${buttons}`.text);
    for (const [i, { x, y, width: wide, height: high }] of frame.boxes.entries()) {
      const place = { left: `${x}px`, top: `${y}px`, width: `${wide}px`, height: `${high}px` };
      Object.assign((this.#boxes.children[i] as HTMLElement).style, place);
    }
    return (this.#drawn = { map, width, shown, frame });
  }

  #offer(map: MapData, at: Micros, chosen: MapSelection | undefined): void {
    const part = map.parts.find(({ name }) => name === chosen?.name);
    if (part === undefined || chosen === undefined) {
      setHtml(this.#tools, html`<p class="quiet">Click a component to edit, crash, slow or isolate it.</p>`.text);
      return;
    }
    const on = part.nodes.find(({ id }) => id === chosen.node)?.id ?? part.name;
    const nodes =
      part.nodes.length < 2
        ? html`<strong>${isolated(part.name)}</strong>`
        : html`<select data-name="${part.name}" aria-label="Instance">
            <option value="">${part.name}, all instances</option>
            ${part.nodes.map(({ id }) => html`<option value="${id}" ${id === on ? html` selected` : ''}>${id}</option>`)}
          </select>`;
    const buttons = WAYS.map(
      ({ kind, text }) => html`<button type="button" data-kind="${kind}" data-on="${on}">${text}</button> `,
    );
    const when = html`<span class="quiet" title="This adds a fault to the YAML."
      >at ${clock(at, map.end)} for ${length(faultDurationFor(map.end))}</span
    >`;
    setHtml(this.#tools, html`${nodes} ${buttons} ${when}`.text);
  }
}

const isFitted = (map: MapData, { width }: Area): boolean => !isLarge(map) && width >= PHONE;

/** Returns the most detailed view that is legible in this area. */
function defaultView(map: MapData, area: Area): View {
  if (isFitted(map, area))
    return scaleIn(area, fittedFrame(map, area, false)) >= COMFORTABLE ? 'instance' : 'component';
  const { width } = area;
  if (isLarge(map)) return frameOf(map, width).width * LEGIBLE > width ? 'tier' : 'component';
  const { down, height, width: needed } = frameOf(map, width);
  const isTall = down && height > window.innerHeight && !frameOf(map, width, true).down;
  return isTall || needed * 0.8 > width ? 'component' : 'instance';
}

const LENGTHS = [1, 2, 3, 5, 10, 15, 30, 60, 120, 300, 600];

/** Returns the duration of a fault that the user injects: about an eighth of the run. */
export const faultDurationFor = (end: Micros): Micros =>
  (LENGTHS.findLast((seconds) => seconds * 8e6 <= end) ?? 1) * 1e6;
