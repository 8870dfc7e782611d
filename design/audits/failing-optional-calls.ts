/** Finds optional calls that keep failing. A brief outage is what they are for, but a lasting one is a missing feature. */
import type { RunView } from '../../sim/index.ts';
import { valueOf } from '../core/field.ts';
import { OPTIONAL } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import { componentName, refsOf, type Topology } from '../framework/site.ts';
import { isBroken, type Finder, type Outcomes } from './finder.ts';

const BROKEN_SHARE = 0.2;
/** The end of a run is the part after this share of it, and after the last fault has healed. */
const LAST_PART = 3 / 4;

function watch(callee: string, topology: Topology, view: RunView): Outcomes {
  const outcomes = { total: 0, failed: 0 };
  const nodes = [...topology.components.values()]
    .filter((one) => componentName(one) === callee)
    .flatMap(({ name }) => refsOf(topology, name));
  const add = (isFailed: boolean): void => {
    if (view.now < LAST_PART * view.end || view.now < (view.healedAt ?? 0)) return;
    outcomes.total++;
    if (isFailed) outcomes.failed++;
  };
  for (const node of nodes) {
    view.observe?.(node, (event) => void (event === 'succeeded' && add(false)));
    view.observeSideCalls?.(
      node,
      ({ kind }) =>
        () =>
          void (kind === 'optional' && add(true)),
    );
  }
  return outcomes;
}

export function failingOptionalCalls(topology: Topology, view: RunView): Finder {
  const { components } = topology;
  const callees = [...components.values()]
    .flatMap(({ calls }) => calls.filter((call) => valueOf(call, OPTIONAL)))
    .map(({ to }) => componentName(components.get(to) as Component));
  const watched = [...new Set(callees)].map((callee) => ({ callee, outcomes: watch(callee, topology, view) }));
  return () =>
    watched.flatMap(({ callee, outcomes }) =>
      isBroken(outcomes, BROKEN_SHARE)
        ? `${outcomes.failed} of the last ${outcomes.total} calls to ${callee} failed, and their requests succeeded without it`
        : [],
    );
}
