/** Writes the components of a learned design. */
import type { Micros } from '../../sim/index.ts';
import { comment, entry, flowMap, indented } from '../../design/import/output/lines.ts';
import { scaledDistribution } from '../../design/index.ts';
import type { FittedTime } from '../base/estimate.ts';
import type { LearnedCall, LearnedClients, LearnedComponent, LearnedEndpoint } from '../model/design.ts';
import type { Policy } from '../model/policies.ts';
import { fittedText, shortDistribution } from './short-distribution.ts';
import { percentText, rangeText, rateText, timeText } from './values.ts';

/** Clients start after this time. */
export const WARM_UP = 1_000_000;
export const SEVERAL_PUBLISHERS = 'One request publishes from several places.';
const MAX_LINE = 100;

type Fields = Readonly<Record<string, string | number | undefined>>;

const entries = (fields: Fields): readonly string[] =>
  Object.entries(fields).flatMap(([key, value]) => entry(key, value));

/** Writes a map on one line if it is short. `prefix` ends with its key. */
function mapLines(prefix: string, fields: Fields, indent: string): readonly string[] {
  const line = `${prefix}: ${flowMap(fields)}`;
  return line.length <= MAX_LINE ? [line] : [`${prefix}:`, ...entries(fields).map((one) => `${indent}${one}`)];
}

const policyFields = ({ timeout, retries, backoff }: Policy, longTimeout: Micros): Fields => ({
  timeout: timeText(timeout ?? longTimeout),
  retries: retries > 0 ? retries : undefined,
  backoff: retries === 0 ? undefined : backoff < 1 ? 'none' : timeText(backoff),
});

function callLines(call: LearnedCall, longTimeout: Micros): readonly string[] {
  const share = percentText(call.share);
  const fields = {
    endpoint: call.endpoint,
    cache: call.cache,
    share: share === '100%' ? undefined : share,
    times: call.times > 1 ? call.times : undefined,
    parallel: call.isParallel ? 'yes' : undefined,
    async: call.isAsync ? 'yes' : undefined,
    optional: call.isOptional ? 'yes' : undefined,
    routing: call.isRandom ? 'random' : undefined,
    ...policyFields(call, longTimeout),
    'network delay': call.networkDelay && shortDistribution(call.networkDelay.text),
  };
  return mapLines(`- ${call.to}`, fields, '    ');
}

function workLines(
  { serviceTime, latency, errorRate, calls }: LearnedEndpoint,
  longTimeout: Micros,
): readonly string[] {
  return [
    ...entries({
      'service time': fittedText(serviceTime),
      latency: latency && fittedText(latency),
      'error rate': errorRate > 0 ? percentText(errorRate) : undefined,
    }),
    ...(calls.length === 0 ? [] : ['calls:', ...indented(calls.flatMap((call) => callLines(call, longTimeout)))]),
  ];
}

/** A store has no `latency`, so that is added to its service time. */
function storeTime({ serviceTime, latency }: LearnedEndpoint): FittedTime {
  if (latency === undefined || latency.mean === 0) return serviceTime;
  const larger = latency.mean > serviceTime.mean ? latency : serviceTime;
  const mean = latency.mean + serviceTime.mean;
  return { ...larger, mean, text: scaledDistribution(larger.text, mean / larger.mean) };
}

function capacityLines({
  type,
  capacity: { instances, cores, threads, evidence, threadsEvidence },
}: LearnedComponent): readonly string[] {
  return [
    ...entry('instances', instances > 1 ? instances : undefined),
    comment(evidence),
    ...(type === 'workers'
      ? entries({ concurrency: rangeText(cores), cores: 'unlimited' })
      : entry('cores', rangeText(cores))),
    ...(type === 'server' && threads !== undefined
      ? [...(threadsEvidence === undefined ? [] : [comment(threadsEvidence)]), ...entry('threads', rangeText(threads))]
      : []),
  ];
}

export function componentLines(component: LearnedComponent, longTimeout: Micros): readonly string[] {
  const { name, type, note, endpoints, queue, hitRate } = component;
  const first = endpoints[0] as LearnedEndpoint;
  const endpointLines = (one: LearnedEndpoint): readonly string[] => [
    `${one.name}:${one.description === one.name ? '' : ` ${comment(one.description, 100)}`}`,
    ...indented(workLines(one, longTimeout)),
  ];
  const work =
    type !== 'server' && type !== 'workers'
      ? entries({
          'service time': fittedText(storeTime(first)),
          'hit rate': hitRate === undefined ? undefined : percentText(hitRate),
          'max connections': type === 'sql database' ? 'unlimited' : undefined,
        })
      : endpoints.length === 1
        ? workLines(first, longTimeout)
        : ['endpoints:', ...indented(endpoints.flatMap(endpointLines))];
  // Each recorded delivery counts as a message, so the queue delivers none again.
  const queueFields = { type: 'queue', 'max attempts': 1, 'visibility timeout': timeText(longTimeout) };
  const deduplication = entry('deduplication', component.isQueueShared ? 'no' : undefined, SEVERAL_PUBLISHERS);
  return [
    ...(queue === undefined ? [] : [`${queue}:`, ...indented([...entries(queueFields), ...deduplication]), '']),
    ...(note === undefined ? [] : [comment(note)]),
    `${name}:${endpoints.length === 1 ? ` ${comment(first.description, 100)}` : ''}`,
    ...indented([...entries({ type, queue }), ...capacityLines(component), ...work]),
  ];
}

export function clientLines(clients: LearnedClients, until: Micros, longTimeout: Micros): readonly string[] {
  const { name, to, policy, isRandom, rates, sendsWrites, mix } = clients;
  const options = { routing: isRandom ? 'random' : undefined, ...policyFields(policy, longTimeout) };
  const steps = rates.map(({ from, perSecond }, i) =>
    i === 0 ? rateText(perSecond) : `${rateText(perSecond)} from ${timeText(WARM_UP + from, 6)}`,
  );
  const shares = Object.fromEntries(mix.map(([endpoint, share]) => [endpoint, percentText(share)]));
  return [
    `${name}:`,
    ...indented([
      ...entries({ type: 'clients', rate: steps.length === 1 ? steps[0] : `[${steps.join(', ')}]` }),
      ...entry('until', timeText(until, 6)),
      ...entry('reads', sendsWrites ? '0%' : undefined, 'A queue ignores reads.'),
      ...(mix.length > 1 ? mapLines('endpoints', shares, '  ') : entry('endpoint', mix[0]?.[0])),
      `calls: { ${to}: ${flowMap(options)} }`,
    ]),
  ];
}
