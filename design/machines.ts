/** The machines of a design: how many each component has, how available they are, and what they cost. */
import type { ComponentInstances, Micros } from '../sim/index.ts';
import { repaired } from '../models/estimates/availability.ts';
import { EMBEDDED } from './components/load-balancer.ts';
import type { Design, Values } from './core/design.ts';
import { valueOf } from './core/field.ts';
import { coresOf, COST, MTBF, MTTR } from './framework/standard-fields.ts';
import type { Component } from './framework/component-type.ts';
import { initialInstances } from './framework/controller.ts';
import { hostOf } from './framework/hosting.ts';
import { locationOf } from './framework/placement.ts';
import { isReplicaGroup } from './framework/replication.ts';
import { componentName } from './framework/site.ts';
import { withParams } from './language/overrides.ts';
import { expandComponents, nodeIdsOf } from './language/topology.ts';
import { monitoredRepairs } from './failure-detection.ts';

/** The machines of one component or shard. `up` is 1 if the component sets no `mtbf`. */
export interface ComponentMachines extends ComponentInstances {
  /** The total cost of the machines, in the units of the `cost` field. */
  readonly cost: number;
  /** The zone of each machine, in the order of `nodes`. Empty if all are in the same zone. */
  readonly zones: readonly string[];
}

/** Returns the machines of every component except client groups, control planes, hosted nodes, embedded load balancers and spare instances. `params` selects variants and overrides fields. */
export const machinesOf = (design: Design, params: Values = {}): readonly ComponentMachines[] => {
  const components = expandComponents(withParams(design, params));
  const repairs = monitoredRepairs(components);
  const controlPlanes = new Set(
    [...components.values()].flatMap(({ name, type }) =>
      Object.entries(type.companions ?? {}).flatMap(([suffix, one]) =>
        one.isControlPlane ? [`${name}.${suffix}`] : [],
      ),
    ),
  );
  return [...components.values()]
    .filter(({ name, type }) => type.clients === undefined && !controlPlanes.has(name))
    .filter((component) => !valueOf(component, EMBEDDED) && hostOf(component) === undefined)
    .map((component) => machinesIn(component, repairs.get(component.name) ?? Infinity));
};

/** `repairTime` is the time within which a monitor has a failed node of this component repaired. */
function machinesIn(component: Component, repairTime: Micros): ComponentMachines {
  const mtbf = valueOf(component, MTBF);
  const nodes = nodeIdsOf(component).slice(0, isReplicaGroup(component) ? undefined : initialInstances(component));
  // Two regions may have zones with the same name, and regions without zones are separate locations too.
  const zones = nodes.flatMap((_, i) => {
    const { zone, region } = locationOf(component, i);
    return region === undefined ? (zone ?? []) : `${region}/${zone ?? ''}`;
  });
  return {
    part: componentName(component),
    nodes,
    up: mtbf === undefined ? 1 : repaired({ mtbf, mttr: Math.min(valueOf(component, MTTR), repairTime) }),
    alike: !isReplicaGroup(component),
    cost: nodes.length * (valueOf(component, COST) ?? coresOf(component)),
    zones,
  };
}
