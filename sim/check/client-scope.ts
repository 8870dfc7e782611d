/** Restricts a check to some clients, or evaluates it separately for several scopes. */
import { ConfigError } from '../base/errors.ts';
import { cachedClientNodeOf } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import type { NodeRef } from '../world/actors/actor.ts';
import type { Check, CheckRun, RunView } from './core/check.ts';
import type { Verdict } from './core/verdict.ts';

/**
 * Returns a view of the same run with a different list of operations. `select` is called each time a check reads the
 * operations.
 */
export function withOperations(view: RunView, select: (all: readonly Operation[]) => readonly Operation[]): RunView {
  const operations = { get: () => select(view.operations) };
  return Object.create(view, { operations, follow: { value: undefined } }) as RunView;
}

/** Returns a check that sees only the operations of client nodes for which `includes` is true. */
export function filterClients(includes: (node: string) => boolean, check: Check): Check {
  return {
    ...check,
    begin(view): CheckRun {
      const nodeOf = cachedClientNodeOf();
      const isIncluded = (one: { readonly client: string }): boolean => includes(nodeOf(one));
      const follow: RunView['follow'] =
        view.follow && ((read) => view.follow?.((one) => isIncluded(one) && read(one)) as () => boolean);
      const narrowed = Object.create(
        withOperations(view, (all) => all.filter(isIncluded)),
        {
          follow: { value: follow },
          neverBegun: {
            value: (...args: Parameters<RunView['neverBegun']>) => view.neverBegun(...args).filter(isIncluded),
          },
        },
      ) as RunView;
      const run = check.begin(narrowed);
      if (run.withoutFaults === undefined) return run;
      return {
        ...run,
        withoutFaults: ({ nodes, operations }) =>
          run.withoutFaults?.({ nodes, operations: operations.filter(isIncluded) }),
      };
    },
  };
}

const idsOf = (clients: readonly (NodeRef | string)[], where: string): readonly string[] => {
  if (!Array.isArray(clients) || clients.length === 0) throw new ConfigError(where, clients, 'a list of client nodes');
  return clients.map((client: NodeRef | string) => (typeof client === 'string' ? client : client.id));
};

/**
 * Restricts a check to the operations of these clients, taken together.
 * @example forClients([users], latencySlo({ within: '200ms' }))
 */
export function forClients(clients: readonly (NodeRef | string)[], check: Check): Check {
  const ids = new Set(idsOf(clients, 'forClients'));
  const filtered = filterClients((node) => ids.has(node), check);
  return {
    ...filtered,
    begin(view) {
      // Throws for a misspelt name.
      for (const id of ids) view.node(id);
      return filtered.begin(view);
    },
  };
}

/**
 * Evaluates a check for each of these clients separately, so that a large healthy group cannot hide a small failing one.
 * @example forEachClient([users, admins], latencySlo({ within: '200ms' }))
 */
export function forEachClient(clients: readonly (NodeRef | string)[], check: Check): Check {
  return forEachScope(Object.fromEntries(idsOf(clients, 'forEachClient').map((id) => [id, forClients([id], check)])));
}

/**
 * Combines versions of one check, keyed by the name of their scope, into a single check. It is violated if any scope is, undecided if
 * any scope is, and holds otherwise. With several scopes, the verdict lists each result under `scopes`.
 */
export function forEachScope(checks: Readonly<Record<string, Check>>): Check {
  const entries = Object.entries(checks);
  const first = entries[0]?.[1];
  if (first === undefined) throw new ConfigError('forEachScope', checks, 'at least one check');
  if (entries.length === 1) return first;
  const watchedBy = (check: Check, view: RunView): readonly string[] => check.watches?.(view) ?? [];
  return {
    ...first,
    needsHistory: entries.some(([, check]) => check.needsHistory !== false),
    watches: (view) => [...new Set(entries.flatMap(([, check]) => watchedBy(check, view)))],
    begin(view): CheckRun {
      const runs = entries.map(([scope, check]) => ({
        scope,
        run: check.begin(view),
        watched: new Set(watchedBy(check, view)),
      }));
      let verdicts: readonly Verdict[] = [];
      const combined = (): Verdict => combine(runs.map(({ scope }, i) => ({ ...(verdicts[i] as Verdict), scope })));
      const whole: CheckRun = {
        handled(node) {
          for (const { run, watched } of runs) if (watched.has(node.id)) run.handled?.(node);
        },
        disturbed: () => runs.forEach(({ run }) => run.disturbed?.()),
        finish() {
          verdicts = runs.map(({ run }) => run.finish());
          return combined();
        },
      };
      if (runs.every(({ run }) => run.withoutFaults === undefined)) return whole;
      return {
        ...whole,
        withoutFaults(faultless) {
          verdicts = verdicts.map((one, i) =>
            one.status === 'violated' ? (runs[i]?.run.withoutFaults?.(faultless) ?? one) : one,
          );
          return combined();
        },
      };
    },
  };
}

type ScopeVerdict = NonNullable<Verdict['scopes']>[number];

/**
 * Returns the distance between a measurement and its threshold, positive if the check passes. The scope with the
 * smallest margin is the one reported.
 */
function marginOf({ measured, outage }: Verdict): number {
  // An accepted outage has no measurement.
  if (measured === undefined) return -(outage?.lengthUs ?? 0);
  const { value, comparison, threshold } = measured;
  if (value === null) return -Number.MAX_VALUE;
  return comparison === '<=' ? threshold - value : value - threshold;
}

function combine(scopes: readonly ScopeVerdict[]): Verdict {
  const relevant = scopes.some(({ irrelevant }) => irrelevant !== true)
    ? scopes.filter(({ irrelevant }) => irrelevant !== true)
    : scopes;
  const status = (['violated', 'undecided'] as const).find((one) => relevant.some((scope) => scope.status === one));
  const deciding = relevant.filter((scope) => scope.status === (status ?? 'held'));
  const { scope, ...worst } = deciding.toSorted((a, b) => marginOf(a) - marginOf(b))[0] as ScopeVerdict;
  const { witness } = worst;
  const components = scopes.flatMap((one) => one.components ?? []);
  return {
    ...worst,
    ...(components.length === 0 ? {} : { components }),
    message: deciding.map((one) => `${one.scope}: ${one.message}`).join('; '),
    ...(witness === undefined ? {} : { witness: { ...witness, sentence: `${scope}: ${witness.sentence}` } }),
    scopes: scopes.map(({ witness: _witness, ...rest }) => rest),
  };
}
