/** Finds a class of requests that an average hides: an endpoint, the reads or the writes, or the keys of a shard. */
import { valueAt } from '../../sim/base/collections.ts';
import { durationText, instantText, type Micros, type Operation, type RunView, type Verdict } from '../../sim/index.ts';
import { DEFAULT_SCOPE, eachTarget } from '../../sim/slo/scoped-target.ts';
import type { Design } from '../core/design.ts';
import type { LatencyTarget } from '../core/value-types.ts';
import { foldRequests, isBroken, LEAST_FAILURES, type Finder, type Outcomes } from './finder.ts';

const BROKEN_SHARE = 0.25;
/** A class is slow if this share of its requests exceeds the highest latency limit. */
const SLOW_SHARE = 0.5;
/** A lower percentile expects many requests to exceed its limit. */
const LEAST_PERCENTILE = 0.9;
const LATENCY_CHECKS = /^(?:latency|p\d+)$/;

interface Counts extends Outcomes {
  /** The number of requests that succeeded after the latency limit. */
  slow: number;
  /** The number of failures since the last success, and the time of the first. */
  streak: number;
  since: Micros;
}

/** One way to divide requests into classes. */
interface Division {
  classesOf(request: Operation): readonly string[];
  describe(name: string): string;
}

interface Table {
  readonly division: Division;
  readonly classes: Map<string, Counts>;
}

const DIVISIONS: readonly Division[] = [
  {
    classesOf: ({ endpoint }) => (endpoint === undefined ? [] : [endpoint]),
    describe: (name) => `requests to the endpoint ${name}`,
  },
  { classesOf: ({ f }) => (f === 'read' ? ['reads'] : ['writes']), describe: (name) => name },
  { classesOf: ({ shards = [] }) => shards, describe: (name) => `requests for the keys of ${name}` },
];

const isAbout = ({ check, scopes = [] }: Verdict, endpoint: string): boolean =>
  check.endsWith(`.${endpoint})`) || scopes.some(({ scope }) => scope.endsWith(`.${endpoint}`));

/** Returns the highest limit of the latency checks that cover all requests, or Infinity if the design has none. */
function latencyLimitOf({ checks }: Design): Micros {
  const limits = checks
    .flatMap(({ name, value }) => (LATENCY_CHECKS.test(name) ? eachTarget(value) : []))
    .flatMap(([scope, target]) => (scope === DEFAULT_SCOPE ? (target as LatencyTarget) : []))
    .flatMap(({ share, within }) => (share >= LEAST_PERCENTILE ? within : []));
  return limits.length === 0 ? Infinity : Math.max(...limits);
}

function count(classes: Map<string, Counts>, name: string, request: Operation, limit: Micros): void {
  const { outcome, invokedAt, completedAt } = request;
  const own = valueAt(classes, name, () => ({ total: 0, failed: 0, slow: 0, streak: 0, since: 0 }));
  own.total++;
  if (outcome === 'ok' && completedAt - invokedAt > limit) own.slow++;
  if (outcome === 'ok') return void (own.streak = 0);
  own.failed++;
  if (own.streak++ === 0) own.since = invokedAt;
}

const isFailing = (own: Counts): boolean => isBroken(own, BROKEN_SHARE) || own.streak >= LEAST_FAILURES;
const isSlow = ({ total, slow }: Counts): boolean => isBroken({ total, failed: slow }, SLOW_SHARE);

/** If every class is broken, the SLO shows it. An endpoint that a check names has its own target. */
function warningsOf({ division, classes }: Table, verdicts: readonly Verdict[], limit: Micros): string[] {
  const broken = [...classes].filter(([, own]) => isFailing(own) || isSlow(own));
  if (broken.length === classes.size) return [];
  return broken
    .filter(([name]) => !verdicts.some((verdict) => isAbout(verdict, name)))
    .map(([name, own]) => {
      const { total, failed, slow, streak, since } = own;
      if (!isFailing(own))
        return `${slow} of ${total} ${division.describe(name)} took longer than ${durationText(limit)}, and no check is about them`;
      const lasting = streak >= LEAST_FAILURES && streak < total ? `, including all since ${instantText(since)}` : '';
      return `${failed} of ${total} ${division.describe(name)} failed${lasting}, and no check is about them`;
    });
}

export function brokenRequests(design: Design, view: RunView): Finder {
  const limit = latencyLimitOf(design);
  const tablesAtEnd = foldRequests(
    view,
    () => DIVISIONS.map((division): Table => ({ division, classes: new Map() })),
    (tables, request) => {
      for (const { division, classes } of tables)
        for (const name of division.classesOf(request)) count(classes, name, request, limit);
    },
  );
  return (verdicts) => {
    // One cause shows in several divisions.
    const all = tablesAtEnd().map((table) => warningsOf(table, verdicts, limit));
    return all.find((warnings) => warnings.length > 0) ?? [];
  };
}
