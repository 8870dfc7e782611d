/** Tests report timings and never assert them: a slow or busy machine must not fail CI. Only `npm run bench` evaluates speed. */

/** The limit that a timing is expected to meet on an idle machine. */
export type Budget = { readonly max: number } | { readonly min: number };

/** Prints a timing beside its budget, and marks it if it misses the budget. */
export function reportTiming(name: string, value: number, unit: string, budget: Budget): void {
  const [isMet, limit] =
    'max' in budget ? [value <= budget.max, `at most ${budget.max}`] : [value >= budget.min, `at least ${budget.min}`];
  const rounded = Number(value.toPrecision(3));
  process.stderr.write(`timing: ${name}: ${rounded} ${unit} (budget: ${limit})${isMet ? '' : ' MISSED'}\n`);
}
