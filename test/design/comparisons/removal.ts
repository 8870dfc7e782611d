/** The steps that the properties Remove and Wrap share: choosing a component that an endpoint needs, destroying it, and scanning it. */
import { weakPointsText } from '../../../reports/index.ts';
import { baselineRun, faultImpact, pairFaults, singleFaults, topologyOf } from '../../../sim/index.ts';
import { runDesign, scenarioFrom, statuses } from '../../support/run-design.ts';
import { textOf } from './designs.ts';

/** Returns one of `options` for the design with this number. */
export const nth = (options, number) => options[number % options.length];

/** The runs are short, and only one endpoint keeps its route, because idle logs and replicas cost most of the time. */
const SECONDS = 7;
const SCAN = { seed: '1', at: '1500ms', for: '4500ms' };

/** Returns the design in which only one endpoint makes calls, and the components that this endpoint needs, innermost first. */
export function withOneRoute(design, number) {
  const { name, calls, needs } = nth(design.endpoints, number);
  const api = { ...design.components.api, endpoints: { order: {}, review: {}, [name]: { calls } } };
  const all = { ...design.components, api };
  const references = JSON.stringify(needs.map((one) => all[one]));
  const isUsed = ([key, { type, target }]) =>
    type === 'clients' || needs.includes(target ?? key) || references.includes(`"${key}"`);
  const components = Object.fromEntries(Object.entries(all).filter(isUsed));
  const has = (...types) => Object.values(components).some(({ type }) => types.includes(type));
  const applies = {
    writes: has('kv store', 'sql database', 'quorum store', 'raft store'),
    messages: has('queue', 'partitioned log'),
    effects: has('mailer', 'log processor'),
    'queue delay': has('queue'),
  };
  const checks = Object.fromEntries(Object.entries(design.checks).filter(([check]) => applies[check] ?? true));
  return { ...design, components, checks, needs: needs.toReversed() };
}

/** Returns the machines of a component, with one list for each shard. */
export function shardsOf(design, name) {
  const { nodes } = topologyOf(scenarioFrom(textOf(design)));
  const machines = nodes.filter(({ isHosted }) => !isHosted);
  const ids = machines.flatMap(({ id, component }) => ([name, `${name}.brokers`].includes(component) ? id : []));
  const shardOf = (id) => id.split('.')[0];
  return [...new Set(ids.map(shardOf))].map((shard) => ids.filter((id) => shardOf(id) === shard));
}

/** A managed service is no single point of failure. */
export const isManaged = (design, id) =>
  topologyOf(scenarioFrom(textOf(design))).nodes.some((node) => node.id === id && node.isManaged);

/** A rollout adds instances for a while, so a scan during one says nothing about the design. */
export const withoutReleases = (design) => ({
  ...design,
  components: Object.fromEntries(Object.entries(design.components).filter(([, { type }]) => type !== 'release')),
});

/** Returns the status of each check, including `recovery`, in a run in which these nodes are destroyed. */
export function statusesWithout(design, nodes, seed = '1') {
  const faults = nodes.map((node) => ({ destroy: node, at: '2500ms' }));
  const checks = { ...design.checks, recovery: 'within 2s' };
  return statuses(runDesign(textOf({ ...design, faults, checks }, SECONDS), { seed }));
}

/** Returns a function that says whether `weak-points` reports that the service is down without one node, or without a pair. */
export function scannerOf(design) {
  const scenario = scenarioFrom(textOf({ ...design, checks: {} }, SECONDS));
  const baseline = baselineRun(scenario, SCAN);
  const singles = singleFaults(scenario, baseline).filter(({ shared }) => shared === undefined);
  return (group, kind) => {
    // Two of three nodes are a majority.
    const nodes = group.slice(0, 2);
    const tried = nodes.length === 1 ? singles : pairFaults(singles);
    const fault = tried.find((one) => one.kind === kind && one.nodes.join() === nodes.join());
    if (fault === undefined) return false;
    const impact = faultImpact(scenario, fault, baseline);
    return impact.takesDown && weakPointsText([impact]).split('\n')[0].includes(nodes.join(' + '));
  };
}
