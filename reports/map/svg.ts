/** Draws the map as SVG for one point in time. The same code runs when a report is written and in the browser. */
import type { Micros } from '../../sim/base/time.ts';
import { html, type Markup } from '../base/markup.ts';
import { grouped } from '../../explain/base/quantity.ts';
import {
  healthAt,
  instancesAt,
  isRunning,
  linkAt,
  loadAt,
  loadText,
  nodeAt,
  partAt,
  IDLE_RATE,
  type LinkSnapshot,
  type NodeSnapshot,
} from './snapshot.ts';
import { arrowLabels, CHARACTER, PAD } from './arrow-labels.ts';
import { CELL, type Frame, type FrameArrow, type FrameBox, isLarge, ROW } from './frame.ts';
import type { MapData, MapPart } from './map-data.ts';
import type { MapNode } from './map-nodes.ts';
import { boxOutline, insetOf } from './shapes.ts';

/** `selected` is the name of a component. A large compact map labels only the arrows of that component, and fades the others. */
export function mapSvg(map: MapData, frame: Frame, at: Micros, selected?: string): Markup {
  const { width, height, boxes, compact } = frame;
  const most = map.links.reduce(
    (high, { sent, bins = map.bins }) => Math.max(high, (Math.max(...sent) * 1e6) / bins.width),
    1,
  );
  const isCrowded = compact && isLarge(map.ungrouped ?? map);
  const chosen = isCrowded ? map.parts.findIndex(({ name }) => name === selected) : -1;
  const arrows = frame.arrows.map((arrow) => {
    const now = linkAt(map, arrow.link, at);
    const isChosen = arrow.link.from === chosen || arrow.link.to === chosen;
    return { arrow, now, isChosen, wide: widthOf(now.rate, most, compact) };
  });
  // Failing arrows are drawn last, so that healthy ones do not cover them.
  const ribbons = arrows
    .toSorted((a, b) => a.now.share - b.now.share)
    .flatMap(({ arrow, now, isChosen, wide }) => {
      const style = { wide, at, isFaded: chosen >= 0 && !isChosen && now.trouble === '' };
      const branches = branchesOf(map, arrow, boxes[arrow.link.to] as FrameBox, at);
      if (branches.length === 0) return ribbon(arrow, now, style);
      return [
        ribbon({ ...arrow, path: () => arrow.path(FAN) }, now, { ...style, hasTip: false }),
        ...branches.map((branch) => {
          const own = linkAt(map, branch.link, at);
          return ribbon(branch, own, { ...style, wide: Math.max(1, wide * (own.rate / (now.rate || 1))) });
        }),
      ];
    });
  const labelled = compact
    ? arrows
        .filter(({ isChosen }) => isChosen || !isCrowded)
        .map((one) => ({ ...one, now: { ...one.now, trouble: '' } }))
    : arrows.map((one) => ({ ...one, isStacked: one.arrow.link.branches !== undefined }));
  return html`<svg
    viewBox="0 0 ${Math.ceil(width)} ${Math.ceil(height)}"
    width="${Math.ceil(width)}"
    height="${Math.ceil(height)}"
    role="img"
    aria-label="Map of the system: ${map.parts.length} components and the traffic between them. The table below has the same data."
  >
    ${ribbons} ${boxes.map((box) => (compact ? compactBox : boxOf)(map, box, at))} ${arrowLabels(labelled, frame)}
  </svg>`;
}

function widthOf(rate: number, most: number, compact: boolean): number {
  const share = Math.sqrt(rate / most);
  return rate < IDLE_RATE ? 1 : compact ? 1 + 3.5 * share : 2 + 14 * share;
}

/** The distance from a box at which an arrow divides among its instances. */
const FAN = 46;

/** Returns an arrow to each running instance, if the box has a row for each and the arrow meets its side. */
function branchesOf(map: MapData, arrow: FrameArrow, box: FrameBox, at: Micros): readonly FrameArrow[] {
  const { link, towards, end } = arrow;
  if (box.cells || towards === 'down' || towards === 'up') return [];
  const [x, y] = end;
  const step = towards === 'right' ? 1 : -1;
  return box.nodes
    .filter((node) => isRunning(map, node, at))
    .flatMap((node, i): FrameArrow | [] => {
      const branch = link.branches?.find(({ id }) => id === node.id);
      if (branch === undefined) return [];
      const row = Math.round(box.y + insetOf(box.part).top + box.head + i * ROW + 7);
      const bend = x - step * 0.6 * FAN;
      const path = (tip: number): string =>
        `M${x - step * FAN} ${y}C${bend} ${y} ${bend} ${row} ${x - step * tip} ${row}`;
      return { ...arrow, link: { ...link, ...branch }, path, end: [x, row] };
    });
}

interface RibbonStyle {
  readonly wide: number;
  readonly at: Micros;
  readonly isFaded: boolean;
  readonly hasTip?: boolean;
}

/** The distance between the animated dots, which move 1 px per 20 ms of virtual time. */
const DOT_GAP = 16;

function ribbon(
  { path, end: [x, y], towards }: FrameArrow,
  { rate, share }: LinkSnapshot,
  { wide, at, isFaded, hasTip = true }: RibbonStyle,
): Markup {
  const tip = 7 + wide * 0.4;
  const way = path(tip - 1);
  const half = wide / 2 + Math.min(4, 2 + wide);
  const head = {
    right: `l${-tip} ${-half}v${2 * half}z`,
    left: `l${tip} ${-half}v${2 * half}z`,
    down: `l${-half} ${-tip}h${2 * half}z`,
    up: `l${-half} ${tip}h${2 * half}z`,
  }[towards];
  const point = hasTip && html`<path d="M${x} ${y}${head}" class="tip" />`;
  const stroke = wide.toFixed(1);
  const red = (share ** 0.7).toFixed(2);
  const dots = html`<path d="${way}" class="dots" stroke-dashoffset="${(-(at / 20_000) % DOT_GAP).toFixed(1)}" />`;
  return html`<g class="${rate < IDLE_RATE ? 'flow still' : 'flow'}${isFaded ? ' faded' : ''}">
    <path d="${way}" stroke-width="${stroke}" />${point}
    ${share === 0 ? '' : html`<g class="bad" opacity="${red}"><path d="${way}" stroke-width="${stroke}" />${point}</g>`}
    ${wide < 4 ? '' : dots}
  </g>`;
}

const cut = (text: string, room: number): string => {
  const most = Math.max(3, Math.floor(room / CHARACTER));
  const letters = [...text];
  return letters.length <= most ? text : `${letters.slice(0, most - 1).join('')}…`;
};

/** Removes the component's name from a node's id: `api.2` is shown as `2` in the box `api`. */
function withoutName({ id, place }: MapNode, { name }: MapPart): Pick<MapNode, 'id' | 'place'> {
  const rest = id.startsWith(name) ? id.slice(name.length).replace(/^[\s._~:-]+(?=.)/, '') : id;
  return { id: rest === '' ? id : rest, ...(place === undefined ? {} : { place }) };
}

/** Draws the outline of a box around its content. */
function outlined({ part, x, y, width, height }: FrameBox, kind: string, content: Markup): Markup {
  const { left, top } = insetOf(part);
  return html`<g
    class="box${kind}"
    data-component="${part.name}"
    transform="translate(${x.toFixed(1)} ${y.toFixed(1)})"
  >
    ${boxOutline(part, width, height)}<g transform="translate(${left} ${top})">${content}</g>
  </g>`;
}

/** Returns the box with the size that its outline leaves for content. */
function interiorOf(box: FrameBox): FrameBox {
  const { top, right, bottom, left } = insetOf(box.part);
  return { ...box, width: box.width - left - right, height: box.height - top - bottom };
}

function compactBox(map: MapData, box: FrameBox, at: Micros): Markup {
  const { part, width, height } = interiorOf(box);
  const { text, tone, busy } = healthAt(map, part, at);
  const room = width - 16;
  const kind = `${tone === 'bad' ? ' struck' : tone === 'warn' ? ' strained' : ''}${part.members ? ' group' : ''}`;
  const count = part.members === undefined && part.count > 1 ? `×${instancesAt(map, part, at)}` : '';
  const level = (room * (busy ?? 0)).toFixed(1);
  const content = html`
    <text x="8" y="17" class="name">${cut(part.name, room * 0.95 - count.length * CHARACTER)}</text>
    <text x="${(width - 8).toFixed(1)}" y="17" class="end">${count}</text>
    <text x="8" y="33" class="${tone}">${cut(text, room * 1.1)}</text>
    <rect x="8" y="${height - 6}" width="${level}" height="3" rx="1.5" class="level ${tone}" />
  `;
  return outlined(box, ` compact${kind}`, content);
}

function boxOf(map: MapData, whole: FrameBox, at: Micros): Markup {
  const nodes = whole.nodes.filter((node) => isRunning(map, node, at));
  const box = { ...whole, nodes };
  const { part, width, height, head, cells, inner } = interiorOf(box);
  const { text, tone } = partAt(map, part, at);
  const now = nodes.map((node) => nodeAt(map, node, at));
  const loads = nodes.map((node) => loadAt(map, node, at));
  const affected = now.some((one) => one.tone === 'bad');
  const among = inner === undefined ? undefined : linkAt(map, inner, at);
  const room = width - 2 * PAD;
  const subtitle = cut(text, room * 1.1) === text ? text : text.replace(/, (\S+) instances$/, ' ×$1');
  const content = html`
    <text x="${PAD}" y="20" class="name">${cut(part.name, room)}</text>
    <text x="${PAD}" y="36" class="${tone}">${cut(subtitle, room * 1.1)}</text>
    <g transform="translate(0 ${head})">
      ${cells ? cellsOf(box, now, loads, room) : nodes.map((node, i) => row(withoutName(node, part), now[i] as NodeSnapshot, i * ROW, { room, single: whole.nodes.length === 1, load: loadText(loads[i]) }))}
    </g>
    ${among === undefined ? '' : html`<text x="${PAD}" y="${height - 9}">${cut(`internal ${among.said}`, room)} <tspan class="bad">${among.trouble}</tspan></text>`}
  `;
  return outlined(box, affected ? ' struck' : '', content);
}

const BAR = 44;

function row(
  { id, place }: Pick<MapNode, 'id' | 'place'>,
  { text, tone, busy }: NodeSnapshot,
  top: number,
  { room, single, load }: { readonly room: number; readonly single: boolean; readonly load: string },
): Markup {
  const name = single ? '' : place === undefined ? id : `${id} ${place}`;
  const nameEnd = PAD + (single ? 0 : Math.min(room * 0.4, name.length * CHARACTER + 8));
  const loadWidth = Math.max(load.length, 5) * CHARACTER + 4;
  // The state of an instance matters more than its rate.
  const hasLoad = load !== '' && cut(text, (room - (nameEnd - PAD) - loadWidth) * 1.1) === text;
  const left = nameEnd + (hasLoad ? loadWidth : 0);
  const rate = hasLoad && html`<text x="${nameEnd}" y="${top + 11}" class="load">${load}</text>`;
  // The text takes the space of the bar if it needs it.
  const hasBar = busy !== undefined && cut(text, room - (left - PAD) - BAR - 6) === text;
  const bar = !hasBar
    ? ''
    : html`<rect x="${left}" y="${top + 4}" width="${BAR}" height="6" rx="3" class="track" /><rect
          x="${left}"
          y="${top + 4}"
          width="${(BAR * busy).toFixed(1)}"
          height="6"
          rx="3"
          class="level ${tone}"
        />`;
  const used = left - PAD + (hasBar ? BAR + 6 : 0);
  return html`<g
    >${tone === 'bad' ? html`<rect x="5" y="${top - 4}" width="${room + 2 * PAD - 10}" height="${ROW - 2}" rx="4" class="strike" />` : ''}<text
      x="${PAD}"
      y="${top + 11}"
      >${cut(name, nameEnd)}</text
    >${rate}${bar}<text x="${PAD + room}" y="${top + 11}" class="end ${tone}"
      >${cut(text, (room - used) * 1.1)}</text
    ></g
  >`;
}

/** Draws many instances as one cell each. The fill shows the utilisation or else the load, and the tooltip shows the state. */
function cellsOf(
  { nodes, part }: FrameBox,
  now: readonly NodeSnapshot[],
  loads: readonly (number | undefined)[],
  room: number,
): Markup {
  const { across, height, gap } = CELL;
  const wide = (room + gap) / across - gap;
  const most = Math.max(...loads.map((load) => load ?? 0));
  const cells = nodes.map((node, i) => {
    const { text, tone, busy = (loads[i] ?? 0) / (most || 1) } = now[i] as NodeSnapshot;
    const x = PAD + (i % across) * (wide + gap);
    const y = Math.floor(i / across) * (height + gap) - 3;
    return html`<g class="cell ${tone}" transform="translate(${x.toFixed(1)} ${y})"
      ><title>${[node.id, loadText(loads[i]), text].filter(Boolean).join(' ')}</title
      ><rect width="${wide.toFixed(1)}" height="${height}" rx="3" /><rect
        width="${(wide * busy).toFixed(1)}"
        height="${height}"
        rx="3"
        class="level"
      /><text x="${(wide / 2).toFixed(1)}" y="13">${cut(withoutName(node, part).id, wide)}</text></g
    >`;
  });
  return html`${cells}${part.count > part.nodes.length ? html`<text x="${PAD + room}" y="-10" class="end">${grouped(nodes.length)} shown</text>` : ''}`;
}
