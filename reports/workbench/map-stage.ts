/**
 * The interactive map. Each box is a button that selects a component, and a toolbar injects faults into the selection.
 */
import type { Micros } from '../../sim/base/time.ts';
import type { Design } from '../../design/index.ts';
import { nodeAt, partAt } from '../map/snapshot.ts';
import { mapSvg } from '../map/svg.ts';
import { type Frame, frameOf } from '../map/frame.ts';
import type { MapData, MapPart } from '../map/map-data.ts';
import { mapTable } from '../map/description.ts';
import { html, isolated } from '../base/markup.ts';
import { length } from '../base/quantity.ts';
import { setHtml, byId } from './elements.ts';
import type { FoundFault } from './messages.ts';
import { nameOf, componentOf } from './component-names.ts';
import { clock } from './format.ts';

const LARGEST = 1.3;
/** Narrower boxes truncate their labels, so the map is enlarged only while its boxes stay this wide. */
const ROOMY = 200;

interface Drawn {
  readonly map: MapData;
  readonly room: string;
  readonly frame: Frame;
}

export interface MapSelection {
  /** The index of the component in the map. */
  readonly part: number;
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
  readonly #details = byId<HTMLDetailsElement>('map-details');
  #drawn: Drawn | undefined;

  constructor(on: {
    readonly select: (chosen: MapSelection | undefined) => void;
    readonly strike: (fault: Pick<FoundFault, 'kind' | 'on' | 'by'>) => void;
    /** Called when the table is opened or closed, which requires a redraw. */
    readonly open: () => void;
  }) {
    this.#details.addEventListener('toggle', () => on.open());
    this.#boxes.addEventListener('click', ({ target }) => {
      const button = (target as HTMLElement).closest<HTMLElement>('[data-part]');
      const isPressed = button?.getAttribute('aria-pressed') === 'true';
      on.select(button === null || isPressed ? undefined : { part: Number(button.dataset['part']) });
    });
    this.#tools.addEventListener('change', ({ target }) => {
      const { value, dataset } = target as HTMLSelectElement;
      on.select({ part: Number(dataset['part']), node: value === '' ? undefined : value });
    });
    this.#tools.addEventListener('click', ({ target }) => {
      const { kind, on: name } = (target as HTMLElement).closest<HTMLElement>('[data-kind]')?.dataset ?? {};
      const way = WAYS.find((one) => one.kind === kind);
      if (way !== undefined && name !== undefined) on.strike({ ...way, on: name });
    });
  }

  draw(map: MapData, design: Design, at: Micros, chosen: MapSelection | undefined): void {
    const { frame } = this.#frameFor(map, design);
    setHtml(this.#figure, mapSvg(map, withRoom(map, frame, at), at).text);
    // Skip the table while it is collapsed.
    if (this.#details.open) setHtml(byId('map-table'), mapTable(map, at).text);
    for (const button of this.#boxes.querySelectorAll<HTMLElement>('[data-part]')) {
      const index = Number(button.dataset['part']);
      const part = map.parts[index] as MapPart;
      button.setAttribute('aria-pressed', String(index === chosen?.part));
      button.setAttribute('aria-label', `${part.name}: ${partAt(map, part, at).text}`);
    }
    this.#offer(map, design, at, chosen);
  }

  /** Scales the map to the available space. The layout is cached until the map or the space changes. */
  #frameFor(map: MapData, design: Design): Drawn {
    const { clientWidth: width, clientHeight: height } = this.#stage;
    const room = `${width} ${height}`;
    if (this.#drawn?.map === map && this.#drawn.room === room) return this.#drawn;
    const plain = frameOf(map, width);
    const widest = plain.boxes[0]?.width ?? 0;
    const scale = plain.down ? 1 : Math.max(1, Math.min(LARGEST, height / plain.height, widest / ROOMY));
    const larger = scale === 1 ? plain : frameOf(map, width / scale);
    const [frame, factor] = larger.down && !plain.down ? [plain, 1] : [larger, scale];
    const drawn = { map, room, frame };
    this.#drawn = drawn;
    this.#stage.style.minHeight = `${Math.ceil(plain.height)}px`;
    for (const layer of [this.#figure, this.#boxes]) {
      layer.style.width = `${Math.ceil(frame.width)}px`;
      layer.style.height = `${Math.ceil(frame.height)}px`;
      layer.style.transform = `translate(-50%, -50%) scale(${factor})`;
    }
    const buttons = frame.boxes.map(
      ({ part }) =>
        html`<button
          type="button"
          data-part="${map.parts.indexOf(part)}"
          title="Select ${nameOf(design, part)}"
        ></button>`,
    );
    setHtml(this.#boxes, html`${buttons}`.text);
    for (const [i, button] of [...this.#boxes.querySelectorAll('button')].entries()) {
      const { x, y, width: wide, height: high } = frame.boxes[i] as Frame['boxes'][number];
      Object.assign(button.style, { left: `${x}px`, top: `${y}px`, width: `${wide}px`, height: `${high}px` });
    }
    return drawn;
  }

  #offer(map: MapData, design: Design, at: Micros, chosen: MapSelection | undefined): void {
    const part = chosen === undefined ? undefined : map.parts[chosen.part];
    const written = part === undefined ? undefined : componentOf(design, part);
    if (part === undefined || written === undefined || chosen === undefined) {
      const hint = 'Arrow width shows traffic, and red shows the error rate. Click a component to inject a fault.';
      setHtml(this.#tools, html`<p class="quiet">${hint}</p>`.text);
      return;
    }
    const on = chosen.node ?? written.name;
    const copies = part.nodes.filter(({ id }) => id !== written.name);
    const nodes =
      copies.length < 2
        ? html`<strong>${isolated(written.name)}</strong>`
        : html`<select data-part="${chosen.part}" aria-label="Instance">
            <option value="">${written.name}, all instances</option>
            ${copies.map(({ id }) => html`<option value="${id}" ${id === chosen.node ? html` selected` : ''}>${id}</option>`)}
          </select>`;
    const buttons = WAYS.map(
      ({ kind, text }) => html`<button type="button" data-kind="${kind}" data-on="${on}">${text}</button> `,
    );
    const when = html`<span class="quiet"
      >at ${clock(at, map.end)} for ${length(faultDurationFor(map.end))}. This adds a fault to the YAML.</span
    >`;
    setHtml(this.#tools, html`${nodes} ${buttons} ${when}`.text);
  }
}

/** Removes the utilisation bar from faulty or degraded nodes, to make space for their status text. */
const withRoom = (map: MapData, frame: Frame, at: Micros): Frame => ({
  ...frame,
  boxes: frame.boxes.map((box) => ({
    ...box,
    nodes: box.cells
      ? box.nodes
      : box.nodes.map((node) => {
          const { tone } = nodeAt(map, node, at);
          const { busy: _, ...bare } = node;
          return tone === 'bad' || tone === 'warn' ? bare : node;
        }),
  })),
});

const LENGTHS = [1, 2, 3, 5, 10, 15, 30, 60, 120, 300, 600];

/** Returns the duration of a fault that the user injects: about an eighth of the run. */
export const faultDurationFor = (end: Micros): Micros =>
  (LENGTHS.findLast((seconds) => seconds * 8e6 <= end) ?? 1) * 1e6;
