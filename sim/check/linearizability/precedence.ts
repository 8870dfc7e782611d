/**
 * Checks a known order against real time.
 *
 * If the observations determine which operations precede which, a linearization exists if and only if no operation
 * completed before a required predecessor started. To see this, let each operation take effect as early as possible: at
 * its invocation, or together with its last predecessor. Either that is within every operation's interval, or some
 * operation completed before a predecessor started.
 */
import type { Span } from './span.ts';

/**
 * Takes groups of spans in their required order, where undefined is an empty group. Returns two spans of which the
 * second is in a later group but completed before the first started, or undefined if there are none. It takes O(n).
 */
export function outOfOrder(groups: Iterable<readonly Span[] | undefined>): readonly [Span, Span] | undefined {
  let latest: Span | undefined;
  for (const group of groups) {
    if (group === undefined) continue;
    let next = latest;
    for (const span of group) {
      if (latest !== undefined && span.ret < latest.call) return [latest, span];
      if (next === undefined || span.call > next.call) next = span;
    }
    latest = next;
  }
  return undefined;
}
