/** The outlines that architecture diagrams give to databases, caches, queues and load balancers. */
import { html, type Markup } from '../base/markup.ts';
import type { MapPart } from './map-data.ts';

interface Shape {
  readonly name: string;
  /** The component types and node roles that have this shape. */
  readonly types: readonly string[];
  /** The space that the outline takes from the box, in px. */
  readonly inset: Readonly<Record<'top' | 'right' | 'bottom' | 'left', number>>;
  /** Returns an SVG path. All its parts run clockwise, so that inner lines leave no holes in the fill. */
  path(width: number, height: number): string;
}

const NO_INSET: Shape['inset'] = { top: 0, right: 0, bottom: 0, left: 0 };

const CYLINDER: Pick<Shape, 'inset' | 'path'> = {
  inset: { ...NO_INSET, top: 9, bottom: 3 },
  path(width, height) {
    const arc = `a${width / 2} 6 0 0 1`;
    return `M0 6${arc} ${width} 0V${height - 6}${arc} ${-width} 0zM${width} 6${arc} ${-width} 0`;
  },
};

const SHAPES: readonly Shape[] = [
  {
    name: 'database',
    types: ['sql database', 'kv store', 'quorum store', 'raft store', 'event store', 'database', 'store', 'replica'],
    ...CYLINDER,
  },
  { name: 'cache', types: ['cache', 'cdn'], ...CYLINDER },
  {
    name: 'queue',
    types: ['queue', 'partitioned log', 'stream', 'broker'],
    inset: { ...NO_INSET, right: 18 },
    path: (width, height) =>
      `M0 0H${width}V${height}H0z${[7, 14, 21].map((x) => `M${width - x} 0V${height}`).join('')}`,
  },
  {
    name: 'balancer',
    types: ['load balancer', 'balancer'],
    inset: { ...NO_INSET, left: 7, right: 7 },
    path: (width, height) => `M12 0H${width - 12}l12 ${height / 2}L${width - 12} ${height}H12L0 ${height / 2}z`,
  },
];

const shapeOf = ({ role }: MapPart): Shape | undefined => SHAPES.find(({ types }) => types.includes(role));

export const insetOf = (part: MapPart): Shape['inset'] => shapeOf(part)?.inset ?? NO_INSET;

export function boxOutline(part: MapPart, width: number, height: number): Markup {
  const shape = shapeOf(part);
  return shape === undefined
    ? html`<rect class="outline" width="${width.toFixed(1)}" height="${height}" rx="7" />`
    : html`<path class="outline" data-shape="${shape.name}" d="${shape.path(Math.round(width), height)}" />`;
}
