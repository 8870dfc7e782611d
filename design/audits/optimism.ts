/**
 * Finds the checks that hold only because of an optimistic default. If such a default has taken effect in a run, the run
 * is repeated without it, so a gap is never a guess.
 */
import { sum } from '../../sim/base/collections.ts';
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { durationText, type Audit, type NodeRef, type Rerun, type RunView, type Verdict } from '../../sim/index.ts';
import { CALL_TIMEOUT } from '../framework/calls.ts';
import type { Design } from '../core/design.ts';
import { defaultText, isSet } from '../core/field.ts';
import { SERVICE_CHECKS, type Optimism } from '../framework/optimism.ts';
import { componentName, refsOf, type Topology } from '../framework/site.ts';
import { formatParam } from '../language/field-address.ts';
import { typedComponents } from '../language/topology.ts';
import { unsetTimeouts, watchTimeouts } from './default-timeouts.ts';

interface Assumption extends Omit<Optimism, 'counter'> {
  readonly counter?: string;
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
function watch({ component, counter = '', peers }: Assumption, topology: Topology, view: RunView): () => number {
  const nodes = nodesOf(component, topology);
  if (peers === undefined) return () => sum(nodes.map(({ id }) => view.metrics.total(id, counter)));
  const awaited = peers.flatMap((name) => nodesOf(name, topology));
  return watchTimeouts(nodes, awaited, view);
}

/** Returns a gap for each of the `held` checks that is violated without these assumptions. */
function hiddenBy(assumptions: readonly Assumption[], held: readonly Verdict[], rerun: Rerun): readonly Warning[] {
  if (assumptions.length === 0) return [];
  const verdicts = rerun(Object.fromEntries(assumptions.map(({ param, off }) => [param, off])));
  return verdicts.flatMap(({ check, type = '', status }) => {
    const causes = assumptions.filter(({ checks }) => checks.test(type));
    if (status !== 'violated' || !held.some((one) => one.check === check) || causes.length === 0) return [];
    const settings = [...new Set(causes.map(({ field, on }) => `\`${field.name}: ${on ?? defaultText(field)}\``))].join(
      ' and ',
    );
    return diagnostic(
      'optimistic-default',
      check,
      `“${check}” holds only by default, and is violated with \`${flagsOf(causes)}\`; set ${settings} if ${causes.length === 1 ? `the real ${claimsOf(causes)}` : 'the real system behaves so'}`,
    );
  });
}

/** Names the first timeout that decides a check by itself, or else all that have expired. */
function hiddenByTimeouts(expired: readonly Assumption[], held: readonly Verdict[], rerun: Rerun): readonly Warning[] {
  const together = hiddenBy(expired, held, rerun);
  if (together.length === 0 || expired.length === 1) return together;
  const alone = expired.flatMap((one) => hiddenBy([one], held, rerun));
  return together.map((joint) => alone.find(({ subject }) => subject === joint.subject) ?? joint);
}

function warningsOf(
  all: readonly Assumption[],
  isUsed: (one: Assumption) => boolean,
  verdicts: readonly Verdict[],
  rerun: Rerun,
): readonly Warning[] {
  if (verdicts.some(({ status }) => status === 'violated')) return [];
  const held = verdicts.filter(({ status }) => status === 'held');
  const used = all.filter((one) => held.some(({ type = '' }) => one.checks.test(type)) && isUsed(one));
  const timeouts = used.filter(({ peers }) => peers !== undefined);
  const others = used.filter(({ peers }) => peers === undefined);
  return [...hiddenBy(others, held, rerun), ...hiddenByTimeouts(timeouts, held, rerun)];
}

export function optimismAudit(design: Design, topology: Topology): Audit {
  const all = assumptionsOf(design);
  return {
    begin(view) {
      const watched = new Map(all.map((one) => [one, watch(one, topology, view)]));
      const isUsed = (one: Assumption): boolean => watched.get(one)?.() !== 0;
      return (verdicts, rerun) => ({ warnings: warningsOf(all, isUsed, verdicts, rerun) });
    },
  };
}
