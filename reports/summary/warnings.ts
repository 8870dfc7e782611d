/** Warns about parts of a scenario that a run did not test: faults without an effect, and components without traffic. */
import { memoize } from '../../explain/base/memoize.ts';
import { isRecord } from '../../sim/base/objects.ts';
import { OLD_REPRO } from '../../sim/base/diagnostics/warning.ts';
import { diagnosticsOf } from '../../sim/migration/results.ts';
import type { RunComponent } from '../../sim/run/components.ts';
import type { FaultOutcome, RunResult } from '../../sim/run/result.ts';
import type { Traffic } from '../../sim/world/metrics/traffic.ts';
import { idleOptionalNodes } from '../../explain/facts/maelstrom-run.ts';
import { componentsWith, controlNodes, isController, isControlRole, splitInferred } from '../base/components.ts';
import { MAX_COMPONENTS } from './components.ts';
import { operatingNodes } from './tallies.ts';
import type { RouteWarning } from '../../sim/check/core/default-checks.ts';
import type { ActorWarning } from '../../sim/world/guards/actor-warning.ts';

export interface RunWarning {
  /** `run` marks an entry of `RunResult.diagnostics`. */
  readonly code: 'run' | 'fault-without-effect' | 'no-traffic' | RouteWarning['code'] | ActorWarning['code'];
  /** For `run`, the code that the entry has in `RunResult.diagnostics`. */
  readonly rule?: string;
  /** The id of the fault, the name of the component, or the route. */
  readonly subject?: string;
  /** Distinguishes the warnings that have one code and subject. */
  readonly cause?: string;
  readonly message: string;
}

/** Nodes with such a name or role are meant to be idle until another node fails. */
const STANDBY = /standby|spare|backup|secondary|fallback|passive/i;

/** Returns the warnings of a run, including `result.diagnostics`. Idle components are found only in a run with `traffic: true`. */
export const runWarnings = (result: RunResult): readonly RunWarning[] => [
  // An experiment sends only a few requests, so most of the system is idle by design.
  ...(result.experiment === undefined
    ? [...loadWarnings(result), ...unusedServices(result)]
    : ownWarnings(result).filter(({ rule }) => rule === OLD_REPRO)),
  ...(result.routeWarnings ?? []).map(({ code, subject, message }) => ({ code, subject, message })),
];

const ownWarnings = (result: RunResult): readonly RunWarning[] =>
  diagnosticsOf(result).map(({ code, subject, cause, message }) => ({
    code: 'run',
    rule: code,
    subject,
    ...(cause !== undefined && { cause }),
    message,
  }));

function loadWarnings(result: RunResult): readonly RunWarning[] {
  const idle = idleNodes(result);
  const components = splitInferred(
    componentsWith(result, ({ service }) => service === undefined).filter((one) => !isController(one)),
    MAX_COMPONENTS,
  );
  const serving = components.filter(({ role }) => !isControlRole(role));
  // A component is used if any of its parts is, such as `orders.brokers` of `orders`.
  const names = new Set(
    serving.filter(({ name, role }) => !STANDBY.test(`${name} ${role}`)).map(({ name, owner = name }) => owner),
  );
  // A design marks the nodes that only dead letters reach.
  const standbys = new Set(result.metrics.gauges.flatMap(({ scope, name }) => (name === 'standby' ? scope : [])));
  for (const { name, owner = name, instances } of serving)
    if (instances.some((id) => !idle.has(id) || standbys.has(id))) names.delete(owner);
  for (const name of idleOptionalNodes(result)) names.delete(name);
  // The first load that explores sends the requests of the others.
  for (const { load } of result.sessions ?? []) names.delete(load);
  // Shrinking has removed operations, so the rest need not reach every component.
  if (result.limited !== undefined) names.clear();
  return [
    ...(result.actorWarnings ?? []),
    ...ownWarnings(result),
    ...faultGroups(result, components).flatMap((faults) => {
      const warnings = faults.flatMap((fault) => faultWarning(fault, result, idle, components));
      return warnings.length === faults.length ? warnings : [];
    }),
    ...[...names].map((name): RunWarning => ({
      code: 'no-traffic',
      subject: name,
      message: `component ${name} got no traffic`,
    })),
  ];
}

/** A service is used if any of its machines got a request. This needs neither clients nor counted traffic. */
function unusedServices({ nodes, metrics: { counters } }: RunResult): readonly RunWarning[] {
  const unused = new Set(nodes.flatMap(({ service }) => service ?? []));
  for (const { scope, name } of counters)
    if (name === 'service.requests') unused.delete(nodes.find(({ id }) => id === scope)?.service ?? '');
  return [...unused].map((name) => ({ code: 'no-traffic', subject: name, message: `service ${name} got no requests` }));
}

const faultsById = memoize(
  ({ schedule }: RunResult) => new Map(schedule.filter(isRecord).map((fault) => [fault['id'], fault])),
);

/** A fault on a component is one fault per instance. It has had an effect if any of them has, even if a standby was idle. */
function faultGroups(result: RunResult, components: readonly RunComponent[]): readonly (readonly FaultOutcome[])[] {
  const componentOf = new Map(
    components.flatMap(({ name, instances }) => instances.map((node) => [node, name] as const)),
  );
  const byComponent = (field: string, value: unknown): unknown =>
    field === 'id' ? undefined : (componentOf.get(value as string) ?? value);
  const keyOf = ({ id }: FaultOutcome): string => JSON.stringify(faultsById(result).get(id) ?? id, byComponent);
  return [...Map.groupBy(result.faults, keyOf).values()];
}

const WALL_CLOCK_UNUSED =
  ': the node did not read its wall clock. Timers and timeouts use the monotonic clock, which only drift changes. ' +
  "For TTLs, rate limits, visibility timeouts and leases on the wall clock, set `clock: 'wall'` on the cache, limiter, queue or lease";

function clockAdvice({ nodes }: FaultOutcome, components: readonly RunComponent[]): string {
  const target = components.find(({ instances }) => nodes.some((node) => instances.includes(node)));
  const store = target && components.find(({ owner, role }) => owner === target.name && role === 'limit-store');
  return store === undefined
    ? WALL_CLOCK_UNUSED
    : `: shared counters use only the clock of their store. Inject the fault into ${store.name}`;
}

function faultWarning(
  fault: FaultOutcome,
  result: RunResult,
  idle: ReadonlySet<string>,
  components: readonly RunComponent[],
): readonly RunWarning[] {
  const { id, text, at, nodes, effects } = fault;
  if (fault.mayMiss || result.verdicts.some(({ type, scope }) => type === 'fault-missed' && scope === id)) return [];
  const warn = (reason: string): readonly RunWarning[] => [
    { code: 'fault-without-effect', subject: id, message: `fault ${id} (${text}) had no effect${reason}` },
  ];
  if (at >= result.engine.reached) return warn(': it begins after the end of the run');
  if (effects === 0) {
    const kind = faultsById(result).get(id)?.['kind'];
    return warn(kind === 'clock-offset' || kind === 'clock-step' ? clockAdvice(fault, components) : '');
  }
  // A crash or a pause always counts as an effect. It can violate a check on stored state without affecting any request.
  const { traffic, status } = result;
  if (traffic === undefined || status === 'violated' || nodes.length === 0) return [];
  const isUnused = (node: string): boolean =>
    idle.has(node) || (isSilentAfter(traffic, node, at) && !operatingNodes(result).has(node));
  // A warning about the target, such as that a cache hides its outage, already says what the fault has done.
  const subjects = new Set(diagnosticsOf(result).flatMap(({ subject, related = [] }) => [subject, ...related]));
  const isReported = (node: string): boolean => subjects.has(node) || subjects.has(node.replace(/\.\d+$/, ''));
  return nodes.every(isUnused) && !nodes.some(isReported)
    ? warn(' on any request: its target got no traffic from then on')
    : [];
}

/** Whether a node only ever responds, and nothing was sent to it from `at` on. Requests of the last second may still be in progress. */
function isSilentAfter({ links, every }: Traffic, node: string, at: number): boolean {
  const first = Math.max(0, Math.floor((at - 1_000_000) / every));
  const incoming = links.filter(({ to }) => to === node);
  return (
    incoming.length > 0 &&
    !links.some(({ from }) => from === node) &&
    incoming.every(({ calls = [], messages = [], answered = [], timedOut = [] }) =>
      [calls, messages, answered, timedOut].every((series) => series.length <= first),
    )
  );
}

/**
 * Returns the nodes that no chain of messages connects with a client or a running job. Replication and health checks inside an unused
 * subsystem therefore do not count as traffic, and neither do the probes of a monitor.
 */
function idleNodes(result: RunResult): ReadonlySet<string> {
  const { traffic, nodes, metrics, output } = result;
  const control = controlNodes(result);
  const sources = new Set([
    ...operatingNodes(result),
    ...metrics.counters.filter(({ name, value }) => name === 'offered' && value > 0).map(({ scope }) => scope),
  ]);
  if (traffic === undefined || sources.size === 0) return new Set();
  const peers = new Map(nodes.map(({ id }): [string, string[]] => [id, []]));
  for (const { from, to } of traffic.links) {
    if (control.has(from) && !sources.has(from)) continue;
    peers.get(from)?.push(to);
    peers.get(to)?.push(from);
  }
  // A program that prints is doing its work, even without a network.
  const reached = new Set([...sources, ...(output?.lines ?? []).map(({ node }) => node)]);
  for (const node of reached) for (const peer of peers.get(node) ?? []) reached.add(peer);
  return new Set(nodes.map(({ id }) => id).filter((id) => !reached.has(id) && !control.has(id)));
}
