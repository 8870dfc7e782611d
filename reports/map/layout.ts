/**
 * Positions boxes and arrows as a layered graph drawing (Sugiyama, Tagawa, Toda 1981).
 *
 * 1. Each box is assigned a layer by the longest path to it. Cycles are broken by ignoring the arrows with the least
 *    traffic. A box that does not fit into a full layer moves to a later one.
 *
 * 2. An arrow that skips layers gets a dummy node in each of them, so that no box covers it.
 *
 * 3. Boxes in a layer are ordered by the positions of their neighbours, in alternating sweeps that reduce crossings.
 *
 * 4. Each box moves towards the mean position of its neighbours without changing the order (isotonic regression).
 *
 * `along` is the direction of the arrows: left to right on wide screens and downwards on narrow ones. `across` is the
 * perpendicular direction.
 */

export interface Box {
  /** The extent of the box across the direction of the arrows. */
  readonly size: number;
  /** True for a source of traffic, which is placed in the first layer if possible. */
  readonly first?: boolean;
}

export interface Arrow {
  readonly from: number;
  readonly to: number;
  /** In a cycle, the heavier arrow determines the direction. */
  readonly weight: number;
}

export interface Layout {
  readonly layers: number;
  /** The layer of each box, and its centre in the `across` direction. */
  readonly boxes: readonly { readonly layer: number; readonly middle: number }[];
  /** For each arrow, the intermediate layers that it passes and its position in each. */
  readonly arrows: readonly (readonly { readonly layer: number; readonly middle: number }[])[];
  /** The total extent in the `across` direction. */
  readonly size: number;
}

interface Spot {
  readonly layer: number;
  readonly size: number;
  readonly isBox: boolean;
  middle: number;
  readonly before: Spot[];
  readonly after: Spot[];
}

const SWEEPS = 12;

export interface Spacing {
  /** The space between neighbours in a layer. Two passing arrows have none. */
  readonly gap: number;
  /** The space reserved for an arrow that passes through a layer. */
  readonly passing: number;
  /** The maximum number of boxes in a layer. */
  readonly perRow: number;
}

export function layoutOf(boxes: readonly Box[], arrows: readonly Arrow[], { gap, passing, perRow }: Spacing): Layout {
  const layerOf = layersOf(boxes, arrows, perRow);
  const spots = boxes.map((box, i) => spotIn(layerOf[i] as number, box.size, true));
  const layers: Spot[][] = Array.from({ length: Math.max(0, ...layerOf) + 1 }, () => []);
  for (const spot of spots) layers[spot.layer]?.push(spot);
  const ways = arrows.map(({ from, to }) => wayOf(spots[from] as Spot, spots[to] as Spot, layers, passing));
  order(layers);
  place(layers, gap);
  const tops = layers.flat().map(({ middle, size }) => middle - size / 2);
  const top = Math.min(0, ...tops);
  for (const spot of layers.flat()) spot.middle -= top;
  const at = ({ layer, middle }: Spot): { layer: number; middle: number } => ({ layer, middle });
  return {
    layers: layers.length,
    boxes: spots.map(at),
    arrows: ways.map((way) => way.map(at)),
    size: Math.max(0, ...layers.flat().map(({ middle, size }) => middle + size / 2)),
  };
}

const spotIn = (layer: number, size: number, isBox = false): Spot => ({
  layer,
  size,
  isBox,
  middle: 0,
  before: [],
  after: [],
});

/** Returns the layer of each box. */
export function layersOf(boxes: readonly Box[], arrows: readonly Arrow[], perRow = Infinity): readonly number[] {
  const after = boxes.map((): number[] => []);
  const leads = (from: number, to: number): boolean => {
    const reached = new Set([from]);
    for (const box of reached) for (const next of after[box] as number[]) reached.add(next);
    return reached.has(to);
  };
  const isFirst = ({ from }: Arrow): number => Number(boxes[from]?.first === true);
  for (const arrow of arrows.toSorted((a, b) => isFirst(b) - isFirst(a) || b.weight - a.weight)) {
    const { from, to } = arrow;
    const known = after[from] as number[];
    if (!known.includes(to) && !leads(to, from)) known.push(to);
  }
  const layers = boxes.map(() => 0);
  // In an acyclic graph, no path is longer than the number of boxes.
  for (const _ of boxes)
    for (const [from, next] of after.entries())
      for (const to of next) layers[to] = Math.max(layers[to] as number, (layers[from] as number) + 1);
  // A box without incoming arrows is placed just before its nearest target.
  const asked = new Set(after.flat());
  const earliest = layers.map((layer, box) => {
    const next = (after[box] as number[]).map((to) => layers[to] as number);
    return asked.has(box) || next.length === 0 || boxes[box]?.first === true ? layer : Math.min(...next) - 1;
  });
  return limited(earliest, after, perRow);
}

/** Moves boxes to later layers until none has more than `perRow`. Boxes without outgoing arrows move first. */
function limited(
  earliest: readonly number[],
  after: readonly (readonly number[])[],
  perRow: number,
): readonly number[] {
  const layers = [...earliest];
  const counts: number[] = [];
  const boxes = earliest.map((layer, box) => ({ layer, box, next: after[box] as readonly number[] }));
  for (const { box, next } of boxes.toSorted((a, b) => a.layer - b.layer || b.next.length - a.next.length)) {
    let layer = layers[box] as number;
    while ((counts[layer] ?? 0) >= perRow) layer++;
    layers[box] = layer;
    counts[layer] = (counts[layer] ?? 0) + 1;
    for (const to of next) layers[to] = Math.max(layers[to] as number, layer + 1);
  }
  return layers;
}

/** Creates the dummy nodes of an arrow in the layers between its ends. */
function wayOf(from: Spot, to: Spot, layers: readonly Spot[][], size: number): readonly Spot[] {
  const step = to.layer > from.layer ? 1 : -1;
  const passed: Spot[] = [];
  for (let layer = from.layer + step; layer !== to.layer && from.layer !== to.layer; layer += step) {
    const spot = spotIn(layer, size);
    layers[layer]?.push(spot);
    passed.push(spot);
  }
  const way = [from, ...passed, to];
  for (const [i, spot] of way.entries()) {
    const next = way[i + 1];
    if (next === undefined || next.layer === spot.layer) continue;
    const [first, second] = step > 0 ? [spot, next] : [next, spot];
    first.after.push(second);
    second.before.push(first);
  }
  return passed;
}

const mean = (spots: readonly Spot[], of: (spot: Spot) => number): number =>
  spots.reduce((sum, spot) => sum + of(spot), 0) / spots.length;

function order(layers: Spot[][]): void {
  let best = layers.map((layer) => [...layer]);
  let fewest = crossings(layers);
  for (let sweep = 0; sweep < SWEEPS && fewest > 0; sweep++) {
    const down = sweep % 2 === 0;
    for (const layer of down ? layers : layers.toReversed()) {
      const pull = new Map(
        layer.map((spot, i) => {
          const others = down ? spot.before : spot.after;
          return [spot, others.length === 0 ? i : mean(others, (other) => layerIndex(layers, other))];
        }),
      );
      layer.sort((a, b) => (pull.get(a) as number) - (pull.get(b) as number));
    }
    const count = crossings(layers);
    if (count >= fewest) continue;
    fewest = count;
    best = layers.map((layer) => [...layer]);
  }
  for (const [i, layer] of best.entries()) layers[i] = layer;
}

const layerIndex = (layers: readonly Spot[][], spot: Spot): number => layers[spot.layer]?.indexOf(spot) ?? 0;

function crossings(layers: readonly Spot[][]): number {
  let count = 0;
  for (const layer of layers) {
    const ends = layer.flatMap((spot, i) => spot.after.map((next) => [i, layerIndex(layers, next)] as const));
    for (const [i, [a, b]] of ends.entries())
      for (const [c, d] of ends.slice(i + 1)) if ((a - c) * (b - d) < 0) count++;
  }
  return count;
}

function place(layers: readonly Spot[][], gap: number): void {
  for (const layer of layers) settle(layer, gap, () => 0);
  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    for (const layer of sweep % 2 === 0 ? layers : layers.toReversed()) {
      settle(layer, gap, (spot) => {
        const others = [...spot.before, ...spot.after];
        return others.length === 0 ? spot.middle : mean(others, ({ middle }) => middle);
      });
    }
  }
}

/**
 * Moves each box as close to its preferred position as the order and gaps allow. Neighbours that would overlap are
 * centred on their mean.
 */
function settle(layer: readonly Spot[], gap: number, request: (spot: Spot) => number): void {
  const blocks: { sum: number; spots: number[] }[] = [];
  const offsets: number[] = [];
  let offset = 0;
  for (const [i, spot] of layer.entries()) {
    const before = layer[i - 1];
    if (before !== undefined) offset += before.size / 2 + (before.isBox || spot.isBox ? gap : 0) + spot.size / 2;
    offsets.push(offset);
    blocks.push({ sum: request(spot) - offset, spots: [i] });
    for (;;) {
      const [one, two] = blocks.slice(-2);
      if (one === undefined || two === undefined || one.sum / one.spots.length <= two.sum / two.spots.length) break;
      blocks.splice(-2, 2, { sum: one.sum + two.sum, spots: [...one.spots, ...two.spots] });
    }
  }
  for (const { sum, spots } of blocks)
    for (const i of spots) (layer[i] as Spot).middle = sum / spots.length + (offsets[i] as number);
}
