/** Measures the quality of alerts by comparing them with what clients experienced, which no monitor can see. */
import { latencyStart, maths, s, type EndOfRun, type Micros, type Operation } from '../../sim/index.ts';

export interface Stretch {
  readonly from: Micros;
  readonly to: Micros;
}

/** The default error rate in one second above which there is an incident. */
export const TOLERATED = 0.05;
const WINDOW = s(1);

interface Tally {
  readonly asked: number;
  readonly failed: number;
}

interface Incident extends Stretch, Tally {
  /** The requests between the previous incident and this one. */
  readonly calm: Tally;
}

const NONE: Tally = { asked: 0, failed: 0 };
const added = (a: Tally, b: Tally): Tally => ({ asked: a.asked + b.asked, failed: a.failed + b.failed });

/**
 * The log-likelihood ratio at which two error rates count as different. Chance reaches it about once in 50,000 times.
 */
const EVIDENCE = 9;

/** Returns the log-likelihood of the outcomes at their own observed error rate. */
function logLikelihood({ asked, failed }: Tally): number {
  const term = (count: number): number => (count === 0 ? 0 : count * maths.ln(count / asked));
  return term(failed) + term(asked - failed);
}

/**
 * Returns whether two incidents are really one. With few errors or few requests, many seconds have no failure, so a
 * lull ends an incident only if chance cannot explain it.
 */
function continues(earlier: Incident, later: Incident, tolerated: number): boolean {
  const both = added(earlier, later);
  const whole = added(both, later.calm);
  const evidence = logLikelihood(both) + logLikelihood(later.calm) - logLikelihood(whole);
  return whole.failed > tolerated * whole.asked && evidence < EVIDENCE;
}

/** Groups requests by second, in time order. Requests that are still pending at the end are ignored. */
function secondsOf(operations: readonly Operation[]): readonly (Tally & Stretch)[] {
  const seconds = new Map<number, { asked: number; failed: number; from: Micros; to: Micros }>();
  for (const operation of operations) {
    if (operation.outcome === 'pending') continue;
    const at = latencyStart(operation);
    const number = Math.floor(at / WINDOW);
    const second = seconds.get(number) ?? { asked: 0, failed: 0, from: Infinity, to: -Infinity };
    seconds.set(number, second);
    second.asked++;
    if (operation.outcome === 'ok') continue;
    second.failed++;
    second.from = Math.min(second.from, at);
    second.to = Math.max(second.to, at);
  }
  return [...seconds].sort(([a], [b]) => a - b).map(([, second]) => second);
}

/**
 * Returns the periods in which the error rate exceeds the threshold, each from its first failed request to its last.
 */
function incidentsOf(operations: readonly Operation[], tolerated: number): readonly Stretch[] {
  const incidents: Incident[] = [];
  let calm = NONE;
  for (const second of secondsOf(operations)) {
    if (second.failed <= tolerated * second.asked) {
      calm = added(calm, second);
      continue;
    }
    let later: Incident = { ...second, calm };
    calm = NONE;
    for (let earlier = incidents.at(-1); earlier && continues(earlier, later, tolerated); earlier = incidents.at(-1)) {
      incidents.pop();
      later = { ...earlier, ...added(added(earlier, later.calm), later), to: later.to };
    }
    incidents.push(later);
  }
  return incidents;
}

/** The mark values for an alert that is firing and for one that is not. */
export const FIRING = 'firing';
export const QUIET = 'quiet';
export const markOf = (alert: string): string => `alert ${alert}`;

/**
 * Calculates the mean time to detect an incident, the mean time for alerts to clear after it, the number of missed
 * incidents and the number of false alarms. A mean is undefined if no incident was detected.
 */
export function alertMetrics(
  alerts: Iterable<string>,
  tolerated: number,
  { operations, now, marked }: EndOfRun,
): Readonly<Record<string, number | undefined>> {
  const incidents = incidentsOf(operations, tolerated);
  const stretches = [...new Set(alerts)].flatMap((name) => {
    const changes = marked(markOf(name));
    return changes.flatMap(([from, state], i) => (state === FIRING ? [{ from, to: changes[i + 1]?.[0] ?? now }] : []));
  });
  const meet = (a: Stretch, b: Stretch): boolean => a.from <= b.to && b.from <= a.to;
  const noticed = incidents.flatMap((incident) => {
    const alarms = stretches.filter((alarm) => meet(alarm, incident));
    if (alarms.length === 0) return [];
    const first = Math.min(...alarms.map(({ from }) => from));
    const last = Math.max(...alarms.map(({ to }) => to));
    return [{ detected: Math.max(0, first - incident.from), cleared: Math.max(0, last - incident.to) }];
  });
  const mean = (times: readonly Micros[]): number | undefined =>
    times.length === 0 ? undefined : times.reduce((sum, time) => sum + time, 0) / times.length / s(1);
  return {
    'seconds to detect': mean(noticed.map(({ detected }) => detected)),
    'seconds to clear': mean(noticed.map(({ cleared }) => cleared)),
    'incidents unnoticed': incidents.length - noticed.length,
    'false alarms': stretches.filter((alarm) => !incidents.some((incident) => meet(alarm, incident))).length,
  };
}
