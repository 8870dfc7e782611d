/** Checks whose predicates remember something between events, so that they do not repeat work after each one. */
import { sometimes, type Check, type NodeRef, type Operation, type StateCheckOptions } from '../../sim/index.ts';

/** Calls `create` again for each run, so that the variables of a predicate belong to one run. */
export const perRun = (create: () => Check): Check => ({ ...create(), begin: (view) => create().begin(view) });

/**
 * Checks that some operation `matches`, which must depend only on the operation. A completed operation never changes,
 * so after each event only the new and pending ones are tested.
 */
export const someOperation = (
  name: string,
  matches: (operation: Operation) => boolean,
  options?: StateCheckOptions,
): Check =>
  perRun(() => {
    const open: Operation[] = [];
    let seen = 0;
    return sometimes(
      name,
      ({ operations }) => {
        while (seen < operations.length) open.push(operations[seen++] as Operation);
        let kept = 0;
        for (const operation of open) {
          if (matches(operation)) return true;
          if (operation.outcome === 'pending') open[kept++] = operation;
        }
        if (kept < open.length) open.length = kept;
        return false;
      },
      options,
    );
  });

/** Checks that some operation named `f` succeeds. */
export const someSuccess = (name: string, f: string, options?: StateCheckOptions): Check =>
  someOperation(name, (operation) => operation.f === f && operation.outcome === 'ok', options);

/** Checks that one of `nodes` increments the counter named `counter`. The counters are looked up once in each run. */
export const someCount = (
  name: string,
  nodes: readonly NodeRef[],
  counter: string,
  options?: StateCheckOptions,
): Check =>
  perRun(() => {
    let counters: readonly { readonly value: number }[] | undefined;
    return sometimes(
      name,
      ({ metrics }) =>
        (counters ??= nodes.map(({ id }) => metrics.counter(id, counter))).some(({ value }) => value > 0),
      options,
    );
  });
