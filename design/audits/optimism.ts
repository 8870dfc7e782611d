/**
 * Finds the checks that hold only because of an optimistic default. If such a default has taken effect in a run, the run
 * is repeated without it, so a warning is never a guess.
 */
import { FirstValues, sum } from '../../sim/base/collections.ts';
import { warning, type Warning } from '../../sim/base/warning.ts';
import {
  durationText,
  type Audit,
  type CallEvent,
  type NodeRef,
  type Rerun,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import { INBOX } from '../components/workers.ts';
import { CALL_TIMEOUT } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import { Routes } from '../framework/routes.ts';
import { idempotencyKeyOf } from '../observation/received-calls.ts';
import type { Design } from '../core/design.ts';
import { defaultText, givenValue, isSet, valueOf } from '../core/field.ts';
import { EFFECT_CHECKS, SERVICE_CHECKS, type Optimism } from '../framework/optimism.ts';
import { componentName, refsOf, type Topology } from '../framework/site.ts';
import { formatParam } from '../language/field-address.ts';
import { typedComponents } from '../language/topology.ts';
import { unsetTimeouts, watchTimeouts } from './default-timeouts.ts';
import { timesText, type Finder } from './finder.ts';

interface Assumption extends Optimism {
  readonly component: string;
  /** The parameter that sets its field. */
  readonly param: string;
  /** Present for a timeout: the components that it waits for. */
  readonly peers?: readonly string[];
}

function defaultsOf(design: Design): readonly Assumption[] {
  const all = typedComponents(design);
  return all.flatMap((one): Assumption | [] => {
    const optimism = one.type.optimism?.(one, all);
    if (optimism === undefined || isSet(one, optimism.field) || one.defaults?.[optimism.field.key] !== undefined)
      return [];
    return { ...optimism, component: one.name, param: formatParam({ part: one.name }, optimism.field.name) };
  });
}

/** A longer wait makes requests and jobs late. */
const TIMING_CHECKS = new RegExp(`${SERVICE_CHECKS.source}|^(queue delay|completion time)\\b`);

function timeoutsOf(design: Design): readonly Assumption[] {
  const all = new Map(typedComponents(design).map((one) => [one.name, one]));
  return [...all.values()].flatMap((one) =>
    unsetTimeouts(one, all).map(({ usual, realistic, ...timeout }) => ({
      ...timeout,
      component: one.name,
      on: durationText(usual),
      off: durationText(realistic),
      claim: `gives up on ${timeout.peers.join(' and ')} after ${durationText(usual)}`,
      checks: TIMING_CHECKS,
    })),
  );
}

/** Returns the optimistic defaults that matter to the checks of a design. */
const assumptionsOf = (design: Design): readonly Assumption[] =>
  [...defaultsOf(design), ...timeoutsOf(design)].filter(({ checks }) =>
    design.checks.some(({ name }) => checks.test(name)),
  );

const nodesOf = (component: string, topology: Topology): readonly NodeRef[] =>
  [...topology.components.values()]
    .filter((one) => componentName(one) === component)
    .flatMap(({ name }) => refsOf(topology, name));

const claimsOf = (all: readonly Assumption[]): string =>
  all.map(({ component, claim }) => `${component} ${claim}`).join(' and ');

const flagsOf = (all: readonly Assumption[]): string =>
  all.map(({ param, off }) => `-p ${off.includes(' ') ? `'${param}=${off}'` : `${param}=${off}`}`).join(' ');

/** Returns what a search, which repeats no runs, must tell its user. */
export function assumptionNotes(design: Design): readonly string[] {
  // The `timeout` of a call is left out, because most designs have many calls without one.
  const all = assumptionsOf(design).filter(({ field }) => field !== CALL_TIMEOUT);
  return all.length === 0 ? [] : [`by default, ${claimsOf(all)}. To search without that, add \`${flagsOf(all)}\``];
}

/** Returns a function that counts how often an assumption may have taken effect so far. */
function watch(
  { component, counter, peers }: Assumption,
  topology: Topology,
  view: RunView,
  counted: CallEvent,
): () => number {
  const nodes = nodesOf(component, topology);
  if (peers !== undefined)
    return watchTimeouts(
      nodes,
      peers.flatMap((name) => nodesOf(name, topology)),
      view,
    );
  if (counter !== undefined) return () => sum(nodes.map(({ id }) => view.metrics.total(id, counter)));
  const calls = new FirstValues<number>();
  let count = 0;
  let repeats = 0;
  for (const node of nodes)
    view.observe?.(node, (event, call) => {
      if (event !== counted || nodes.some(({ id }) => id === call.callerNode?.id)) return;
      const key = idempotencyKeyOf(call);
      if (key !== undefined && calls.first(key, ++count) !== count) repeats++;
    });
  return () => repeats;
}

/** Counts the duplicates that a default has kept from an effect which no check covers. That needs no second run. */
export function hiddenDuplicates(design: Design, topology: Topology, view: RunView): Finder {
  const { components } = topology;
  const routes = new Routes(components);
  const isExposed = (one: Component): boolean => {
    if (one.type.hasEffects !== true) return valueOf(one, INBOX) === false;
    const optimism = one.type.optimism?.(one, [...components.values()]);
    return optimism !== undefined && givenValue(one, optimism.field) !== optimism.field.fallback;
  };
  const watched = defaultsOf(design).flatMap((one) => {
    if (one.checks !== EFFECT_CHECKS) return [];
    const effects = routes.endpoints
      .flatMap((endpoint) => [...routes.destinationsOf([components.get(one.component) as Component, endpoint])])
      .filter((name) => components.has(name) && isExposed(components.get(name) as Component));
    return effects.length === 0 ? [] : { ...one, effects, repeats: watch(one, topology, view, 'replied') };
  });
  return (verdicts) => {
    const checked = verdicts.flatMap(({ type = '', components: names = [] }) =>
      EFFECT_CHECKS.test(type) ? names : [],
    );
    return watched.flatMap(({ component, effects, repeats, field, off }) => {
      if (repeats() === 0 || effects.every((name) => checked.includes(name))) return [];
      const fact = `${component} ignored a repeated request ${timesText(repeats())}, only because it deduplicates by default`;
      const advice = `set \`${field.name}: ${defaultText(field)}\` if the real one does, and otherwise \`${off}\``;
      return warning('hidden-duplicates', component, `${fact}; ${advice}`);
    });
  };
}

/** Returns a warning for each of the `held` checks that is violated without these assumptions. */
function hiddenBy(assumptions: readonly Assumption[], held: readonly Verdict[], rerun: Rerun): readonly Warning[] {
  const verdicts = rerun(Object.fromEntries(assumptions.map(({ param, off }) => [param, off])));
  return verdicts.flatMap(({ check, type = '', status }) => {
    const causes = assumptions.filter(({ checks }) => checks.test(type));
    if (status !== 'violated' || !held.some((one) => one.check === check) || causes.length === 0) return [];
    const settings = [...new Set(causes.map(({ field, on }) => `\`${field.name}: ${on ?? defaultText(field)}\``))].join(
      ' and ',
    );
    return warning(
      'optimistic-default',
      check,
      `“${check}” holds only by default, and is violated with \`${flagsOf(causes)}\`; set ${settings} if ${causes.length === 1 ? `the real ${claimsOf(causes)}` : 'the real system behaves so'}`,
    );
  });
}

/** Names the first timeout that decides a check by itself, or else all that have expired. */
function hiddenByTimeouts(expired: readonly Assumption[], held: readonly Verdict[], rerun: Rerun): readonly Warning[] {
  const together = expired.length === 0 ? [] : hiddenBy(expired, held, rerun);
  if (together.length === 0 || expired.length === 1) return together;
  const alone = expired.flatMap((one) => hiddenBy([one], held, rerun));
  return together.map((joint) => alone.find(({ subject }) => subject === joint.subject) ?? joint);
}

function hiddenByOthers(
  used: readonly Assumption[],
  all: readonly Assumption[],
  held: readonly Verdict[],
  rerun: Rerun,
): readonly Warning[] {
  if (used.length === 0) return [];
  const warnings = hiddenBy(used, held, rerun);
  // A duplicate that a queue has dropped would have been dropped again further on.
  const behind = all.filter((one) => used.some(({ checks }) => checks === one.checks));
  return warnings.length > 0 || behind.length === used.length ? warnings : hiddenBy(behind, held, rerun);
}

function warningsOf(
  all: readonly Assumption[],
  isUsed: (one: Assumption) => boolean,
  verdicts: readonly Verdict[],
  rerun: Rerun,
): readonly Warning[] {
  const held = verdicts.filter(({ status }) => status === 'held');
  const used = all.filter((one) => held.some(({ type = '' }) => one.checks.test(type)) && isUsed(one));
  const timeouts = used.filter(({ peers }) => peers !== undefined);
  const others = used.filter(({ peers }) => peers === undefined);
  return [...hiddenByOthers(others, all, held, rerun), ...hiddenByTimeouts(timeouts, held, rerun)];
}

export function optimismAudit(design: Design, topology: Topology): Audit {
  const all = assumptionsOf(design);
  return {
    begin(view) {
      const watched = new Map(all.map((one) => [one, watch(one, topology, view, 'arrived')]));
      const isUsed = (one: Assumption): boolean => watched.get(one)?.() !== 0;
      return (verdicts, rerun) => ({ warnings: warningsOf(all, isUsed, verdicts, rerun) });
    },
  };
}
