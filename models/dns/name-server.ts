/**
 * An authoritative name server that answers with healthy addresses, selected by a routing policy, as in Route 53.
 *
 * Health comes from checkers in several regions. An address is healthy while more than `healthyShare` of them say so,
 * so a partitioned checker cannot take it out of service. If no address is healthy, all are used (fail open): an answer
 * that may fail is better than none, and checks that fail everywhere are probably wrong.
 *
 * A recovered address returns after `failBack.quiet` and regains its traffic gradually. This protects cold caches and
 * limits the damage of a flapping address. Traffic follows with a delay, because of resolver caches and open
 * connections.
 */
import {
  byName,
  checkOptions,
  ConfigError,
  copyOf,
  defineModel,
  minutes,
  parseDuration,
  parsePeriod,
  reject,
  s,
  checkFraction,
  checkMethods,
  type Actor,
  type Context,
  type Duration,
  type Micros,
  type OptionFields,
  type RandomStream,
} from '../../sim/internal.ts';
import type { HealthReport, NameAnswer, NameQuestion, NameServerProtocol, TrafficOverride } from './dns-protocol.ts';
import { checkRecord, type AddressRecord, type RoutingPolicy } from './routing-policies.ts';
import { applyOverride, isDrained, overriddenRouting, recoveredOverrides, setOf } from './traffic-override.ts';

export interface NamedRecords {
  /** The addresses of the name, at least one. */
  readonly records: readonly AddressRecord[];
  /** The routing policy, such as `weightedRouting()`. */
  readonly routing: RoutingPolicy;
  /**
   * The TTL of answers for this name.
   * @defaultValue 1 minute if any record has health checks, and 5 minutes otherwise.
   */
  readonly ttl?: Duration;
}

export interface FailBackOptions {
  /**
   * How long a recovered address must stay healthy before it is used again.
   * @defaultValue `0`
   */
  readonly quiet?: Duration;
  /**
   * The period over which it then ramps up to its full share of traffic.
   * @defaultValue `0`
   */
  readonly over?: Duration;
}

export interface NameServerOptions {
  /** The records of each name. */
  readonly zone: Readonly<Record<string, NamedRecords>>;
  /**
   * An address is healthy while more than this fraction of the reporting checkers say so, from 0 to 1.
   * @defaultValue `0.18`
   */
  readonly healthyShare?: number;
  /**
   * How a recovered address returns to service.
   * @defaultValue Immediately, with its full share.
   */
  readonly failBack?: FailBackOptions;
  /**
   * The time after which the verdict of a silent checker no longer counts. If it is set, a restarted name server also
   * rejects queries with `not-ready` until it has a report on every checked address, but for no longer than this.
   * @defaultValue Verdicts never expire.
   */
  readonly reportTtl?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'name-server'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<NameServerOptions> = {
  zone: 'an object of records, by name',
  healthyShare: true,
  failBack: true,
  reportTtl: true,
  role: true,
};
const RECORDS: OptionFields<NamedRecords> = {
  records: 'a list of at least one record',
  routing: 'a routing policy, such as weightedRouting()',
  ttl: true,
};
const FAIL_BACK: OptionFields<FailBackOptions> = { quiet: true, over: true };

interface Opinions {
  /** The latest verdict of each checker. */
  readonly opinions: Record<string, boolean>;
  /** The time of each checker's latest verdict, if verdicts expire. */
  heardAt?: Record<string, Micros>;
  isHealthy: boolean;
  /** The time at which the address last recovered. It is undefined if it is unhealthy or has never failed. */
  healthySince: Micros | undefined;
}

export interface NameServerState {
  /** The health of each address that has been reported on. */
  health: Record<string, Opinions>;
  drained: Record<string, boolean>;
  /** The overrides in force, oldest first. */
  overrides?: TrafficOverride[];
  /** After a restart, the time from which it answers even without health reports. */
  readyAt?: Micros;
}

/**
 * Creates an authoritative DNS server with routing policies, a TTL for each name, and failover based on health checks.
 * Counters: `answers`, `open` for answers given with no healthy address, and `changes` of an address's health.
 * @throws ConfigError if an option is invalid.
 */
export function nameServer(options: NameServerOptions): Actor<NameServerState, NameServerProtocol> {
  checkOptions(options, OPTIONS, 'nameServer');
  const behaviour = new NameServerBehaviour(options);
  return defineModel<NameServerState, NameServerProtocol>({
    role: options.role ?? 'name-server',
    vocabulary: { messages: { resolve: 'DNS query[ for {name}]', report: 'health report' } },
    init: () => ({ health: byName(), drained: byName() }),
    recover: (_disk, ctx) => ({
      health: byName(),
      drained: byName(),
      ...recoveredOverrides(ctx),
      ...(behaviour.reportTtl === undefined ? {} : { readyAt: ctx.clock.monotonic + behaviour.reportTtl }),
    }),
    optionalFlows: { override: applyOverride },
    on: {
      resolve: (state, question, ctx) => behaviour.answer(state, question, ctx),
      report: (state, report, ctx) => behaviour.hear(state, report, ctx),
      drain(state, { target, drained }) {
        state.drained[target] = drained;
        return {};
      },
    },
  });
}

interface Name extends NamedRecords {
  readonly lives: Micros;
}

/** Implements the name server's messages. Holds configuration only, no simulation state. */
class NameServerBehaviour {
  readonly reportTtl: Micros | undefined;
  private readonly zone: ReadonlyMap<string, Name>;
  private readonly healthyShare: number;
  private readonly quiet: Micros;
  private readonly over: Micros;

  constructor({ zone, healthyShare = 0.18, failBack = {}, reportTtl }: NameServerOptions) {
    this.reportTtl = reportTtl === undefined ? undefined : parsePeriod(reportTtl, 'nameServer.reportTtl');
    this.healthyShare = checkFraction(healthyShare, 'nameServer.healthyShare');
    checkOptions(failBack, FAIL_BACK, 'nameServer.failBack');
    this.quiet = parseDuration(failBack.quiet ?? 0, 'nameServer.failBack.quiet');
    this.over = parseDuration(failBack.over ?? 0, 'nameServer.failBack.over');
    this.zone = new Map(Object.entries(zone).map(([name, named]) => [name, nameOf(named, `nameServer.zone.${name}`)]));
  }

  answer(state: NameServerState, { name, from }: NameQuestion, ctx: Context<NameServerState>): NameAnswer {
    const known = this.zone.get(name);
    if (known === undefined) throw reject('no-such-name', name);
    const { records, lives } = known;
    const now = ctx.clock.monotonic;
    const isUnknown = ({ target, checked = true }: AddressRecord): boolean => checked && !(target.id in state.health);
    if (now < (state.readyAt ?? 0) && records.some(isUnknown)) throw reject('not-ready', name);
    ctx.count('answers');
    const routing = overriddenRouting(state) ?? known.routing;
    const wanted = records.filter((record) => state.drained[record.target.id] !== true && !isDrained(state, record));
    const healthy = wanted.filter((record) => this.isHealthy(state, record, now));
    // One draw decides for a whole set, which would otherwise return as soon as any of its records is drawn.
    const draws = new Map<string, number>();
    const drawFor = (record: AddressRecord): number => {
      if (record.set === undefined) return ctx.random.next();
      if (!draws.has(record.set)) draws.set(record.set, ctx.random.next());
      return draws.get(record.set) as number;
    };
    const ready = healthy.filter((record) => this.takesPart(state, record, now, drawFor));
    // The policy may find no healthy record for this client's region. It then fails open for that client only.
    for (const candidates of [ready, healthy, wanted, records]) {
      const chosen = candidates.length === 0 ? [] : chooseSets(routing, candidates, from, ctx.random);
      if (chosen.length === 0) continue;
      if (candidates !== ready && candidates !== healthy) ctx.count('open');
      ctx.narrator?.say(
        `resolves ${name} to ${chosen.map(({ target }) => target.id).join(', ')}${ctx.narrator.forSender}`,
      );
      return { addresses: chosen.map(({ target }) => copyOf(target)), ttl: lives };
    }
    return { addresses: [], ttl: lives };
  }

  private isHealthy({ health }: NameServerState, { target, checked = true }: AddressRecord, now: Micros): boolean {
    const known = checked ? health[target.id] : undefined;
    if (known === undefined) return true;
    return known.isHealthy && (known.healthySince === undefined || now >= known.healthySince + this.quiet);
  }

  /**
   * Decides at random whether a recovered address takes part in this answer, with a probability that grows during
   * failback.
   */
  private takesPart(
    { health }: NameServerState,
    record: AddressRecord,
    now: Micros,
    drawFor: (record: AddressRecord) => number,
  ): boolean {
    const since = health[record.target.id]?.healthySince;
    if (since === undefined || now >= since + this.quiet + this.over) return true;
    return drawFor(record) * this.over < now - since - this.quiet;
  }

  hear({ health }: NameServerState, { checker, target, isHealthy }: HealthReport, ctx: Context<NameServerState>): void {
    const known = (health[target] ??= { opinions: byName(), isHealthy: true, healthySince: undefined });
    known.opinions[checker] = isHealthy;
    if (this.reportTtl !== undefined) {
      const heardAt = (known.heardAt ??= byName());
      heardAt[checker] = ctx.clock.monotonic;
      for (const [other, at] of Object.entries(heardAt))
        if (ctx.clock.monotonic - at > this.reportTtl) delete known.opinions[other];
    }
    const opinions = Object.values(known.opinions);
    const isSo = opinions.filter((one) => one).length > this.healthyShare * opinions.length;
    if (isSo === known.isHealthy) return;
    ctx.count('changes');
    ctx.note(`${target} is ${isSo ? 'healthy again' : 'unhealthy'}`);
    known.isHealthy = isSo;
    known.healthySince = isSo ? ctx.clock.monotonic : undefined;
  }
}

function chooseSets(
  routing: RoutingPolicy,
  records: readonly AddressRecord[],
  from: string,
  random: RandomStream,
): readonly AddressRecord[] {
  if (records.every(({ set }) => set === undefined)) return routing.choose(records, from, random);
  const sets = Map.groupBy(records, setOf);
  const firsts = [...sets.values()].map(([first]) => first as AddressRecord);
  return routing.choose(firsts, from, random).flatMap((first) => sets.get(setOf(first)) ?? []);
}

function nameOf(named: NamedRecords, field: string): Name {
  checkOptions(named, RECORDS, field);
  const { records, ttl } = named;
  checkMethods(named.routing, ['choose'], `${field}.routing`, 'a routing policy, such as weightedRouting()');
  if (records.length === 0) throw new ConfigError(`${field}.records`, records, 'at least one record');
  for (const [i, record] of records.entries()) checkRecord(record, `${field}.records[${i}]`);
  const usual = records.some(({ checked = true }) => checked) ? s(60) : minutes(5);
  return { ...named, lives: ttl === undefined ? usual : parsePeriod(ttl, `${field}.ttl`) };
}
