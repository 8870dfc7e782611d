/**
 * The amounts and checks of the counter workload. Linearizability with arbitrary amounts is NP-complete, so an amount is
 * a large unit plus a small tag. The high digits of a sum count the adds, and the low digits show which they were.
 */
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import { counterModel } from '../../sim/check/linearizability/counter.ts';
import { specificationOf } from '../../sim/check/specification.ts';
import { clientNodeOf, instantText, linearizable, type Check, type Operation } from '../../sim/index.ts';
import { check, held, isOk, named, violated } from './checks.ts';
import type { Plan } from './plan.ts';

const MAX_STEPS = 20_000;

/** Even if all adds apply twice at the highest rate, their sum fits in 31 bits and their tags stay below the unit. */
function scaleOf({ instances, interval, loadUntil, finalFrom, finalUntil }: Plan): { unit: number; tags: number } {
  const most = 2 * instances * Math.ceil((loadUntil + finalUntil - finalFrom) / interval);
  let unit = 1_000_000;
  while (unit > 1 && unit * (most + 1) >= 2 ** 31) unit /= 10;
  return { unit, tags: Math.ceil(unit / most) };
}

export function amountOf(plan: Plan, serial: number): number {
  const { unit, tags } = scaleOf(plan);
  return unit + (serial % tags);
}

const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b));
const sumOf = (adds: readonly Operation[]): number => adds.reduce((sum, { input }) => sum + Number(input), 0);
const precedes = (one: Operation, other: Operation): boolean => isOk(one) && one.completed < other.invoked;

/** Whether `total` is the sum of the required adds and some of the others. Undefined if there are too many choices. */
function isSum(
  total: number,
  adds: readonly Operation[],
  isRequired: (add: Operation) => boolean,
  unit: number,
): boolean | undefined {
  const amounts = adds.flatMap((add) => (isRequired(add) ? [] : Number(add.input))).toSorted((a, b) => a - b);
  const sums = [0];
  for (const amount of amounts) sums.push((sums.at(-1) as number) + amount);
  const between = (from: number, to: number): number => (sums[to] as number) - (sums[from] as number);
  // The first n amounts differ by multiples of strides[n], as when only every second add has an unknown outcome.
  const strides = [0];
  for (const amount of amounts) strides.push(gcd(amount - between(0, 1), strides.at(-1) as number));
  const stack: [rest: number, n: number][] = [[total - sumOf(adds.filter(isRequired)), amounts.length]];
  const seen = new Set<number>();
  for (let next; (next = stack.pop()) !== undefined;) {
    const [rest, n] = next;
    const count = Math.floor(rest / unit);
    if (!Number.isInteger(rest) || count < 0 || count > n) continue;
    const least = between(0, count);
    const most = between(n - count, n);
    const state = rest * sums.length + n;
    if (rest === least || rest === most) return true;
    if (rest < least || rest > most || (rest - least) % (strides[n] as number) !== 0 || seen.has(state)) continue;
    if (seen.add(state).size > MAX_STEPS) return undefined;
    // The middle of the range has the most solutions, so the branch that leads there is tried first.
    const taken = rest - between(n - 1, n);
    if (rest - least > most - rest) stack.push([rest, n - 1], [taken, n - 1]);
    else stack.push([taken, n - 1], [rest, n - 1]);
  }
  return false;
}

/** Checks each read's value, and its increase over an earlier read, which old adds of unknown outcome rarely explain. */
const distinctAdds = (unit: number): Check =>
  check('reads are sums of distinct adds', (view) => {
    const reads = named(view, 'read').filter(isOk);
    const returning = reads.toSorted((a, b) => b.completed - a.completed);
    const coming = named(view, 'add')
      .filter(({ outcome }) => outcome !== 'fail')
      .toReversed();
    let open: Operation[] = [];
    let earlier: Operation | undefined;
    let settled = 0;
    let skipped = 0;
    const isSettled = (add: Operation): boolean => earlier !== undefined && precedes(add, earlier);
    const isLater = (one: Operation): boolean => earlier === undefined || precedes(earlier, one);
    for (const read of reads) {
      while ((returning.at(-1)?.completed ?? Infinity) < read.invoked) {
        const one = returning.pop() as Operation;
        if (one.invoked > (earlier?.invoked ?? -1)) earlier = one;
      }
      while ((coming.at(-1)?.invoked ?? Infinity) < read.completed) open.push(coming.pop() as Operation);
      settled += sumOf(open.filter(isSettled));
      open = open.filter((add) => !isSettled(add));
      const adds = open.filter(({ invoked }) => invoked < read.completed);
      const value = Number(read.output ?? 0);
      const before = Number(earlier?.output ?? 0);
      const answers = [
        isSum(value - settled, adds, (add) => precedes(add, read), unit),
        isSum(value - before, adds, (add) => isLater(add) && precedes(add, read), unit),
      ];
      if (answers.includes(false))
        return violated(
          `${clientNodeOf(read)} read ${value} at ${instantText(read.completedAt)}, after the counter was ${before}: an add is missing, was applied twice or had another amount`,
          read.completedAt,
          [...(earlier ? [earlier] : []), ...adds.slice(-3), read],
        );
      if (answers.includes(undefined)) skipped++;
    }
    if (skipped > 0)
      return unevaluated(
        `${skipped} of ${reads.length} reads follow too many adds of unknown outcome; lengthen interval, or export isDefiniteFailure from the adapter`,
      );
    return reads.length === 0 ? unevaluated('no read succeeded') : held(`all ${reads.length} reads checked`);
  });

export function counterChecks(plan: Plan): Check[] {
  const { unit } = scaleOf(plan);
  return [linearizable(specificationOf(counterModel(0, unit), {}, ['add'])), distinctAdds(unit)];
}
