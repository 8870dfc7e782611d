/** The map with a button over each box, and what a reader can do to the part that is selected. */
import type { Micros } from '../../sim/base/time.ts';
import type { Design } from '../../design/index.ts';
import { nodeAt, partAt } from '../map/snapshot.ts';
import { mapFigure } from '../map/svg.ts';
import { type Frame, frameOf } from '../map/frame.ts';
import type { MapData, MapPart } from '../map/map-data.ts';
import { mapTable } from '../map/description.ts';
import { html, isolated } from '../base/markup.ts';
import { length } from '../base/quantity.ts';
import { fill, the } from './elements.ts';
import type { FoundFault } from './messages.ts';
import { nameOf, partOf } from './component-names.ts';
import { clock } from './format.ts';

const LARGEST = 1.3;
/** Narrower boxes cut their words short: then there is no room to enlarge. */
const ROOMY = 200;

interface Drawn {
  readonly map: MapData;
  readonly room: string;
  readonly frame: Frame;
}

export interface Chosen {
  /** Index of the part in the map. */
  readonly part: number;
  /** One of its nodes; undefined: all. */
  readonly node?: string | undefined;
}

const WAYS = [
  { kind: 'crash', text: 'Crash' },
  { kind: 'slow', text: 'Slow down', by: '10x' },
  { kind: 'isolate', text: 'Cut off' },
] as const;

export class MapStage {
  readonly #stage = the('stage');
  readonly #figure = the('map-figure');
  readonly #boxes = the('boxes');
  readonly #tools = the('tools');
  readonly #details = the<HTMLDetailsElement>('map-details');
  #drawn: Drawn | undefined;

  constructor(on: {
    readonly select: (chosen: Chosen | undefined) => void;
    readonly strike: (fault: Pick<FoundFault, 'kind' | 'on' | 'by'>) => void;
    /** It has to be drawn again. */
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

  draw(map: MapData, design: Design, at: Micros, chosen: Chosen | undefined): void {
    const { frame } = this.#frameFor(map, design);
    fill(this.#figure, mapFigure(map, withRoom(map, frame, at), at).text);
    // While it is closed nobody reads it.
    if (this.#details.open) fill(the('map-table'), mapTable(map, at).text);
    for (const button of this.#boxes.querySelectorAll<HTMLElement>('[data-part]')) {
      const index = Number(button.dataset['part']);
      const part = map.parts[index] as MapPart;
      button.setAttribute('aria-pressed', String(index === chosen?.part));
      button.setAttribute('aria-label', `${part.name}: ${partAt(map, part, at).text}`);
    }
    this.#offer(map, design, at, chosen);
  }

  /** As large as there is room for, and laid out anew only when something about that has changed. */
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
    fill(this.#boxes, html`${buttons}`.text);
    for (const [i, button] of [...this.#boxes.querySelectorAll('button')].entries()) {
      const { x, y, width: wide, height: high } = frame.boxes[i] as Frame['boxes'][number];
      Object.assign(button.style, { left: `${x}px`, top: `${y}px`, width: `${wide}px`, height: `${high}px` });
    }
    return drawn;
  }

  #offer(map: MapData, design: Design, at: Micros, chosen: Chosen | undefined): void {
    const part = chosen === undefined ? undefined : map.parts[chosen.part];
    const written = part === undefined ? undefined : partOf(design, part);
    if (part === undefined || written === undefined || chosen === undefined) {
      const hint = 'An arrow is as wide as its traffic, and as red as its share of failures. Click a part to break it.';
      fill(this.#tools, html`<p class="quiet">${hint}</p>`.text);
      return;
    }
    const on = chosen.node ?? written.name;
    const copies = part.nodes.filter(({ id }) => id !== written.name);
    const nodes =
      copies.length < 2
        ? html`<strong>${isolated(written.name)}</strong>`
        : html`<select data-part="${chosen.part}" aria-label="Which copy">
            <option value="">${written.name}, all copies</option>
            ${copies.map(({ id }) => html`<option value="${id}" ${id === chosen.node ? html` selected` : ''}>${id}</option>`)}
          </select>`;
    const buttons = WAYS.map(
      ({ kind, text }) => html`<button type="button" data-kind="${kind}" data-on="${on}">${text}</button> `,
    );
    const when = html`<span class="quiet"
      >from ${clock(at, map.end)} on, for ${length(lastingIn(map.end))}. This writes a line into the text</span
    >`;
    fill(this.#tools, html`${nodes} ${buttons} ${when}`.text);
  }
}

/** A node in trouble says so in words, which need the room of its bar. */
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

/** How long a fault lasts that a reader begins: about an eighth of the run. */
export const lastingIn = (end: Micros): Micros => (LENGTHS.findLast((seconds) => seconds * 8e6 <= end) ?? 1) * 1e6;
