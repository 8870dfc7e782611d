/** The machines of a document: what each part has, how often it fails, what it costs. */
import { hours, type Micros, type ComponentInstances } from '../sim/index.ts';
import { repaired } from '../models/estimates/availability.ts';
import { chosen, nodesOf, type Design, type ComponentDesign, type Values } from './language/topology.ts';
import { monitoredRepairs } from './failure-detection.ts';
import { coresOf } from './framework/calls.ts';

/** The copies of one part; `up` 1: they never fail, or are somebody else's. */
export interface ComponentMachines extends ComponentInstances {
  /** Units that all of them cost. */
  readonly cost: number;
  /** Data centre of each, in the order of `nodes`; empty: all are in the same one. */
  readonly zones: readonly string[];
}

/** Until somebody has noticed, and put it right. */
const USUAL_REPAIR = hours(1);

/** Of all parts but clients, under the variants that `params` choose. */
export const machinesOf = (design: Design, params: Values = {}): readonly ComponentMachines[] => {
  const first = Object.fromEntries(design.variants.map(({ param, texts }) => [param, texts[0]]));
  const parts = chosen(design, { ...first, ...params });
  const repairs = monitoredRepairs(parts);
  return parts.filter(({ is }) => is !== 'clients').map((part) => machinesIn(part, repairs.get(part.name) ?? Infinity));
};

/** `repairs`: the time within which a monitor has a failed node of this component repaired. */
function machinesIn(part: ComponentDesign, repairs: Micros): ComponentMachines {
  const {
    fails,
    repaired: mttr = USUAL_REPAIR,
    costs,
    zones = [],
    region,
    replicas,
  } = part.values as {
    readonly fails?: Micros;
    readonly repaired?: Micros;
    readonly costs?: number;
    readonly zones?: readonly string[];
    readonly region?: string;
    readonly replicas?: unknown;
  };
  const nodes = nodesOf(part);
  // Zones of two regions may have the same name, and regions without zones are apart as well.
  const places = region === undefined ? zones : (zones.length === 0 ? [''] : zones).map((zone) => `${region}/${zone}`);
  return {
    part: part.of ?? part.name,
    nodes,
    up: fails === undefined ? 1 : repaired({ mtbf: fails, mttr: Math.min(mttr, repairs) }),
    alike: replicas === undefined && part.is !== 'lock service',
    cost: nodes.length * (costs ?? coresOf(part)),
    zones: places.length === 0 ? [] : nodes.map((_, i) => places[i % places.length] as string),
  };
}
