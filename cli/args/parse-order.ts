/** Parses the options of `orrery search --order` into a strategy and its bounds. */
import { ConfigError, orderRules, parseDuration, type OrderOptions, type OrderRules } from '../../sim/index.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import type { StrategyChoice } from '../../harness/pages/file-names.ts';
import type { OrderArguments } from './order-options.ts';
import { requireInteger } from '../../harness/host/parse-values.ts';

/**
 * Returns the strategy.
 * @throws Exit if an option does not apply to it.
 */
export function strategyFrom(order: StrategyChoice['kind'], args: OrderArguments): StrategyChoice {
  const { runs, depth, deviations, prune } = args;
  if (order !== 'pct') need('--depth', depth, '--order pct');
  if (order !== 'exhaustive') {
    need('--deviations', deviations, '--order exhaustive');
    need('--no-prune', prune ? undefined : true, '--order exhaustive');
  }
  const amount = runs === undefined ? {} : { runs: requireInteger('--runs', runs, 1) };
  switch (order) {
    case 'random':
      return { kind: order, options: amount };
    case 'pct':
      return {
        kind: order,
        options: { ...amount, ...(depth === undefined ? {} : { depth: requireInteger('--depth', depth, 1) }) },
      };
    case 'exhaustive': {
      const most =
        deviations === undefined || deviations === Infinity
          ? deviations
          : requireInteger('--deviations', deviations, 0);
      return { kind: order, options: { prune, ...amount, ...(most === undefined ? {} : { deviations: most }) } };
    }
  }
}

export function rulesFrom({ choices, randomValues, drops, duplicates, timers, latency }: OrderArguments): OrderRules {
  const options: OrderOptions = {
    ...(choices === undefined ? {} : { choices: requireInteger('--choices', choices, 0) }),
    ...(randomValues === undefined ? {} : { randomValues: requireInteger('--random-values', randomValues, 0) }),
    ...(drops === undefined ? {} : { drops: requireInteger('--drops', drops, 0) }),
    ...(duplicates === undefined ? {} : { duplicates: requireInteger('--duplicates', duplicates, 0) }),
    ...(timers === undefined ? {} : { timers }),
    ...(latency === undefined ? {} : { latency: latencyFrom(latency) }),
  };
  return orderRules(options);
}

function latencyFrom(word: string): NonNullable<OrderOptions['latency']> {
  const [, least = '', most = ''] = /^(.*?)\.\.(.*)$/.exec(word) ?? [];
  if (least === '' && most === '')
    throw new ConfigError('--latency', word, 'a minimum and a maximum, such as 1ms..50ms or 1ms..');
  const bounds = {
    ...(least === '' ? {} : { atLeast: parseDuration(least, '--latency') }),
    ...(most === '' ? {} : { atMost: parseDuration(most, '--latency') }),
  };
  if ((bounds.atMost ?? Infinity) >= (bounds.atLeast ?? 0)) return bounds;
  throw new ConfigError('--latency', word, 'a maximum that is not below the minimum');
}

/** Exits with a usage error if an option that requires `other` was given. */
function need(option: string, value: unknown, other: string): void {
  if (value !== undefined) throw new Exit(ExitCode.usage, `${option} needs ${other}`);
}

/** Rejects the options of an order search when `--order` is not given. */
export function rejectOrderOptions({ prune, liveness, ...given }: OrderArguments): void {
  const names = [
    'runs',
    'depth',
    'deviations',
    'choices',
    'drops',
    'duplicates',
    'timers',
    'latency',
    'faults',
  ] as const;
  for (const name of names) need(`--${name}`, given[name], '--order');
  need('--random-values', given.randomValues, '--order');
  need('--no-prune', prune ? undefined : true, '--order exhaustive');
  need('--liveness', liveness ? true : undefined, '--order');
}
