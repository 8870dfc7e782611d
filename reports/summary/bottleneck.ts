/**
 * Finds the resource that limits a system.
 *
 * A resource that is saturated or rejects requests is a symptom. Its cause is the innermost resource that its requests
 * waited for and that was full at the same time, or else the symptom itself. The cause that harmed the most requests is
 * the bottleneck. Harm to background work decides only if the components that clients wait for do little harm.
 */
import { sum } from '../../sim/base/collections.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { greatest, type NodeMetrics } from './node-metrics.ts';
import type { ResourceGroup, ResourceOwner } from './resource-groups.ts';
import { awaitedBy, CONSUMERS, delaysRequests, nestingOf, type Nesting } from './resource-nesting.ts';
import { timelineOf, windowsOf, type ResourceTimeline } from './resource-timeline.ts';
import {
  durationOf,
  hasLag,
  MIN_BACKLOG,
  rankOf,
  SATURATED,
  sharesQueue,
  workShare,
  type LoadedRun,
} from './resources.ts';
import type { Bottleneck, ClientSummary, ComponentSummary, TimeSpan } from './summary-data.ts';

/** Consumers have fallen behind if `MIN_BACKLOG` messages were queued and a message waited this long. */
const MIN_BACKLOG_DELAY_US = 1_000_000;

/** A limit is a bottleneck if it rejects at least this many requests per request that it serves. */
const MIN_REJECTED = 0.01;

/** Harm per request from which a resource that clients wait for outranks background work: 1 % rejected, or a wait of 10 ms. */
const MIN_IMPACT = 0.01;

/** The error codes of calls to an instance that is down or still starting, or to a component that has no instance left. */
const OUTAGE_CODES: ReadonlySet<string> = new Set(['reset', 'not-ready', 'no-endpoints']);

/** A resource that is not a symptom itself must be full for this long to be a cause. A higher limit absorbs a shorter burst. */
const MIN_CAUSE_US = 2_000_000;

/** A worker's slot is not counted as busy while it fetches and acknowledges a message, so short jobs never fill it. */
const FULL_SLOTS = 0.5;

/** With this many attempts per call, a limit that rejects them keeps the caller waiting for its retries. */
const MANY_ATTEMPTS = 1.5;

/** Returns the cause that harmed the most requests or, if nothing is saturated, the busiest resource. */
export function findBottleneck(
  result: RunResult,
  owners: readonly ResourceOwner[],
  groups: readonly ResourceGroup[],
  run: LoadedRun,
): Bottleneck | undefined {
  const ranked = groups.toSorted((a, b) => rankOf(b.summary) - rankOf(a.summary));
  const lags = ({ nodes }: ResourceOwner): boolean => nodes.some((node) => hasLag(node, run.metrics));
  const backlogs = owners
    .filter((owner) => hasBacklog(owner) && !waitsForLog(owner, run) && (lags(owner) || isConsumed(owner, owners, run)))
    .map((queue) => backlogOf(queue, run.load));
  const analysis = new CauseAnalysis(ranked, nestingOf(result, groups, run), run);
  const harm = new Map<ResourceGroup, number>();
  const impactOf = (group: ResourceGroup): number => sum(analysis.timeline(group).harm);
  const symptoms = [...ranked.filter((group) => analysis.isSymptom(group)), ...backlogs];
  const clients = owners.filter(({ role }) => role === 'client').map(({ name }) => name);
  const awaited = symptoms.filter(awaitedBy(clients, result, run));
  const affectsClients = awaited.some((group) => impactOf(group) > MIN_IMPACT * group.requests);
  for (const symptom of affectsClients ? awaited : symptoms) {
    const cause = analysis.causeOf(symptom);
    harm.set(cause, (harm.get(cause) ?? 0) + impactOf(symptom));
  }
  const [worst] = [...harm].toSorted((a, b) => b[1] - a[1])[0] ?? [];
  if (worst === undefined) {
    const busiest = ranked.find(({ summary }) => workShare(summary) > 0);
    return busiest && { ...busiest.summary, saturated: false };
  }
  if (backlogs.includes(worst)) {
    const { name, nodes } = owners.find((owner) => consumes(owner, worst.owner)) ?? worst.owner;
    return { ...worst.summary, component: name, node: nodes[0] ?? name, queue: placeOf(worst.owner), saturated: true };
  }
  const backlog = backlogs.find(({ owner }) => consumes(worst.owner, owner) || (owner === worst.owner && lags(owner)));
  return {
    ...worst.summary,
    saturated: true,
    ...analysis.spellOf(worst),
    ...(backlog && { queue: placeOf(backlog.owner) }),
  };
}

const consumes = ({ consumes: source = '' }: ResourceOwner, queue: ResourceOwner): boolean =>
  queue.nodes.includes(source);

/** The lag of a consumer is in the log that it consumes. */
const placeOf = (owner: ResourceOwner): string => owner.consumes ?? owner.name;

/** Messages are expected to stay in a queue without consumers, such as a dead-letter queue. */
const isConsumed = (queue: ResourceOwner, owners: readonly ResourceOwner[], { metrics }: LoadedRun): boolean =>
  queue.role === 'broker' &&
  (owners.some((owner) => consumes(owner, queue)) ||
    queue.nodes.some(
      (node) => (metrics.gauge(node, 'queue.undelivered')?.value ?? 0) < metrics.total([node], 'queue.enqueued'),
    ));

/** A consumer is not the cause of a backlog that its log has mostly withheld. */
const waitsForLog = ({ nodes, queue }: ResourceOwner, { metrics }: LoadedRun): boolean =>
  nodes.some((node) => 2 * (metrics.gauge(node, 'withheld')?.max ?? 0) > (queue?.maxLength ?? 0));

const hasBacklog = ({ queue }: ResourceOwner): boolean =>
  (queue?.maxLength ?? 0) >= MIN_BACKLOG &&
  Math.max(queue?.delay?.maxUs ?? 0, queue?.oldestAgeUs ?? 0) >= MIN_BACKLOG_DELAY_US;

function backlogOf(owner: ResourceOwner, load: TimeSpan): ResourceGroup {
  const { name, queue, throughputPerSecond = 0 } = owner;
  const summary = {
    component: name,
    node: name,
    resource: CONSUMERS,
    rejected: 0,
    ...(queue?.delay && { wait: queue.delay }),
  };
  return { owner, summary, members: [], rejections: [], requests: (throughputPerSecond * durationOf(load)) / 1e6 };
}

const rejectsMany = ({ summary, requests }: ResourceGroup): boolean => summary.rejected > MIN_REJECTED * requests;

/** A pool or a bulkhead with a place for each of its caller's threads is full whenever they are, but limits nothing. */
const admitsAllCalls = ({ summary: { callee, wait, rejected } }: ResourceGroup): boolean =>
  callee !== undefined && rejected === 0 && wait?.maxUs === 0;

class CauseAnalysis {
  readonly #groups: readonly ResourceGroup[];
  readonly #encloses: Nesting;
  readonly #run: LoadedRun;
  readonly #windows: readonly TimeSpan[];
  readonly #timelines = new Map<ResourceGroup, ResourceTimeline>();

  /** `groups` has the busiest resource first. */
  constructor(groups: readonly ResourceGroup[], encloses: Nesting, run: LoadedRun) {
    this.#groups = groups;
    this.#encloses = encloses;
    this.#run = run;
    this.#windows = windowsOf(run.load);
  }

  timeline(group: ResourceGroup): ResourceTimeline {
    const timeline = this.#timelines.get(group) ?? timelineOf(group, this.#windows, this.#run);
    this.#timelines.set(group, timeline);
    return timeline;
  }

  isSymptom(group: ResourceGroup): boolean {
    const { owner, summary, members } = group;
    const usages = sharesQueue(owner, this.#run.metrics) ? [summary] : members.map(({ usage }) => usage);
    const isFull = usages.some((usage) => workShare(usage) >= SATURATED);
    if (isFull || rejectsMany(group) || members.some(({ usage }) => usage.saturated !== undefined)) return true;
    // Only a YAML design measures the lag of an event handler.
    const isBehind =
      summary.resource === 'concurrency' &&
      owner.consumes === undefined &&
      (summary.wait?.maxUs ?? 0) >= MIN_BACKLOG_DELAY_US;
    return isBehind && greatest(this.timeline(group).levels.flat()) >= FULL_SLOTS;
  }

  causeOf(symptom: ResourceGroup): ResourceGroup {
    const causes = this.#groups.filter((inner) => this.#encloses(symptom, inner) && this.#explains(inner, symptom));
    return causes.find((outer) => !causes.some((inner) => this.#encloses(outer, inner))) ?? causes[0] ?? symptom;
  }

  /** Returns whether an instance of `cause` was full while `symptom` did most of its harm. */
  #explains(cause: ResourceGroup, symptom: ResourceGroup): boolean {
    if (admitsAllCalls(cause)) return false;
    const { harm } = this.timeline(symptom);
    const weights = sum(harm) > 0 ? harm : this.#windows.map(durationOf);
    const coincides = (isFull: readonly boolean[]): boolean =>
      sum(weights.filter((_, i) => isFull[i])) >= sum(weights) / 2;
    if (!delaysRequests(cause)) {
      const isRetried = (symptom.owner.attemptsPerCall ?? 1) >= MANY_ATTEMPTS && rejectsMany(cause);
      return isRetried && coincides(this.timeline(cause).rejected.map((count) => count > 0));
    }
    const { role, queue } = symptom.owner;
    const messagesWait = symptom.summary.resource === CONSUMERS || (role === 'broker' && (queue?.meanLength ?? 0) >= 1);
    const full = cause.summary.resource === 'concurrency' && messagesWait ? FULL_SLOTS : SATURATED;
    const leastUs = this.isSymptom(cause) ? 0 : MIN_CAUSE_US;
    return this.timeline(cause).levels.some((levels) => {
      const isFull = levels.map((level) => level >= full);
      return coincides(isFull) && sum(this.#windows.filter((_, i) => isFull[i]).map(durationOf)) >= leastUs;
    });
  }

  /** Returns the longest period in which an instance was full, unless one was saturated on average. */
  spellOf(group: ResourceGroup): Partial<Bottleneck> {
    if ((group.summary.utilisation ?? 1) >= SATURATED || !delaysRequests(group)) return {};
    const { levels } = this.timeline(group);
    const spells = group.members.flatMap(({ node, usage: { utilisation, saturated } }, i) =>
      (saturated === undefined ? this.#fullSpans(levels[i] ?? []) : [saturated]).map((during) => ({
        node,
        utilisation,
        during,
      })),
    );
    return spells.toSorted((a, b) => durationOf(b.during) - durationOf(a.during))[0] ?? {};
  }

  #fullSpans(levels: readonly number[]): readonly TimeSpan[] {
    const spans: TimeSpan[] = [];
    for (const window of this.#windows.filter((_, i) => (levels[i] ?? 0) >= SATURATED)) {
      const first = spans.at(-1)?.toUs === window.fromUs ? spans.pop() : undefined;
      spans.push({ fromUs: (first ?? window).fromUs, toUs: window.toUs });
    }
    return spans;
  }
}

/**
 * Returns the component with the most kills among those whose kills explain the clients' errors: most errors are those of an
 * outage, and most came after its first kill. Its resources then look idle, because its instances were down.
 */
export function findFatalKills(
  components: readonly ComponentSummary[],
  clients: readonly ClientSummary[],
  metrics: NodeMetrics,
): Bottleneck | undefined {
  const errors = sum(clients.map(({ requests }) => requests.errors));
  const causes = clients.flatMap(({ requests }) => requests.errorsByCause);
  if (sum(causes.map(({ cause, count }) => (OUTAGE_CODES.has(cause) ? count : 0))) <= errors / 2) return undefined;
  const series = clients
    .flatMap(({ nodes }) => nodes)
    .flatMap((node) => ['fail', 'info'].flatMap((name) => metrics.counter(node, name)?.series ?? []));
  const errorsBefore = (atUs: number): number =>
    sum(series.map(({ bucketUs, values }) => sum(values.slice(0, Math.floor(atUs / bucketUs)))));
  const killCount = ({ kills }: ComponentSummary): number => (kills?.outOfMemory ?? 0) + (kills?.liveness ?? 0);
  const [worst] = components
    .filter(({ kills }) => kills !== undefined && errorsBefore(kills.firstAtUs) < errors / 2)
    .toSorted((a, b) => killCount(b) - killCount(a));
  if (worst?.kills === undefined) return undefined;
  const { name, instances, kills } = worst;
  const resource = kills.outOfMemory >= kills.liveness ? 'memory' : 'liveness probe';
  return { component: name, node: instances[0]?.node ?? name, resource, saturated: true, kills };
}
