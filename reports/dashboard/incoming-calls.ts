/** Measures the calls that a component receives, as its callers see them. Each retry counts as a call. */
import type { Bucketed, TimeBins } from '../base/time-bins.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { LinkTraffic } from '../../sim/world/metrics/traffic.ts';
import { controlNodes } from '../base/components.ts';
import type { ComponentNodes } from '../map/boxes.ts';
import { countedRequests, timedCalls, type RequestSeries } from './request-series.ts';

/** Health checks are fast and often succeed while requests fail, so they would hide an outage. */
const PROBES: ReadonlySet<string> = new Set(['health', 'heartbeat', 'ping']);
/** A consumer's long poll lasts until there is a message, so its duration is not the latency of the broker. */
const POLLS: ReadonlySet<string> = new Set(['receive', 'acknowledge', 'fetch']);

interface Link {
  readonly from: string;
  readonly to: string;
}

/** Returns whether calls with this message count as requests to a component with this role. */
export const isRequest = (message: string, role: string): boolean =>
  !PROBES.has(message) && !(role === 'broker' && POLLS.has(message));

/**
 * Returns a function that gives the series of a component, or of one of its instances, or undefined if it got no calls.
 * Calls between its own instances and calls from monitors and controllers are not load.
 */
export function incomingCalls(
  result: RunResult,
  bins: TimeBins,
): (component: ComponentNodes, instance?: string) => RequestSeries | undefined {
  const { traffic } = result;
  if (traffic === undefined) return () => undefined;
  const control = controlNodes(result);
  const into = <T extends Link>(
    { ids }: ComponentNodes,
    instance: string | undefined,
    links: readonly T[],
  ): readonly T[] => {
    const own = new Set(ids);
    return links.filter(
      ({ from, to }) =>
        (instance === undefined ? own.has(to) : to === instance) && !own.has(from) && !control.has(from),
    );
  };
  const { latency, every } = traffic;
  if (latency !== undefined && latency.links.length > 0) {
    return (component, instance) => {
      const links = into(component, instance, latency.links).filter(({ message }) =>
        isRequest(message, component.role),
      );
      return links.length === 0 ? undefined : timedCalls(bins, links, latency.every);
    };
  }
  return (component, instance) => {
    const links = into(component, instance, traffic.links).filter(({ calls }) => calls !== undefined);
    const counts = (...fields: readonly Exclude<keyof LinkTraffic, keyof Link>[]): readonly Bucketed[] =>
      links.flatMap((link) => fields.map((field) => ({ bucketUs: every, values: link[field] ?? [] })));
    if (links.length === 0) return undefined;
    return countedRequests(bins, {
      offered: counts('calls'),
      successful: counts('answered'),
      failed: counts('refused', 'failed', 'timedOut'),
    });
  };
}
