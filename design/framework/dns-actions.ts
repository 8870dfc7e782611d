/** The action handlers of the `dns` component. */
import type { TrafficOverride } from '../../models/dns/dns-protocol.ts';
import type { ActionDesign } from '../core/design.ts';
import { valueOf, type Field } from '../core/field.ts';
import { suggestName } from '../core/suggestions.ts';
import { DRAIN, DRAINED, NEW_WEIGHTS, SHIFT_TRAFFIC, undoStep } from './actions.ts';
import type { ActionHandler, ActionProblem, ActionStep } from './actions.ts';
import type { Component } from './component-type.ts';
import { recordSetsOf, selectorsOf, selectSets, weightsOf } from './dns-records.ts';
import { refsOf, type Site } from './site.ts';
import { REGION } from './standard-fields.ts';
import type { Validation } from './validation.ts';

/** Reports the names that are neither a callee of `dns` nor the region of one. */
export function unknownSelectors(
  names: readonly string[],
  field: Field,
  dns: Component,
  design: Validation,
): readonly ActionProblem[] {
  const isUnclear = [...design.components.values()].some((one) => design.isUnparsed(one, REGION));
  if (isUnclear || !design.knowsCalleesOf(dns)) return [];
  const known = selectorsOf(dns, design);
  return names
    .filter((name) => !known.includes(name))
    .map((name) => ({ field, message: `"${dns.name}" has no callee or region "${name}"${suggestName(name, known)}` }));
}

function overrideSteps(
  action: ActionDesign,
  [label, undone]: readonly [string, string],
  change: Omit<TrafficOverride, 'id'>,
  dns: Component,
  site: Site,
): readonly ActionStep[] {
  const id = String(dns.actions?.indexOf(action));
  const ordersFor = (payload: TrafficOverride) =>
    refsOf(site, dns.name).map((target) => ({ target, message: 'override', payload }));
  return [
    { label, orders: ordersFor({ id, ...change }) },
    ...undoStep(action, { label: undone, orders: ordersFor({ id }) }),
  ];
}

export const drainAddresses: ActionHandler = {
  type: DRAIN,
  validate(action, dns, design) {
    const names = valueOf(action, DRAINED) ?? [];
    return unknownSelectors(names, DRAINED, dns, design);
  },
  steps(action, dns, site) {
    const names = valueOf(action, DRAINED);
    const sets = recordSetsOf(dns, site);
    const drained = names.flatMap((name) => selectSets(sets, name).map(({ set }) => set));
    return overrideSteps(action, [`drain ${names.join(', ')}`, `undrain ${names.join(', ')}`], { drained }, dns, site);
  },
};

export const shiftTraffic: ActionHandler = {
  type: SHIFT_TRAFFIC,
  validate(action, dns, design) {
    const names = (valueOf(action, NEW_WEIGHTS) ?? []).map(([name]) => name);
    return unknownSelectors(names, NEW_WEIGHTS, dns, design);
  },
  steps(action, dns, site) {
    const shares = valueOf(action, NEW_WEIGHTS);
    const total = shares.reduce((sum, [, share]) => sum + share, 0);
    const text = shares.map(([name, share]) => `${name} ${Math.round((100 * share) / total)}%`).join(', ');
    const weights = weightsOf(recordSetsOf(dns, site), shares);
    return overrideSteps(action, [`shift traffic to ${text}`, 'shift traffic back'], { weights }, dns, site);
  },
};
