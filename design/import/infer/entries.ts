/** Decides where requests enter the system, and how proxies forward them. */
import { formatList, groupByEach } from '../../../project/base/data.ts';
import { dashed } from '../../../project/base/products.ts';
import { FRONT_NAME } from './evidence.ts';
import { calleesOf, guessCall, isStore, reachable, servesRequests, type Graph, type Service } from './graph.ts';

const MAX_ENTRIES = 10;

const hasFrontName = ({ name }: Service): boolean => FRONT_NAME.test(dashed(name));

/** A published port is an entry point, unless another entry point leads to it: such ports are usually for debugging. */
export function findEntries(graph: Graph, loaded: readonly Service[]): void {
  const callersOf = graph.callers();
  const rank = (one: Service): number =>
    (callersOf(one).length === 0 ? 8 : 0) +
    (one.role === 'proxy' ? 4 : 0) +
    (hasFrontName(one) ? 2 : 0) +
    (one.calls.size > 0 ? 1 : 0);
  const servers = graph.services.filter(servesRequests).toSorted((a, b) => rank(b) - rank(a));
  const published = servers.filter(({ workload }) => workload.published.length > 0);
  let chosen: readonly Service[] = [];
  let covered = new Set<Service>();
  for (const candidate of published.length > 0 ? published : servers.filter((one) => loaded.includes(one))) {
    if (covered.has(candidate)) continue;
    const behind = reachable([candidate]);
    chosen = [...chosen.filter((one) => !behind.has(one)), candidate];
    covered = new Set([...covered, ...behind]);
  }
  for (const entry of chosen) {
    const [port] = entry.workload.published;
    graph.entries.set(entry, port === undefined ? 'guess: the load generator calls it' : `published on port ${port}`);
  }
  const [first] = servers;
  if (chosen.length === 0 && first !== undefined)
    graph.entries.set(first, 'guess: no port is published, and it looks like the front');
}

/** Services often have their addresses in code. A front that calls nothing is taken to call the services that nothing else calls. */
export function connectFront(graph: Graph): void {
  const callersOf = graph.callers();
  const isDeadEnd = (one: Service): boolean =>
    servesRequests(one) &&
    ![...one.calls].some(([callee, { evidence }]) => servesRequests(callee) || evidence === 'route');
  const fronts = [...reachable(graph.entries.keys())].filter(
    (one) => isDeadEnd(one) && (one.role === 'proxy' || hasFrontName(one)),
  );
  const front = fronts.find(({ role }) => role === 'proxy') ?? fronts[0];
  if (front === undefined) return;
  const isGateway = front.role === 'proxy' || /gateway/i.test(front.name);
  const uncalled = graph.withRole('app').filter((one) => {
    const isTwin = one.workload.code === front.workload.code && one.workload.command === front.workload.command;
    return (
      one !== front &&
      callersOf(one).length === 0 &&
      !isTwin &&
      one.isIdle !== true &&
      (isGateway || !graph.entries.has(one)) &&
      !reachable([one]).has(front)
    );
  });
  const named = uncalled.filter((one) => hasFrontName(one) && !graph.entries.has(one));
  const callees = front.role === 'proxy' && named.length > 0 && uncalled.length > 3 ? named : uncalled;
  if (callees.length === 0) return;
  for (const versions of groupByEach(callees, ({ name }) => [name.replace(/-v\d+$/, '')])) {
    const [name, members] = versions;
    guessCall(front, graph.balancerOf(members, name, `the versions of ${name}`), 'nothing else calls it');
    for (const member of members) graph.entries.delete(member);
  }
  graph.warn(
    `The files do not show who calls ${formatList(callees.map(({ name }) => name))}. The design lets ${front.name} call them: check this.`,
  );
  // A proxy can lead to a front end that has the same gap.
  if (front.role === 'proxy') connectFront(graph);
}

/** Returns what interchangeable backends have in common: `app` for `app1`, `app-b` and `app_blue`. */
const stemOf = ({ name }: Service): string =>
  dashed(name).replace(/-(?:[a-z]|v\d+|blue|green|canary|stable|one|two|three)$|-?\d+$/, '');

/** Only a load balancer can keep a backup idle, so the calls to backups are left out. */
function stopBalancing(proxy: Service): void {
  delete proxy.balances;
  for (const [callee, { isBackup }] of proxy.calls) {
    if (isBackup !== true || proxy.calls.size === 1) continue;
    proxy.calls.delete(callee);
    proxy.guesses.push(`it never uses its backup ${callee.name}; see \`fallback\``);
  }
}

/** Decides for each proxy without known routes whether it balances, routes, or only serves files. */
export function interpretProxies(graph: Graph): void {
  for (const proxy of graph.withRole('proxy')) {
    const routed = calleesOf(proxy).filter((one) => servesRequests(one) || proxy.calls.get(one)?.evidence === 'route');
    // Next to routes to applications, a route to a broker or a cache leads to its admin console.
    const backends = routed.some(servesRequests) ? routed.filter((one) => servesRequests(one) || isStore(one)) : routed;
    if (backends.length === 0) {
      proxy.role = 'app';
      delete proxy.balances;
      proxy.guesses.push('it responds by itself, because no backend was found');
      continue;
    }
    for (const callee of calleesOf(proxy)) if (!backends.includes(callee)) proxy.calls.delete(callee);
    // A load balancer cannot find the node that holds a key.
    if (!backends.every(servesRequests)) stopBalancing(proxy);
    if (proxy.balances !== undefined || !backends.every(servesRequests)) continue;
    const isSame = (keyOf: (one: Service) => string): boolean => new Set(backends.map(keyOf)).size === 1;
    const hasRoutes = [...proxy.calls.values()].some(({ evidence }) => evidence === 'route');
    const isOneGroup = isSame(stemOf) || isSame(({ workload }) => `${workload.code} ${workload.command}`);
    if (backends.length === 1 || (!hasRoutes && isOneGroup)) proxy.balances = 'round robin';
    if (backends.length > 1 && proxy.balances !== undefined)
      proxy.guesses.push('its backends are interchangeable, because they have the same code or name');
  }
}

/** A file can publish hundreds of ports. */
export function limitEntries(graph: Graph): void {
  for (const entry of [...graph.entries.keys()].slice(MAX_ENTRIES)) graph.entries.delete(entry);
}
