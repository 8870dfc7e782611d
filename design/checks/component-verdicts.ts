/** Attributes a verdict to the component that it is about, and marks it as irrelevant if that component took no traffic. */
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import { clientOfRequest } from '../../sim/history/request-ids.ts';
import { checkOptions, type Check, type NodeRef, type OptionFields, type Verdict } from '../../sim/index.ts';
import { idempotencyKeyOf, requestOf } from '../observation/received-calls.ts';

export const notEvaluated = (check: string, why: string): Verdict => ({ check, kind: 'history', ...unevaluated(why) });

/** Returns the verdict for a component that no write was sent to. */
export const withoutWrites = (check: string): Verdict => ({
  ...notEvaluated(check, 'no write was sent to it; clients only read unless `reads` is below 100%'),
  irrelevant: true,
});

/** The options of `forComponent`. */
export interface ComponentScope {
  /** The name of the component, which the verdict lists under `components`. */
  readonly name: string;
  /**
   * The `group` of the check.
   * @defaultValue None.
   */
  readonly group?: string;
  /**
   * A check that had nothing to evaluate is irrelevant if no write was sent to these nodes.
   * @defaultValue The check decides whether it is irrelevant.
   */
  readonly writesTo?: readonly NodeRef[];
  /**
   * The clients whose writes count for `writesTo`.
   * @defaultValue All writes count.
   */
  readonly clients?: readonly NodeRef[];
  /**
   * Whether only writes with a fencing token count for `writesTo`.
   * @defaultValue `false`
   */
  readonly locked?: boolean;
}

const OPTIONS: OptionFields<ComponentScope> = {
  name: 'the name of a component',
  group: true,
  writesTo: true,
  clients: true,
  locked: true,
};

/** Returns a check whose verdict names the component that it evaluated. */
export function forComponent(scope: ComponentScope, check: Check): Check {
  const { name, group, writesTo = [], clients, locked = false } = checkOptions(scope, OPTIONS, 'forComponent');
  return {
    ...check,
    ...(group === undefined ? {} : { group }),
    begin(view) {
      let isIdle = writesTo.length > 0;
      for (const node of writesTo)
        view.observe?.(node, (event, call) => {
          if (!isIdle || event !== 'sent' || (locked && requestOf(call)?.token === undefined)) return;
          const key = idempotencyKeyOf(call);
          if (key !== undefined) isIdle = clients?.every(({ id }) => id !== clientOfRequest(key)) ?? false;
        });
      const run = check.begin(view);
      return {
        ...run,
        finish() {
          const verdict = run.finish();
          if (verdict.status !== 'undecided') return { ...verdict, components: [name] };
          return isIdle && verdict.unjudged === true ? { ...verdict, irrelevant: true } : verdict;
        },
      };
    },
  };
}
