/** Finds a class of requests that an average hides: an endpoint, the reads or the writes, or the keys of a shard. */
import { valueAt } from '../../sim/base/collections.ts';
import { instantText, type Micros, type Operation, type RunView, type Verdict } from '../../sim/index.ts';
import { isBroken, LEAST_FAILURES, type Finder, type Outcomes } from './finder.ts';

const BROKEN_SHARE = 0.25;

interface Counts extends Outcomes {
  /** The number of failures since the last success, and the time of the first. */
  streak: number;
  since: Micros;
}

/** One way to divide requests into classes. */
interface Division {
  classesOf(request: Operation): readonly string[];
  describe(name: string): string;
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

function count(classes: Map<string, Counts>, name: string, { outcome, invokedAt }: Operation): void {
  const own = valueAt(classes, name, () => ({ total: 0, failed: 0, streak: 0, since: 0 }));
  own.total++;
  if (outcome === 'ok') return void (own.streak = 0);
  own.failed++;
  if (own.streak++ === 0) own.since = invokedAt;
}

/** If every class is broken, the SLO shows it. An endpoint that a check names has its own target. */
function warningsOf(division: Division, classes: ReadonlyMap<string, Counts>, verdicts: readonly Verdict[]): string[] {
  const broken = [...classes].filter(([, own]) => isBroken(own, BROKEN_SHARE) || own.streak >= LEAST_FAILURES);
  if (broken.length === classes.size) return [];
  return broken
    .filter(([name]) => !verdicts.some((verdict) => isAbout(verdict, name)))
    .map(([name, { total, failed, streak, since }]) => {
      const lasting = streak >= LEAST_FAILURES && streak < total ? `, including all since ${instantText(since)}` : '';
      return `${failed} of ${total} ${division.describe(name)} failed${lasting}, and no check is about them`;
    });
}

export function brokenRequests(view: RunView): Finder {
  const tables = DIVISIONS.map((division) => ({ division, classes: new Map<string, Counts>() }));
  const add = (request: Operation): void => {
    if (request.background === true || request.outcome === 'pending') return;
    for (const { division, classes } of tables)
      for (const name of division.classesOf(request)) count(classes, name, request);
  };
  const isDropped = view.follow?.(add);
  return (verdicts) => {
    if (isDropped?.() !== true) {
      for (const { classes } of tables) classes.clear();
      view.operations.forEach(add);
    }
    // One cause shows in several divisions.
    const all = tables.map(({ division, classes }) => warningsOf(division, classes, verdicts));
    return all.find((warnings) => warnings.length > 0) ?? [];
  };
}
