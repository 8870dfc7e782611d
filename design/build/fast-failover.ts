/** Finds the timers of a design that can outlast the faults of a scan for single points of failure. */
import { FAILOVER_TIMERS } from '../framework/log-fields.ts';
import type { Design, Values } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { FOREVER } from '../core/special-values.ts';
import { formatParam } from '../language/field-address.ts';
import { typedComponents } from '../language/topology.ts';

/** Returns the parameters that set those timers to the short defaults of their fields, or undefined if there is none. */
export function fastFailoverOf(design: Design): Values | undefined {
  const params = typedComponents(design).flatMap((one) =>
    FAILOVER_TIMERS.filter((timer) => one.type.fields.includes(timer))
      .filter((timer) => valueOf(one, timer) > (timer.fallback ?? FOREVER))
      .map((timer) => [formatParam({ part: one.name }, timer.name), timer.default]),
  );
  return params.length === 0 ? undefined : Object.fromEntries(params);
}
