/** The option that selects which of a node's clocks a model uses for windows, TTLs and leases. */
import { oneOf } from '../../sim/index.ts';

/** A property of `ctx.clock`. Clock skew and steps change only the wall clock, and drift changes both. */
export type ClockName = 'monotonic' | 'wall';

/** @throws ConfigError if the option is invalid. `where` is the prefix of the field name. */
export const clockOf = ({ clock }: { readonly clock?: ClockName }, usual: ClockName, where: string): ClockName =>
  oneOf(clock ?? usual, ['monotonic', 'wall'], `${where}.clock`);
