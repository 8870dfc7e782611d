/** Finds resources whose creation was acknowledged, and that are gone although no request can have removed them. */
import type { Micros } from '../../sim/index.ts';
import { routeOf, sessionLogsOf, succeeded, type Exchange, type SessionLog } from '../clients/sessions/exchange.ts';
import { hasSettled, type EndedRun, type Finding, type Problem } from './ended-run.ts';
import { requiredFrom } from './progress.ts';
import { endOf, exchangesOf, hasFaultBetween, isRead, outcomeText, overlap } from './session-requests.ts';
import { tableOf, Writes } from './request-writes.ts';

/** The reads of a resource by the session that created it. */
interface Life {
  readonly creation: Exchange;
  /** The last read that found it, and the later ones that did not. */
  readonly seen: Exchange | undefined;
  readonly misses: readonly Exchange[];
}

const isMiss = ({ status, body }: Exchange): boolean =>
  status === 404 || (status === 200 && /^(null)?$/.test(body.trim()));
const isWithin = (path: string, outer: string): boolean => `${path}/`.startsWith(`${outer.replace(/\/$/, '')}/`);
const pathOf = ({ resource, url }: Exchange): string => resource?.key ?? url.pathname;

/** Returns the interval in which a resource disappeared. */
const gapOf = ({ creation, seen = creation, misses: [miss = seen] }: Life): readonly [Micros, Micros] => [
  seen.start,
  endOf(miss),
];

/** Returns a resource and those from which a deletion can cascade to it. An update can give it a new parent. */
function ancestorsOf(
  { resource }: Exchange,
  byKey: ReadonlyMap<string | undefined, readonly Exchange[]>,
): ReadonlySet<string> {
  const found = new Set(resource && [resource.key]);
  for (const key of found)
    for (const { resource: one } of byKey.get(key) ?? []) for (const parent of one?.parents ?? []) found.add(parent);
  return found;
}

/** A request may take effect although it fails, or late. An update may rename or hide a resource. */
function mayHaveRemoved(one: Exchange, life: Life, ancestors: ReadonlySet<string>): boolean {
  const { creation } = life;
  const [from, to] = gapOf(life);
  if (
    isRead(one) ||
    one.start > to ||
    one.error === 'ECONNREFUSED' ||
    [401, 403, 404, 405, 429].includes(one.status ?? 0)
  )
    return false;
  const isDelete = one.request.method === 'DELETE' || one.resource?.action === 'delete';
  // A cache can still serve a resource after its deletion.
  if (one.status !== undefined && endOf(one) < (isDelete ? creation.start : from)) return false;
  if (routeOf(one) === routeOf(creation)) return false;
  const key = pathOf(creation);
  const path = pathOf(one);
  return (
    isWithin(key, path) ||
    isWithin(one.url.pathname, key) ||
    (isDelete && ancestors.has(path)) ||
    creation.resource?.parents.includes(path) === true ||
    one.resource?.parents.includes(key) === true
  );
}

function livesIn({ exchanges, closed }: SessionLog, all: readonly Exchange[]): readonly Life[] {
  const byKey = Map.groupBy(all, ({ resource }) => resource?.key);
  const byRequest = Map.groupBy(exchanges, ({ session, request }) => `${session} ${request.method} ${request.path}`);
  return exchanges.flatMap((creation) => {
    const { readBack, session, status } = creation;
    // With 202, the service may still reject the request.
    if (readBack === undefined || status === 202 || closed.has(session)) return [];
    const reads = (byRequest.get(`${session} ${readBack.method} ${readBack.path}`) ?? []).filter(
      ({ start }) => start >= endOf(creation),
    );
    const last = reads.findLastIndex((one) => succeeded(one) && !isMiss(one));
    const life = { creation, seen: reads[last], misses: reads.slice(last + 1).filter(isMiss) };
    if (life.misses.length === 0) return life;
    const ancestors = ancestorsOf(creation, byKey);
    const removes = (one: Exchange): boolean => mayHaveRemoved(one, life, ancestors);
    // The requests about the resource and its ancestors explain most misses.
    return [...ancestors].some((key) => byKey.get(key)?.some(removes)) || all.some(removes)
      ? { ...life, misses: [] }
      : life;
  });
}

const livesOf = (world: object): readonly Life[] =>
  sessionLogsOf(world).flatMap((log) => livesIn(log, exchangesOf(world)));

/** Whether the program has stored the resource, and has then hidden or deleted it in a way that the API does not show. */
function isDeliberate(life: Life, peers: readonly Life[], writes: Writes): boolean {
  const { creation, seen } = life;
  const stored = writes.of(creation).filter(({ isCertain }) => isCertain);
  const usual = writes.usual(peers.filter((one) => one.seen !== undefined).map((one) => one.creation));
  if (stored.length === 0 || usual.some((name) => writes.of(creation, name).length === 0)) return false;
  const isAboutPeer = (one: Exchange): boolean =>
    one.resource?.action !== 'create' && peers.some((peer) => pathOf(peer.creation) === pathOf(one));
  const removes = (name: string): boolean =>
    name.startsWith('DELETE') ||
    (name.startsWith('UPDATE') && stored.some((write) => tableOf(write.name) === tableOf(name)));
  return (
    seen === undefined ||
    writes.all.some(
      ({ name, at, owners }) =>
        at > endOf(creation) &&
        at <= gapOf(life)[1] &&
        removes(name) &&
        !(owners.length > 0 && owners.every(isAboutPeer)),
    )
  );
}

/** Resources can expire, be consumed, or never be visible. So a loss counts only if a fault or a race makes the difference. */
function causeOf(run: EndedRun, life: Life, peers: readonly Life[]): 'fault' | 'race' | undefined {
  const isFaulted = (one: Life): boolean => hasFaultBetween(run, ...gapOf(one));
  const isRaced = ({ creation, seen }: Life): boolean =>
    seen === undefined && [life, ...peers].some((one) => overlap(one.creation, creation));
  if (peers.some((one) => one.misses.length > 0 && !isFaulted(one) && !isRaced(one))) return undefined;
  if (isRaced(life) && !isFaulted(life))
    return peers.filter(({ seen }) => seen?.phase === 'audit').length >= 2 ? 'race' : undefined;
  const world = isFaulted(life) ? run.faultless()?.world : undefined;
  const usual =
    world === undefined ? [] : livesOf(world).filter(({ creation }) => routeOf(creation) === routeOf(life.creation));
  return usual.some(({ seen }) => seen?.phase === 'audit') && usual.every(({ misses }) => misses.length === 0)
    ? 'fault'
    : undefined;
}

/** If the database still has the row, a lost login or a clock fault may hide it. */
function mayBeHidden(run: EndedRun, { creation, seen }: Life, writes: Writes): boolean {
  if (seen === undefined || !writes.of(creation).some(({ isCertain }) => isCertain)) return false;
  const restarted = [...run.cluster.running.values()].filter(({ startedAt }) => startedAt > creation.start);
  return restarted.length === 0 || restarted.some(({ name }) => run.world.named(name).role !== 'postgres');
}

function problemOf(run: EndedRun, life: Life, cause: 'fault' | 'race', isInDatabase: boolean): Problem {
  const { creation } = life;
  const miss = life.misses.at(-1) as Exchange;
  const cache = [...run.cluster.running.values()].find(
    ({ name, startedAt }) => !isInDatabase && run.world.named(name).role === 'redis' && startedAt > creation.start,
  );
  const when = cause === 'race' ? ' during another such request' : cache ? ` before ${cache.name} restarted` : '';
  return {
    sentence: `${creation.request.route} acknowledged a resource${when}, and no request deleted it, but ${miss.request.route} responds with ${miss.status === 200 ? 'an empty body' : outcomeText(miss)}`,
    kind: 'lost resource',
    subject: creation.request.route,
    at: endOf(miss),
    nodes: [],
    operations: [creation.operation, miss.operation],
    source: { operations: [creation.operation] },
  };
}

export function findLostResources(run: EndedRun): Finding {
  const { healedAt, firstFaultAt } = run.view;
  if (healedAt === undefined || !hasSettled(run)) return undefined;
  const lives = livesOf(run.world);
  const gone = lives.filter(({ misses }) => misses.length > 0);
  const writes = gone.length === 0 ? undefined : new Writes(run);
  const due = firstFaultAt === undefined || gone.length === 0 ? 0 : requiredFrom(run, healedAt);
  let isUnclear = false;
  const problems = gone.flatMap((life) => {
    const peers = lives.filter((one) => one !== life && routeOf(one.creation) === routeOf(life.creation));
    if (writes === undefined || isDeliberate(life, peers, writes)) return [];
    const isFinal = life.misses.some(
      ({ phase, start }) => phase === 'audit' && start >= Math.max(due, life.creation.start) + run.within,
    );
    const cause = isFinal ? causeOf(run, life, peers) : undefined;
    if (cause === undefined || (cause === 'fault' && mayBeHidden(run, life, writes))) {
      isUnclear = true;
      return [];
    }
    const isInDatabase = writes.usual(peers.filter(({ seen }) => seen).map(({ creation }) => creation)).length > 0;
    return problemOf(run, life, cause, isInDatabase);
  });
  if (problems.length > 0) return problems;
  const read = lives.filter(({ seen }) => seen?.phase === 'audit').length;
  return read === 0 || isUnclear
    ? undefined
    : `read back ${read} of ${lives.length} created resources; the others were changed, deleted or not accessible`;
}
