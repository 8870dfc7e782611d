/** Builds the checks of a design. A check without a scope is evaluated separately for each client group or component that it applies to. */
import {
  forClients,
  forEachClient,
  forEachScope,
  type Check,
  type NodeRef,
  type Micros,
  type PlannedDisturbance,
} from '../../sim/index.ts';
import { limitFor, objectiveText, type Objective } from '../../sim/slo/metric-limit.ts';
import { metricSlo } from '../checks/metric-slo.ts';
import { forFaultsOn } from '../checks/related-faults.ts';
import { withWorkRecovery } from '../checks/work-recovery.ts';
import type { Design, Values } from '../core/design.ts';
import { DEFAULT_SCOPE, splitScope, targetsOf } from '../../sim/slo/scoped-target.ts';
import { delayTargets, percentileName } from '../../sim/slo/slo-targets.ts';
import type { LatencyTarget } from '../core/value-types.ts';
import { valueOf } from '../core/field.ts';
import { ASYNC } from '../framework/call-fields.ts';
import { hasExpectedRejections } from '../framework/expected-rejections.ts';
import {
  attributed,
  listedComponents,
  nonEmpty,
  type CheckContext,
  type ComponentCheck,
  type Subject,
} from '../framework/component-checks.ts';
import type { Component } from '../framework/component-type.ts';
import { operatorName } from '../framework/replication.ts';
import { Routes } from '../framework/routes.ts';
import { componentName, defined, refsOf, type Topology } from '../framework/site.ts';
import {
  checkTitlesOf,
  checkTypeOf,
  findTitle,
  hasOneTitle,
  implementationOf,
  isCheckedBy,
  measuresCalls,
  METRICS,
} from '../language/check-types.ts';
import { isAsWritten, withParams } from '../language/overrides.ts';
import { limitsIn, RECOVERY } from '../language/recovery-target.ts';
import { subscriptionOf } from '../language/slo-checks.ts';
import type { RequestLedger } from '../ledger/request-ledger.ts';
import { disturbancesOf, reductionTimes } from './disturbances.ts';
import { subsystemsOf } from './subsystems.ts';

interface Context extends CheckContext {
  readonly ledger: RequestLedger;
  readonly disturbances: readonly PlannedDisturbance[];
  readonly reductions: readonly Micros[];
  readonly expectsRejections: boolean;
  /** The independent parts of the design. */
  readonly subsystems: readonly (readonly Component[])[];
}

/** It changes the check in place, because `convert` recognises the result of a model by its identity. */
const declared = (check: Check, type: string, scope = DEFAULT_SCOPE): Check =>
  Object.assign(check, { about: scope === DEFAULT_SCOPE ? { type } : { type, scope } });

/** Returns the components that a check is about, with one entry for a sharded component. */
const componentsFor = (check: string, topology: Topology): readonly Component[] =>
  listedComponents(topology, (one) => isCheckedBy(one, check));

const implementation = (check: string, { component }: Subject): ComponentCheck =>
  implementationOf(component.type, check) as ComponentCheck;

/** Builds one check for a target, which may consist of several percentiles. */
function forEachPercentile(target: unknown, { use }: Topology, buildOne: (target: unknown) => Check): Check {
  if (!Array.isArray(target)) return buildOne(target);
  const checks = target.map((one: LatencyTarget) => [percentileName(one), buildOne(one)] as const);
  return use({ forEachScope }).forEachScope(Object.fromEntries(checks));
}

function build(check: string, subject: Subject & Context, group?: string): Check {
  const { buildForWriters, target: syntax } = checkTypeOf(check);
  const built = forEachPercentile(subject.target, subject, (target) =>
    subject.clients !== undefined && buildForWriters !== undefined
      ? buildForWriters({ ...subject, target })
      : implementation(check, subject).build({ ...subject, target }),
  );
  const own = syntax === delayTargets ? withOwnFaults(subject.component, built, subject) : built;
  return attributed(subject, { ...implementation(check, subject).traffic?.(subject), ...defined({ group }) }, own);
}

/** Leaves out the components that a check covers only if it names them. */
const applicable = <S extends Subject>(check: string, subjects: readonly S[]): readonly S[] =>
  subjects.filter((subject) => implementation(check, subject).isOptIn?.(subject) !== true);

/** Returns one check that evaluates each of `subjects` separately. */
function combined(check: string, subjects: readonly (Subject & Context)[], { use }: Topology): Check {
  const { buildForAll } = checkTypeOf(check);
  if (buildForAll !== undefined && subjects.length > 0) return buildForAll(subjects[0] as Subject);
  const checks = subjects.map((subject) => [componentName(subject.component), build(check, subject)] as const);
  return checks.length === 1
    ? (checks[0]?.[1] as Check)
    : use({ forEachScope }).forEachScope(Object.fromEntries(checks));
}

const defersWork = ({ type, calls }: Component): boolean =>
  type.buffers === true || type.backlog !== undefined || calls.some((call) => valueOf(call, ASYNC));

/** Extends a check on the requests of some clients, or of all, to the work that they owe after their responses. */
function withWork(name: string, target: unknown, check: Check, context: Context, clients?: readonly NodeRef[]): Check {
  const { components, ledger, use } = context;
  const all = [...components.values()];
  const hasWork = all.some(defersWork) && all.some(({ type }) => type.holding !== undefined);
  if (checkTypeOf(name).coversWork !== true || !hasWork) return check;
  const subscriptions = all.flatMap((one) => subscriptionOf(one, context) ?? []);
  return use({ withWorkRecovery }).withWorkRecovery(
    {
      ledger,
      within: target as number,
      ...nonEmpty({ subscriptions, reductions: context.reductions }),
      ...defined({ clients }),
    },
    check,
  );
}

const nodesOf = (components: readonly Component[], topology: Topology): readonly NodeRef[] =>
  components.flatMap((one) => [...refsOf(topology, one.name), ...refsOf(topology, operatorName(one))]);

/** Hides the faults that cannot affect a component from one of its SLOs. */
function withOwnFaults(component: Component, check: Check, context: Context): Check {
  const subsystem = context.subsystems.find((one) => one.includes(component));
  if (subsystem === undefined || context.subsystems.length === 1) return check;
  return context.use({ forFaultsOn }).forFaultsOn(nodesOf(subsystem, context), check);
}

const isClientGroup = ({ type }: Component): boolean => type.clients !== undefined;

/** Checks each client group separately, together with the work that must finish. */
function forAllClients(name: string, target: unknown, check: Check, context: Context): Check {
  const use = context.use({ forClients, forEachClient, forEachScope });
  const groups = componentsFor(name, context);
  const { subsystems } = context;
  // Work without any clients belongs to no scope.
  if (subsystems.length < 2 || subsystems.some((one) => one.some(defersWork) && !one.some(isClientGroup)))
    return withWork(name, target, use.forEachClient(nodesOf(groups, context), check), context);
  const checks = groups.map((group) => {
    const subsystem = subsystems.find((one) => one.includes(group)) ?? [];
    const senders = nodesOf(
      subsystem.filter((one) => one === group || !isClientGroup(one)),
      context,
    );
    const own = withWork(name, target, use.forClients(refsOf(context, group.name), check), context, senders);
    return [group.name, withOwnFaults(group, own, context)] as const;
  });
  return use.forEachScope(Object.fromEntries(checks));
}

/** `named` are the scopes that have their own targets. */
function unscopedChecks(name: string, target: unknown, named: readonly string[], context: Context): readonly Check[] {
  const { buildForClients } = checkTypeOf(name);
  const components = componentsFor(name, context);
  if (buildForClients !== undefined) {
    const check = forEachPercentile(target, context, (one) => buildForClients(name, one, context.use, context));
    return [declared(forAllClients(name, target, check, context), name)];
  }
  // Repros store these titles, so they must not change.
  const isSingle = hasOneTitle(name, components);
  const titleOf = (component: Component): string => (isSingle ? name : `${name} (${componentName(component)})`);
  const all = components.map((component) => ({ ...context, name: titleOf(component), component, target }));
  const subjects = applicable(name, all);
  if (isSingle) return [declared(combined(name, subjects, context), name)];
  return subjects
    .filter((one) => !named.includes(componentName(one.component)))
    .map((one) => declared(build(name, one, name), name, componentName(one.component)));
}

function scopedCheck(check: string, scope: string, target: unknown, context: Context): Check {
  const name = `${check} (${scope})`;
  const { buildForClients, callees } = checkTypeOf(check);
  const { name: owner, endpoint } = splitScope(scope);
  const named = [...context.components.values()].find((one) => componentName(one) === owner) as Component;
  if (callees !== undefined && measuresCalls(named.type, check))
    return forEachPercentile(target, context, (one) =>
      withOwnFaults(named, callees.build({ ...context, name, component: named, endpoint, target: one }), context),
    );
  if (buildForClients !== undefined) {
    const clientCheck = forEachPercentile(target, context, (one) => buildForClients(name, one, context.use, context));
    const clients = refsOf(context, scope);
    const own = withWork(check, target, context.use({ forClients }).forClients(clients, clientCheck), context, clients);
    return withOwnFaults(named, own, context);
  }
  if (named.type.clients === undefined) return build(check, { ...context, name, component: named, target });
  const subjects = componentsFor(check, context).map((component) => ({
    ...context,
    name,
    component,
    target,
    clients: named,
  }));
  return combined(check, applicable(check, subjects), context);
}

function metricsCheck(scope: string, limits: readonly Objective[], { use }: Topology): Check {
  const name = scope === DEFAULT_SCOPE ? METRICS.name : `${METRICS.name} (${scope})`;
  const checks = limits.map(
    (one) => [objectiveText(one), use({ metricSlo }).metricSlo(name, limitFor(scope, one))] as const,
  );
  return checks.length === 1
    ? (checks[0]?.[1] as Check)
    : use({ forEachScope }).forEachScope(Object.fromEntries(checks));
}

/** An accepted outage is no check of its own. */
const deadlinesIn = (value: unknown): ReturnType<typeof targetsOf> =>
  targetsOf(value).flatMap(([scope, target]) => {
    const { within } = limitsIn(target);
    return within === undefined ? [] : [[scope, within] as const];
  });

export function buildChecks({ checks, run }: Design, topology: Topology, ledger: RequestLedger): readonly Check[] {
  const disturbances = disturbancesOf(topology, run);
  const subsystems = subsystemsOf(topology);
  const reductions = reductionTimes(topology, run);
  const expectsRejections = hasExpectedRejections(topology);
  const routes = new Routes(topology.components);
  const context = { ...topology, routes, ledger, disturbances, reductions, expectsRejections, subsystems };
  return checks.flatMap(({ name, value }) => {
    const targets = name === RECOVERY ? deadlinesIn(value) : targetsOf(value);
    if (name === METRICS.key)
      return targets.map(([scope, limits]) =>
        declared(metricsCheck(scope, limits as Objective[], context), METRICS.name, scope),
      );
    const named = targets.map(([scope]) => scope);
    return targets.flatMap(([scope, target]) =>
      scope === DEFAULT_SCOPE
        ? unscopedChecks(name, target, named, context)
        : declared(scopedCheck(name, scope, target, context), name, scope),
    );
  });
}

export interface ExpectedViolations {
  /** The checks that must be violated. */
  readonly checks: readonly string[];
  /** The checks that may be violated. */
  readonly also: readonly string[];
}

/** `expect` describes the design as written. Other parameter values may fix the design, so they only permit the violations. */
export function expectedViolations(design: Design, params: Values): ExpectedViolations {
  if (design.broken.length === 0) return { checks: [], also: [] };
  const effective = withParams(design, params);
  const titles = checkTitlesOf(effective);
  const violated = effective.broken.map((name) => findTitle(name, titles) ?? name);
  return isAsWritten(design, params) ? { checks: violated, also: [] } : { checks: [], also: violated };
}
