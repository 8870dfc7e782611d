/** The checks of limiters: the number of concurrent uses of a fake, and their rate. */
import { ConfigError } from '../base/errors.ts';
import { rejectUnknownFields } from '../base/known-fields.ts';
import { numberWithin, wholeNumber } from '../base/numbers.ts';
import { isObject } from '../base/objects.ts';
import { plural } from '../base/text.ts';
import { durationText, ms, s, type Micros } from '../base/time.ts';
import { bucket, slidingWindow, type Meter } from '../check/invariants/rate-limit.ts';
import type { Context, Dependency, Use } from './dependency.ts';
import { fixedWindows } from './fixed-windows.ts';
import type { Journal } from './journal.ts';
import { periodOf } from './periods.ts';
import type { DependencyOptions } from './tools.ts';
import { describeValue } from './values.ts';

/** A run needs several times as many calls as its largest limit. */
export const LARGEST_LIMIT = 100;
/** `Date.now()` has whole milliseconds, so a correct class can be early by less than one. */
export const ROUNDING: Micros = ms(1) - 1;
const MAX_NAMED = 4;
const SLOWEST_RATE = 0.001;

const limitOf = (value: number, field: string): number =>
  wholeNumber(value, field, { min: 1, max: LARGEST_LIMIT }, 'a small limit for the test: an integer');

/** Adds the checks of a fake's options, and returns the largest limit, or 0. `where` names the options in errors. */
export function checkLimits({ journal, chooser }: Context, dependency: Dependency, where: string): number {
  const { atOnce, rateLimit, perKey = false } = dependency.options;
  if (perKey && atOnce === undefined && rateLimit === undefined)
    throw new ConfigError(`${where}.perKey`, perKey, 'atOnce or rateLimit beside it');
  const scope: Scope = {
    keyOf: ({ args }) => (perKey ? describeValue(args[0]) : ''),
    titleOf: (limit) => `${dependency.name} has at most ${limit}${perKey ? ' per key' : ''}`,
  };
  if (atOnce !== undefined) checkConcurrency(journal, dependency, limitOf(atOnce, `${where}.atOnce`), scope);
  const rate = rateLimit === undefined ? undefined : rateOf(rateLimit, `${where}.rateLimit`);
  if (rate !== undefined) {
    checkRate(journal, dependency, rate, scope);
    chooser.periods.push(rate.period / ms(1));
  }
  return Math.max(atOnce ?? 0, rate?.limit ?? 0);
}

/** Uses with different keys have separate limits. */
interface Scope {
  keyOf(use: Use): string;
  titleOf(limit: string): string;
}

function checkConcurrency(journal: Journal, dependency: Dependency, limit: number, scope: Scope): void {
  const guarantee = journal.guarantee(scope.titleOf(`${plural(limit, 'call')} at once`));
  guarantee.missing = `${dependency.name} never started`;
  let peak = 0;
  dependency.observers.push({
    started(use) {
      const running = dependency.running.filter((one) => scope.keyOf(one) === scope.keyOf(use));
      peak = Math.max(peak, running.length);
      guarantee.observed ??= () => `at most ${peak} ran at once`;
      if (running.length <= limit) return;
      const others = running.filter((one) => one !== use).map(({ span }) => journal.labelOf(span));
      const who = others.length > MAX_NAMED ? `${others.length} others` : others.join(' and ');
      const sentence = `${journal.labelOf(use.span)} starts while ${who} ${others.length === 1 ? 'is' : 'are'} running`;
      guarantee.violate({ kind: 'too many at once', sentence, span: use.span });
    },
  });
}

interface Rate {
  readonly limit: number;
  /** The time after which the whole limit is available again. */
  readonly period: Micros;
  /** Such as `2 calls in any 200ms`. */
  readonly text: string;
  meter(): Pick<Meter, 'admit'>;
  readonly remark: string;
}

function rateOf(given: NonNullable<DependencyOptions['rateLimit']>, field: string): Rate {
  if (!isObject(given)) throw new ConfigError(field, given, "{ limit: 2, window: '1s' } or { rate: 5, burst: 2 }");
  if ('rate' in given) {
    rejectUnknownFields(given, ['rate', 'burst'], field);
    const rate = numberWithin(given.rate, `${field}.rate`, { min: SLOWEST_RATE });
    const burst = limitOf(given.burst, `${field}.burst`);
    const meter = (): Meter => bucket(rate, burst + Math.min(0.5, (rate * ROUNDING) / s(1)));
    return {
      limit: burst,
      period: s(burst / rate),
      text: `a burst of ${plural(burst, 'call')} plus ${rate} per second`,
      meter,
      remark: '',
    };
  }
  rejectUnknownFields(given, ['limit', 'window', 'fixed'], field);
  const { fixed = false } = given;
  if (typeof fixed !== 'boolean') throw new ConfigError(`${field}.fixed`, fixed, 'true or false');
  const limit = limitOf(given.limit, `${field}.limit`);
  const window = periodOf(given.window, `${field}.window`);
  return {
    limit,
    period: window,
    text: `${plural(limit, 'call')} in ${fixed ? 'a fixed window of' : 'any'} ${durationText(window)}`,
    meter: () => (fixed ? fixedWindows : slidingWindow)(limit, window - ROUNDING),
    remark: fixed ? ', which no placement of the windows allows' : '',
  };
}

function checkRate(journal: Journal, dependency: Dependency, rate: Rate, scope: Scope): void {
  const guarantee = journal.guarantee(scope.titleOf(rate.text));
  guarantee.missing = `${dependency.name} never started`;
  const meters = new Map<string, Pick<Meter, 'admit'>>();
  let starts = 0;
  dependency.observers.push({
    started(use) {
      if (guarantee.isViolated) return;
      starts++;
      guarantee.observed ??= () => plural(starts, 'start');
      const excess = meters.getOrInsertComputed(scope.keyOf(use), () => rate.meter()).admit(use.startedAt);
      if (excess === undefined) return;
      const length = use.startedAt - excess.since;
      const when = length === 0 ? 'at the same time' : `within ${durationText(length)}`;
      const sentence = `${journal.labelOf(use.span)} is the last of ${excess.count} that start ${when}${rate.remark}`;
      guarantee.violate({ kind: 'rate exceeded', sentence, span: use.span });
    },
  });
}
