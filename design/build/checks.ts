/** Turns the `promises` of a YAML design into checks. A check without a named scope is evaluated for each client group or component separately. */
import { RECOVERY_SHARE, type Check, type NodeRef } from '../../sim/index.ts';
import { CHECKED_TYPES, checkedTypeOf, isScoped } from '../core/scoped-target.ts';
import { checkTitlesOf, titleFor } from '../validation/check-problems.ts';
import { COMPONENT_CHECKS, type Subject } from '../framework/component-checks.ts';
import type { Design, ComponentDesign, CheckDesign, Values } from '../language/topology.ts';
import type { Models } from '../models.ts';
import { componentName, Routes } from '../framework/routes.ts';
import type { Objective } from '../core/value-types.ts';

/** The components of a design, and their nodes. */
export interface Kept {
  readonly parts: readonly ComponentDesign[];
  readonly nodes: ReadonlyMap<string, readonly NodeRef[]>;
}

interface Context extends Kept {
  readonly routes: Routes;
  readonly use: Models;
}

/** The checks that look only at the requests of clients. */
const CLIENT_CHECKS: Readonly<Record<string, (name: string, target: unknown, use: Models) => Check>> = {
  latency: (name, target, use) => use.latencySlo({ ...(target as Objective), name }),
  recovery: (name, target, use) =>
    use.goodputRecovers({ within: target as number, share: RECOVERY_SHARE.measured, name }),
};

/** The components that a check is about, with one entry for a sharded store. */
function componentsFor(promise: string, { parts }: Kept): readonly ComponentDesign[] {
  const matching = parts.filter((part) => CHECKED_TYPES[promise]?.includes(checkedTypeOf(part)));
  return [...new Map(matching.toReversed().map((part) => [componentName(part), part])).values()].toReversed();
}

/** Keeps the components that receive the requests in question. If there are none, all are kept, so that the check is undecided instead of absent. */
function applicable(promise: string, subjects: readonly Subject[]): readonly Subject[] {
  const reached = subjects.filter((subject) => COMPONENT_CHECKS[promise]?.applies(subject));
  return reached.length > 0 ? reached : subjects;
}

const build = (promise: string, subject: Subject, use: Models): Check =>
  COMPONENT_CHECKS[promise]?.build(subject, use) as Check;

/** One check that evaluates each of `subjects` separately. */
function combined(promise: string, subjects: readonly Subject[], use: Models): Check {
  const checks = subjects.map((subject) => [componentName(subject.part), build(promise, subject, use)] as const);
  return checks.length === 1 ? (checks[0]?.[1] as Check) : use.forEachScope(Object.fromEntries(checks));
}

function unscopedChecks({ name, value: target }: CheckDesign, context: Context): readonly Check[] {
  const { nodes, use } = context;
  const components = componentsFor(name, context);
  const clientCheck = CLIENT_CHECKS[name]?.(name, target, use);
  if (clientCheck !== undefined)
    return [
      use.forEachClient(
        components.flatMap((part) => nodes.get(part.name) ?? []),
        clientCheck,
      ),
    ];
  // The released titles are stored in repros: `reads` is one check, and the others name their component if there are several.
  const isSingle = name === 'reads' || components.length === 1;
  const titleOf = (part: ComponentDesign): string => (isSingle ? name : `${name} (${componentName(part)})`);
  const subjects = applicable(
    name,
    components.map((part) => ({ ...context, name: titleOf(part), part, target })),
  );
  return isSingle ? [combined(name, subjects, use)] : subjects.map((subject) => build(name, subject, use));
}

function scopedCheck(promise: string, scope: string, target: unknown, context: Context): Check {
  const { parts, nodes, use } = context;
  const name = `${promise} (${scope})`;
  const clientCheck = CLIENT_CHECKS[promise]?.(name, target, use);
  if (clientCheck !== undefined) return use.forClients(nodes.get(scope) ?? [], clientCheck);
  const named = parts.find((part) => componentName(part) === scope) as ComponentDesign;
  if (named.is !== 'clients') return build(promise, { ...context, name, part: named, target }, use);
  const subjects = componentsFor(promise, context).map((part) => ({ ...context, name, part, target, clients: named }));
  return combined(promise, applicable(promise, subjects), use);
}

/** Returns the checks of each entry under `promises`. */
export function checksOf(
  promises: readonly CheckDesign[],
  { parts, nodes }: Kept,
  use: Models,
): ReadonlyMap<string, readonly Check[]> {
  const context = { parts, nodes, use, routes: new Routes(parts) };
  return new Map(
    promises.map((promise) => {
      const { name, value } = promise;
      const checks = isScoped(value)
        ? Object.entries(value.scopes).map(([scope, target]) => scopedCheck(name, scope, target, context))
        : unscopedChecks(promise, context);
      return [name, checks];
    }),
  );
}

/** Returns the checks that must be violated and those that may be. `expect` describes the first variants; other variants may fix the design. */
export function expectedOf(
  design: Pick<Design, 'broken' | 'variants' | 'promises' | 'parts'>,
  _parts: readonly ComponentDesign[],
  params: Values,
): { readonly checks: readonly string[]; readonly also: readonly string[] } {
  const titles = checkTitlesOf(design);
  const broken = design.broken.map((name) => titleFor(name, titles) ?? name);
  const isAsWritten = design.variants.every(({ param, texts }) => String(params[param]) === texts[0]);
  return isAsWritten ? { checks: broken, also: [] } : { checks: [], also: broken };
}
