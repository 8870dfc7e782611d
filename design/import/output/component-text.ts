/** Writes the fields of one component. */
import { isBacking, type Role } from '../../../project/base/products.ts';
import type { Probe } from '../../../project/base/system.ts';
import { calleesOf, isStore, type Service } from '../infer/graph.ts';
import { comment, entry, flowMap, formatMillis, formatPercent, formatSeconds, indented } from './lines.ts';
import { concurrencyOf, type Size, type Sizing } from './sizing.ts';

const TYPES: Partial<Record<Role, string>> = {
  sql: 'sql database',
  kv: 'kv store',
  cache: 'cache',
  broker: 'queue',
  events: 'event store',
  mail: 'courier',
  payments: 'payment service',
  worker: 'workers',
};

/** These have effects, which a read must not cause. */
const FOR_WRITES: readonly Role[] = ['broker', 'events', 'mail', 'payments'];
const MAX_REPLICAS = 8;
/** Fewer connections than this could be exhausted by chance. */
const MIN_CONNECTIONS = 20;

/** Returns a timeout in milliseconds for a call to components of these sizes, or undefined if the default of 1s is enough. */
export function timeoutFor(sizes: readonly Size[]): number | undefined {
  const seconds = Math.ceil((2 * Math.max(...sizes.map(({ slowest }) => slowest))) / 1_000);
  return seconds > 1 ? 1_000 * seconds : undefined;
}

/** How requests arrive at a service. */
export interface Arrival {
  readonly isBalanced: boolean;
  readonly hasSeveralRoutes: boolean;
}

/** A request takes every route by a guess, which would otherwise repeat its effect. */
const DEDUPLICATION: Partial<Record<Role, readonly [field: string, value: string]>> = {
  mail: ['deduplication', 'yes'],
  payments: ['idempotency keys', 'durable'],
};

function deduplicationLines({ role }: Service, { hasSeveralRoutes }: Arrival): readonly string[] {
  const field = DEDUPLICATION[role];
  return field && hasSeveralRoutes ? entry(...field, 'guess: several routes lead here, with one effect') : [];
}

export function componentLines(service: Service, sizing: Sizing, arrival: Arrival): readonly string[] {
  const type =
    service.balances === undefined
      ? (logTypeOf(service) ?? clusterTypeOf(service) ?? TYPES[service.role] ?? 'server')
      : 'load balancer';
  const size = sizing.of(service);
  const fields =
    type === 'server'
      ? serverFields(service, size, arrival.isBalanced)
      : type === 'load balancer'
        ? balancerFields(service, sizing)
        : (logFields(service, sizing) ?? otherFields(service, size));
  const { name, workload } = service;
  return [
    ...service.guesses.slice(0, 6).map((guess) => comment(`guess: ${guess}`, 140)),
    `${name}:${name === workload.name ? '' : ` ${comment(`renamed from ${workload.name}`, 100)}`}`,
    ...indented([
      ...entry('type', type),
      ...fields,
      ...deduplicationLines(service, arrival),
      ...callLines(service, sizing),
      ...endpointLines(size),
    ]),
  ];
}

const instanceLines = ({ instances }: Size): readonly string[] =>
  entry('instances', instances > 1 ? instances : undefined);

function cpuLines({ cores, cpu, serviceTime }: Size): readonly string[] {
  const time = `exponential ${formatMillis(Number(serviceTime.toPrecision(2)))}`;
  const isFraction = cpu !== undefined && cpu !== cores;
  return [
    ...entry('cores', cores, cpu === undefined ? 'guess' : undefined),
    ...entry(
      'service time',
      time,
      isFraction ? `guess, lengthened because it has only ${Number(cpu.toFixed(3))} cores` : 'guess',
    ),
  ];
}

function balancerFields(service: Service, sizing: Sizing): readonly string[] {
  const timeout = timeoutFor(calleesOf(service).map(sizing.of));
  const backups = [...service.calls].flatMap(([{ name }, { isBackup }]) => (isBackup === true ? name : []));
  return [
    ...instanceLines(sizing.of(service)),
    ...entry('embedded', service.isEmbedded === true ? 'yes' : undefined),
    ...entry(
      'backup',
      backups.length > 0 && backups.length < service.calls.size ? `[${backups.join(', ')}]` : undefined,
    ),
    ...entry('policy', service.balances === 'round robin' ? undefined : service.balances),
    ...entry('timeout', timeout && formatMillis(timeout), 'guess'),
  ];
}

const logTypeOf = ({ isLog, queue }: Service): string | undefined =>
  isLog === true ? 'kafka' : queue?.isLog === true ? 'log processor' : undefined;

function logFields(service: Service, sizing: Sizing): readonly string[] | undefined {
  const size = sizing.of(service);
  if (service.isLog === true)
    return entry('partitions', size.partitions, 'guess: one for each thread of the largest group');
  if (service.queue?.isLog !== true) return undefined;
  const consumes = service.messaging?.consumes;
  return [
    ...instanceLines(size),
    ...entry('source', service.queue.name, consumes === undefined ? 'guess' : `from ${consumes}`),
    ...entry('concurrency', concurrencyOf(size), 'guess'),
    ...cpuLines(size),
  ];
}

function otherFields(service: Service, size: Size): readonly string[] {
  const { role, nodes, workload } = service;
  const cluster = nodes > 1 ? [comment(`guess: its ${nodes} nodes act as one`)] : [];
  if (role === 'worker') {
    const consumes = service.messaging?.consumes;
    const scaling =
      workload.runtime.autoscaler === undefined
        ? []
        : [comment('guess: a fixed size, in spite of its autoscaler; see `autoscale`')];
    return [
      ...instanceLines(size),
      ...scaling,
      ...entry('queue', service.queue?.name, consumes === undefined ? 'guess' : `from ${consumes}`),
      ...entry(
        'concurrency',
        concurrencyOf(size),
        service.concurrency === undefined ? 'guess' : `from ${service.concurrency.source}`,
      ),
      ...cpuLines(size),
    ];
  }
  if (role === 'cache')
    return [
      ...entry('instances', nodes > 1 ? Math.min(MAX_REPLICAS, nodes) : undefined, 'guess: its nodes share the keys'),
      ...entry('ttl', '60s', 'guess'),
    ];
  if (!isStore(service)) return cluster;
  if (clusterTypeOf(service) !== undefined)
    return [...entry('instances', Math.min(MAX_REPLICAS + 1, nodes)), ...cpuLines(size)];
  const connections = Number(/max[_-]connections=(\d{1,6})\b/.exec(workload.command)?.[1] ?? 0);
  return [
    ...entry(
      'replicas',
      nodes > 1 ? `${Math.min(MAX_REPLICAS, nodes - 1)}, async` : undefined,
      `guess: one of its ${nodes} nodes is the primary`,
    ),
    ...entry('max connections', role === 'sql' && connections >= MIN_CONNECTIONS ? connections : undefined),
    ...cpuLines(size),
  ];
}

const probeText = (probe: Probe | undefined): string | undefined =>
  probe &&
  flowMap({
    every: formatSeconds(Math.max(1, probe.every)),
    timeout: formatSeconds(Math.max(1, probe.timeout)),
    'failure threshold': Math.min(1_000_000, probe.failures),
    'initial delay': formatSeconds(probe.initialDelay || undefined),
  });

const MEBIBYTE = 2 ** 20;

function serverFields({ workload, role }: Service, size: Size, isBalanced: boolean): readonly string[] {
  const { autoscaler, readiness, liveness, healthcheck, memory, startup, drain, gracePeriod } = workload.runtime;
  const scaling =
    autoscaler === undefined || size.cpuTarget === undefined
      ? undefined
      : flowMap({
          min: Math.min(autoscaler.min, size.instances),
          max: size.maxInstances,
          cpu: formatPercent(size.cpuTarget),
          'stabilisation window': formatSeconds(autoscaler.window),
          'scale up step': autoscaler.step,
        });
  const isConverted = autoscaler !== undefined && size.cpuTarget !== autoscaler.utilisation;
  const mebibytes = memory && Math.min(2 ** 20, Math.ceil(memory / MEBIBYTE));
  const hasAlternative = isBalanced || size.instances > 1;
  return [
    ...instanceLines(size),
    ...cpuLines(size),
    ...entry('memory', mebibytes && `${mebibytes}Mi`),
    ...entry('memory per request', mebibytes && `${Math.min(1_024, mebibytes)}Ki`, 'guess'),
    ...entry('autoscale', scaling, isConverted ? 'the CPU target is converted to a share of the limit' : undefined),
    ...(autoscaler !== undefined && role !== 'app' ? [comment('guess: a fixed size, in spite of its autoscaler')] : []),
    ...entry('startup time', formatSeconds(startup), 'guess: its startupProbe succeeds at the second attempt'),
    ...entry('readiness probe', probeText(readiness)),
    ...entry(
      'readiness probe',
      probeText(hasAlternative ? healthcheck : undefined),
      'guess: its healthcheck affects routing, as with Swarm or Traefik',
    ),
    ...entry('liveness probe', probeText(liveness)),
    ...entry('drain', formatSeconds(drain || undefined)),
    ...entry('grace period', formatSeconds(gracePeriod)),
  ];
}

function callLines(service: Service, sizing: Sizing): readonly string[] {
  // A server responds to a read with the response to its last call.
  const rank = (callee: Service): number =>
    isStore(callee) || callee.role === 'pooler' ? 2 : isBacking(callee.role) ? 0 : 1;
  const calls = [...service.calls].toSorted(([a], [b]) => rank(a) - rank(b));
  const { routes, shares } = sizing.of(service);
  const [endpoint] = service.role === 'worker' ? sizing.routing.endpointsFrom(service) : [];
  const lines = calls.flatMap(([callee, { evidence, reason, cache, only, replicaSource }]) => {
    const source =
      evidence === 'guess'
        ? `guess: ${reason}`
        : evidence === 'start order'
          ? `guess from ${reason}`
          : `from ${reason}`;
    if (service.balances !== undefined) return [`- ${callee.name} ${comment(source, 100)}`];
    const share = routes.has(callee) ? 1 : (shares.get(callee) ?? 1);
    const timeout = timeoutFor([sizing.of(callee)]);
    const options = {
      for: FOR_WRITES.includes(callee.role) && service.role !== 'worker' ? 'writes' : only,
      endpoint: endpoint !== undefined && sizing.routing.leadsToRouter(callee) ? endpoint : undefined,
      cache: cache?.name,
      share: share < 1 ? formatPercent(share) : undefined,
      timeout: timeout && formatMillis(timeout),
    };
    const guessed = Object.entries(options).flatMap(([key, value]) => (value === undefined ? [] : [`\`${key}\``]));
    const notes = [
      source,
      ...(replicaSource === undefined || replicaSource === reason ? [] : [`\`read from\` from ${replicaSource}`]),
      ...(service.pool === undefined ? [] : [`\`pool\` from ${service.pool.source}`]),
      ...(guessed.length === 0 ? [] : [`guess: ${guessed.join(', ')}`]),
    ];
    const stated = {
      'read from': clusterTypeOf(callee) === undefined ? replicaSource && 'replicas' : undefined,
      pool: service.pool?.value,
    };
    return entry(callee.name, flowMap({ ...options, ...stated }), notes.join('; '));
  });
  return lines.length === 0 ? [] : ['calls:', ...indented(lines)];
}

function endpointLines({ routes }: Size): readonly string[] {
  if (routes.size === 0) return [];
  const lines = [...routes].flatMap(([{ name }, endpoints]) =>
    [...endpoints].flatMap((endpoint) => entry(endpoint, flowMap({ calls: name }))),
  );
  return [`endpoints: ${comment('a request takes one of these routes, with the options above')}`, ...indented(lines)];
}

/** Returns the type of a key-value store that has no fixed primary. */
function clusterTypeOf({ role, workload: { image, baseImage } }: Service): string | undefined {
  if (role !== 'kv') return undefined;
  const images = `${image} ${baseImage}`;
  return /cassandra|scylla/.test(images) ? 'cassandra' : /\betcd\b/.test(images) ? 'etcd' : undefined;
}
