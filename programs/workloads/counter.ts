/**
 * The amounts and checks of the counter workload. Linearizability with arbitrary amounts is NP-complete, so an amount is
 * a large unit plus a small tag. The high digits of a sum count the adds, and the low digits show which they were.
 */
import { counterModel } from '../../sim/check/linearizability/counter.ts';
import { specificationOf } from '../../sim/check/specification.ts';
import { clientNodeOf, instantText, linearizable, type Check, type Operation } from '../../sim/index.ts';
import { check, held, isOk, named, notEvaluated, violated } from './checks.ts';
import type { Plan } from './plan.ts';

const MAX_STEPS = 2_000;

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
  let steps = 0;
  const reaches = (rest: number, n: number): boolean | undefined => {
    if (rest <= 0) return rest === 0;
    const count = Math.floor(rest / unit);
    if (count > n || rest < between(0, count) || rest > between(n - count, n)) return false;
    if (++steps > MAX_STEPS) return undefined;
    const withLargest = reaches(rest - between(n - 1, n), n - 1);
    return withLargest === false ? reaches(rest, n - 1) : withLargest;
  };
  return reaches(total - sumOf(adds.filter(isRequired)), amounts.length);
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
    let [settled, count] = [0, 0];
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
      const [value, before] = [Number(read.output ?? 0), Number(earlier?.output ?? 0)];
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
      if (!answers.includes(undefined)) count++;
    }
    return count === 0 ? notEvaluated('no read could be checked') : held(`${count} of ${reads.length} reads checked`);
  });

export function counterChecks(plan: Plan): Check[] {
  const { unit } = scaleOf(plan);
  return [linearizable(specificationOf(counterModel(0, unit), {}, ['add'])), distinctAdds(unit)];
}
