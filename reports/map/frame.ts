/** Computes the geometry of the map for a given screen width. It does not change over time. */
import { type Fold, foldOf } from './fold.ts';
import { hasDetails } from './snapshot.ts';
import { type Arrow, type Box, type Layout, layoutOf } from './layout.ts';
import type { MapLink } from './links.ts';
import type { MapData, MapPart } from './map-data.ts';
import type { MapNode } from './map-nodes.ts';
import { insetOf } from './shapes.ts';

export interface FrameBox {
  readonly part: MapPart;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  /** The vertical offset of the first node. */
  readonly head: number;
  /** The nodes, each drawn as a row, or as a small cell if there are many. */
  readonly nodes: readonly MapNode[];
  readonly cells: boolean;
  /** The traffic between the component's own instances. */
  readonly inner?: MapLink;
}

export interface FrameArrow {
  readonly link: MapLink;
  /** Returns an SVG path that ends `tip` px before the box. */
  path(tip: number): string;
  readonly end: readonly [x: number, y: number];
  /** The direction of the arrowhead. */
  readonly towards: 'right' | 'left' | 'down' | 'up';
  readonly label: readonly [x: number, y: number];
}

export interface Frame {
  readonly width: number;
  readonly height: number;
  /** True if the map flows downwards, as it does on narrow screens. */
  readonly down: boolean;
  /** True if each box summarises its instances in one line. */
  readonly compact: boolean;
  readonly boxes: readonly FrameBox[];
  readonly arrows: readonly FrameArrow[];
}

/** The height of a box's header, with and without a subtitle. */
const HEAD = 46;
const SHORT_HEAD = 32;
export const ROW = 22;
export const CELL = { across: 6, height: 18, gap: 3 } as const;
/** A component with more nodes than this uses cells instead of rows. */
const MAX_ROWS = 6;
const EDGE = 2;
/** A map with more components than this is compact by default. */
const MAX_DETAILED = 12;
const COMPACT_HEIGHT = 44;
/** A compact map flows downwards only on a screen narrower than this. It is too large to fit either way. */
export const PHONE = 560;

/** The range of the width of a box, the gaps between layers, and the space between neighbours and for a passing arrow. */
const SIZES = {
  detailed: { narrowest: 156, widest: 270, leastGap: 104, mostGap: 230, gapDown: 62, apart: 26, passing: 26 },
  compact: { narrowest: 136, widest: 200, leastGap: 44, mostGap: 130, gapDown: 40, apart: 10, passing: 4 },
} as const;
const APART_DOWN = 12;
/** The least gap between the layers of a folded map, where arrows need space to turn. */
const TURN = 64;
/** The arrows of a fan-out overlap, so a label further than this above or below its arrowhead moves next to it. */
const STEEP = 16;

type Point = readonly [along: number, across: number];

const middleOf = (a: Point, b: Point): Point => [(a[0] + b[0]) / 2, (a[1] + b[1]) / 2];

export const isLarge = ({ parts }: MapData): boolean => parts.length > MAX_DETAILED;

/** Returns the links between different components, and the graph that they form. */
export function graphOf({ parts, links: all }: MapData): { links: MapLink[]; boxes: Box[]; arrows: Arrow[] } {
  const links = all.filter(({ from, to }) => from !== to);
  return {
    links,
    boxes: parts.map(({ asked, consumes }) => ({ size: 0, first: asked !== undefined && consumes === undefined })),
    arrows: links.map(({ from, to, sent }) => ({ from, to, weight: sent.reduce((a, b) => a + b, 0) })),
  };
}

/** Limiting the layers gives a large map about the proportions of a screen, and keeps an expanded group legible on a phone. */
function maxPerRow(map: MapData, width: number): number {
  if (map.ungrouped !== undefined && width < PHONE) return 2;
  return isLarge(map) ? Math.ceil(1.5 * Math.sqrt(map.parts.length)) : Infinity;
}

/** The limits of a map that flows sideways: the layers after which it folds, and the boxes in a layer. */
interface Limits {
  readonly columns: number;
  readonly perLayer: number;
}

/** Lays out the map for `width` px. The resulting frame is wider if the map does not fit. */
export function frameOf(map: MapData, width: number, compact = isLarge(map), limits?: Limits): Frame {
  const { narrowest, widest, leastGap, mostGap, gapDown, apart, passing } = SIZES[compact ? 'compact' : 'detailed'];
  const boxes = map.parts.map((part, i) => {
    const box = compact ? summaryOf(part) : contentOf(map, part, i);
    const { top, bottom } = insetOf(part);
    return { ...box, height: box.height + top + bottom };
  });
  const { links, boxes: sources, arrows } = graphOf(map);
  const lay = (sizeOf: (box: number) => number, between: number): Layout =>
    layoutOf(
      sources.map((box, i) => ({ ...box, size: sizeOf(i) })),
      arrows,
      { gap: between, passing, perRow: limits?.perLayer ?? maxPerRow(map, width) },
    );
  const upright = lay((i) => boxes[i]?.height ?? 0, apart);
  const needed = upright.layers * (narrowest + leastGap) - leastGap;
  const down = limits === undefined && needed > width && (!isLarge(map) || width < PHONE);
  const perRow = Math.max(
    ...upright.boxes.map(({ layer }) => upright.boxes.filter((other) => other.layer === layer).length),
  );
  const space = down
    ? (width - 2 * EDGE - APART_DOWN * (perRow - 1)) / perRow
    : (width - 2 * EDGE - leastGap * (upright.layers - 1)) / upright.layers;
  const wide = Math.max(narrowest, Math.min(widest, space));
  const layout = down ? lay(() => wide, APART_DOWN) : upright;
  const spare = (width - 2 * EDGE - wide * layout.layers) / Math.max(1, layout.layers - 1);
  const columns = limits?.columns ?? Infinity;
  const isFolded = columns < layout.layers;
  const gap = down ? gapDown : Math.max(leastGap, isFolded ? TURN : 0, Math.min(mostGap, spare));
  const deep = Array.from({ length: layout.layers }, (_, layer) =>
    down
      ? Math.max(0, ...boxes.filter((_box, i) => layout.boxes[i]?.layer === layer).map(({ height }) => height))
      : wide,
  );
  const starts = deep.map((_, layer) => EDGE + deep.slice(0, layer).reduce((sum, size) => sum + size + gap, 0));
  const along = (starts.at(-1) ?? 0) + (deep.at(-1) ?? 0) + EDGE;
  const placed = boxes.map((box, i): FrameBox => {
    const { layer, middle } = layout.boxes[i] as Layout['boxes'][number];
    const start = starts[layer] as number;
    const [x, y] = down ? [middle - wide / 2 + EDGE, start] : [start, middle - box.height / 2 + EDGE];
    return { ...box, x, y, width: wide };
  });
  const across = layout.size + 2 * EDGE;
  const heights = boxes.map(({ height }) => height);
  const fold = isFolded ? foldOf(layout, heights, { columns, wide, gap, start: EDGE }) : undefined;
  const folded = (box: FrameBox): FrameBox => {
    if (fold === undefined) return box;
    const [x, y] = fold.place(box.x + wide / 2, box.y);
    return { ...box, x: x - wide / 2, y };
  };
  return {
    width: fold?.width ?? (down ? Math.max(across, 0) : along),
    height: fold?.height ?? (down ? along : across),
    down,
    compact,
    boxes: placed.map(folded),
    arrows: new Router(layout, links, placed, { down, starts, deep, fold }).arrows(),
  };
}

const summaryOf = (part: MapPart): Omit<FrameBox, 'x' | 'y' | 'width'> => ({
  part,
  nodes: [],
  cells: false,
  head: COMPACT_HEIGHT,
  height: COMPACT_HEIGHT,
});

function contentOf(map: MapData, part: MapPart, index: number): Omit<FrameBox, 'x' | 'y' | 'width'> {
  const nodes = part.nodes.some((node) => hasDetails(map, node)) ? part.nodes : [];
  const inner = map.links.find(({ from, to }) => from === index && to === index);
  // Individual clients have little to show.
  const cells = nodes.length > (part.asked === undefined ? MAX_ROWS : 1);
  const lines = cells ? Math.ceil(nodes.length / CELL.across) : nodes.length;
  const rows = lines === 0 ? 0 : lines * (cells ? CELL.height + CELL.gap : ROW) + 6;
  const head = part.count === 1 && part.name === part.role && part.asked === undefined ? SHORT_HEAD : HEAD;
  const height = head + rows + (inner === undefined ? 0 : ROW);
  return { part, nodes, cells, head, height, ...(inner === undefined ? {} : { inner }) };
}

interface Axis {
  readonly down: boolean;
  /** The start of each layer along the direction of the arrows. `deep` is its extent. */
  readonly starts: readonly number[];
  readonly deep: readonly number[];
  readonly fold: Fold | undefined;
}

/** Routes each arrow between the sides of its boxes, avoiding the boxes in between. */
class Router {
  readonly #layout: Layout;
  readonly #links: readonly MapLink[];
  readonly #boxes: readonly FrameBox[];
  readonly #axis: Axis;

  constructor(layout: Layout, links: readonly MapLink[], boxes: readonly FrameBox[], axis: Axis) {
    this.#layout = layout;
    this.#links = links;
    this.#boxes = boxes;
    this.#axis = axis;
  }

  arrows(): readonly FrameArrow[] {
    return this.#links.map((link, i) => this.#arrow(link, i));
  }

  #arrow(link: MapLink, i: number): FrameArrow {
    const { down, starts, deep, fold } = this.#axis;
    const forward = this.#layer(link.to) > this.#layer(link.from);
    const side = (box: number, leaves: boolean): Point => {
      const layer = this.#layer(box);
      const { x, y, width, height } = this.#boxes[box] as FrameBox;
      const [near, far] = down ? [y, y + height] : [x, x + width];
      return [leaves === forward ? far : near, this.#port(box, i, layer)];
    };
    const begin = side(link.from, true);
    const end = side(link.to, false);
    const passed = (this.#layout.arrows[i] ?? []).flatMap(({ layer, middle }): Point[] => {
      const near = starts[layer] as number;
      const ends: Point[] = [
        [near, middle + EDGE],
        [near + (deep[layer] as number), middle + EDGE],
      ];
      return forward ? ends : ends.toReversed();
    });
    const points = [begin, ...passed, end];
    const step = forward ? 1 : -1;
    const [x, y] = this.#text(end);
    // The label is in the middle of a gap: the first, or the last if no other arrow has this target.
    const isAlone = this.#links.every((other) => other === link || other.to !== link.to);
    const [before, after] = (isAlone ? points.slice(-2) : points) as [Point, Point];
    // Stepping into the gap from both ends moves the label of a U-turn into its bend.
    const lead = (after[0] - before[0]) / 5;
    const middle = middleOf(this.#text([before[0] + lead, before[1]]), this.#text([after[0] - lead, after[1]]));
    return {
      link,
      path: (tip) => this.#path([...points.slice(0, -1), [end[0] - step * tip, end[1]]]),
      end: [x, y],
      towards: down ? (forward ? 'down' : 'up') : forward === (fold?.isReversed(end[0]) ?? false) ? 'left' : 'right',
      label: isAlone && !down && Math.abs(middle[1] - y) > STEEP ? [middle[0], y] : middle,
    };
  }

  #layer(box: number): number {
    return this.#layout.boxes[box]?.layer ?? 0;
  }

  #text([along, across]: Point, anchor?: number): readonly [number, number] {
    const [x, y] = this.#axis.down
      ? [across, along]
      : (this.#axis.fold?.place(along, across, anchor) ?? [along, across]);
    return [Math.round(x * 10) / 10, Math.round(y * 10) / 10];
  }

  /** Returns a path that curves through the gaps and runs straight past the layers. */
  #path(points: readonly Point[]): string {
    let path = `M${this.#text(points[0] as Point).join(' ')}`;
    for (let i = 1; i < points.length; i++) {
      const from = points[i - 1] as Point;
      const to = points[i] as Point;
      const half = (from[0] + to[0]) / 2;
      const bend = [this.#text([half, from[1]], from[0]), this.#text([half, to[1]], to[0]), this.#text(to)].flat();
      path += i % 2 === 1 ? `C${bend.join(' ')}` : `L${this.#text(to).join(' ')}`;
    }
    return path;
  }

  /**
   * Returns the point at which an arrow meets a box. Arrows on the same side are spaced in the order of their other
   * ends.
   */
  #port(box: number, arrow: number, layer: number): number {
    const { x, y, width, height } = this.#boxes[box] as FrameBox;
    const [start, size] = this.#axis.down ? [x, width] : [y, height];
    const other = (link: MapLink): number => (link.from === box ? link.to : link.from);
    const isAfter = (link: MapLink): boolean => this.#layer(other(link)) > layer;
    const mine = this.#links[arrow] as MapLink;
    const comesFrom = (link: MapLink): number => {
      const way = this.#layout.arrows[this.#links.indexOf(link)] ?? [];
      const next = link.from === box ? way[0] : way.at(-1);
      return (next ?? this.#layout.boxes[other(link)])?.middle ?? 0;
    };
    const beside = this.#links
      .filter((link) => (link.from === box || link.to === box) && isAfter(link) === isAfter(mine))
      .toSorted((a, b) => comesFrom(a) - comesFrom(b));
    const apart = Math.min(30, (size - 16) / beside.length);
    return start + size / 2 + (beside.indexOf(mine) - (beside.length - 1) / 2) * apart;
  }
}
