/** Tracks the metric names that an experiment's runs produce, so that a misspelt name is an error instead of a zero. */
import { ConfigError } from '../base/errors.ts';
import { hint } from '../base/nearest.ts';
import type { RunMetrics } from './run-metrics.ts';
import { STATISTICS } from './request-metrics.ts';

const SHOWN = 12;
const STATISTIC = new RegExp(`\\.(${STATISTICS.join('|')})$`);

/**
 * Returns true if the name refers to a counter's total. A counter that was never incremented is missing from a run, and
 * counts as 0.
 */
export const isTotal = (name: string): boolean => name.includes('/') && !STATISTIC.test(name);

export class KnownMetrics {
  private readonly names = new Set<string>();

  add(figures: RunMetrics): void {
    for (const name of figures.keys()) this.names.add(name);
  }

  /** Throws ConfigError for the first name in `wanted` that no run produced. */
  check(wanted: readonly string[]): void {
    const { names } = this;
    const unknown = wanted.find((name) => !names.has(name));
    if (unknown === undefined) return;
    const known = [...names];
    const some = known.slice(0, SHOWN).join(', ');
    throw new ConfigError(
      'metrics',
      unknown,
      known.length === 0
        ? 'no metric: these runs have neither operations nor measurements'
        : `a metric that the runs produce: ${some}${known.length > SHOWN ? ', …' : ''}${hint(unknown, known)}`,
    );
  }
}
