/** The action handlers of caches and replicated stores. */
import { s } from '../../sim/index.ts';
import type { ActionDesign } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { suggestName } from '../core/suggestions.ts';
import { actionsOn, FAILOVER_ACTION, FLUSH, NEW_PRIMARY, type ActionHandler } from './actions.ts';
import type { Component } from './component-type.ts';
import { locationOf } from './placement.ts';
import { groupSize, hasOperator, operatorName, REPLICAS } from './replication.ts';
import { componentName, refsOf } from './site.ts';

export const flushCache: ActionHandler = {
  type: FLUSH,
  steps({ on }, { name }, site) {
    const isNamed = (index: number): boolean => on.includes(name) || on.includes(`${name}.${index + 1}`);
    const nodes = refsOf(site, name).filter((_, i) => isNamed(i));
    return [{ label: `flush ${on.join(', ')}`, orders: nodes.map((target) => ({ target, message: 'flush' })) }];
  },
};

/** Returns the names by which an action can choose each node of a replica group. For shards, `db.2` is the second node of each. */
const namesOfNodes = (store: Component): readonly (readonly string[])[] =>
  Array.from({ length: groupSize(store) }, (_, i) => [
    `${componentName(store)}.${i + 1}`,
    ...Object.values(locationOf(store, i)),
  ]);

/** Returns the indices of the nodes that an action may promote. Without `to`, they are those that the previous failover did not choose. */
function candidatesOf(action: ActionDesign, store: Component): readonly number[] {
  const nodes = namesOfNodes(store);
  let chosen: readonly number[] = [0];
  for (const one of actionsOn(store, FAILOVER_ACTION)) {
    const to = valueOf(one, NEW_PRIMARY);
    const previous = chosen;
    const fitting = nodes.flatMap((names, i) =>
      (to === undefined ? !previous.includes(i) : names.includes(to)) ? [i] : [],
    );
    chosen = fitting.length > 0 ? fitting : [...nodes.keys()].slice(1);
    if (one === action) break;
  }
  return chosen;
}

const SWITCHOVER_WAIT = s(60);

export const failOver: ActionHandler = {
  type: FAILOVER_ACTION,
  validate(action, store, design) {
    if (design.isUnparsed(store, REPLICAS)) return [];
    if (valueOf(store, REPLICAS) === undefined) {
      const hasNone = design.valuesOf(store, REPLICAS).length === 0;
      return hasNone ? [{ message: `"${store.name}" has no replica to promote; set \`replicas: 1\`` }] : [];
    }
    if (!hasOperator(store))
      return [
        {
          message: `"${store.name}" elects its primary by itself; set \`failover policy: operator\`, or crash the primary`,
        },
      ];
    const to = valueOf(action, NEW_PRIMARY);
    const known = [...new Set(namesOfNodes(store).flat())];
    if (to === undefined || known.includes(to)) return [];
    return [{ field: NEW_PRIMARY, message: `unknown instance, region or zone "${to}"${suggestName(to, known)}` }];
  },
  steps(action, store, site) {
    // A variant may have removed the replicas.
    const [operator] = refsOf(site, operatorName(store));
    if (operator === undefined) return [];
    const nodes = refsOf(site, store.name);
    const payload = { to: candidatesOf(action, store).map((i) => nodes[i]?.id), maxWait: SWITCHOVER_WAIT };
    const label = `fail over ${store.name} to ${valueOf(action, NEW_PRIMARY) ?? 'another replica'}`;
    return [{ label, orders: [{ target: operator, message: 'switchover', payload, timeout: SWITCHOVER_WAIT + s(1) }] }];
  },
};
