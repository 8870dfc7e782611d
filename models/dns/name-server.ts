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
  defineActor,
  minutes,
  parseDuration,
  parsePeriod,
  reject,
  s,
  checkFraction,
  checkMethods,
} from '../../sim/index.ts';
import type { Actor, Context, Duration, Micros, OptionFields } from '../../sim/index.ts';
import type { HealthReport, NameAnswer, NameQuestion, NameServerProtocol } from './dns-protocol.ts';
import { checkRecord, type AddressRecord, type RoutingPolicy } from './routing-policies.ts';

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
   * The role of the node.
   * @defaultValue `'name-server'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<NameServerOptions> = {
  zone: 'an object of records, by name',
  healthyShare: true,
  failBack: true,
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
  isHealthy: boolean;
  /** The time at which the address last recovered. It is undefined if it is unhealthy or has never failed. */
  healthySince: Micros | undefined;
}

export interface NameServerState {
  /** The health of each address that has been reported on. */
  health: Record<string, Opinions>;
  drained: Record<string, boolean>;
}

/**
 * Creates an authoritative DNS server with routing policies, a TTL for each name, and failover based on health checks.
 * Counters: `answers`, `open` for answers given with no healthy address, and `changes` of an address's health.
 * @throws ConfigError if an option is invalid.
 */
export function nameServer(options: NameServerOptions): Actor<NameServerState, NameServerProtocol> {
  checkOptions(options, OPTIONS, 'nameServer');
  const desk = new NameDesk(options);
  return defineActor<NameServerState, NameServerProtocol>({
    role: options.role ?? 'name-server',
    init: () => ({ health: byName(), drained: byName() }),
    on: {
      resolve: (state, question, ctx) => desk.answer(state, question, ctx),
      report: (state, report, ctx) => desk.hear(state, report, ctx),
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
class NameDesk {
  private readonly zone: ReadonlyMap<string, Name>;
  private readonly healthyShare: number;
  private readonly quiet: Micros;
  private readonly over: Micros;

  constructor({ zone, healthyShare = 0.18, failBack = {} }: NameServerOptions) {
    this.healthyShare = checkFraction(healthyShare, 'nameServer.healthyShare');
    checkOptions(failBack, FAIL_BACK, 'nameServer.failBack');
    this.quiet = parseDuration(failBack.quiet ?? 0, 'nameServer.failBack.quiet');
    this.over = parseDuration(failBack.over ?? 0, 'nameServer.failBack.over');
    this.zone = new Map(Object.entries(zone).map(([name, named]) => [name, nameOf(named, `nameServer.zone.${name}`)]));
  }

  answer(state: NameServerState, { name, from }: NameQuestion, ctx: Context<NameServerState>): NameAnswer {
    const known = this.zone.get(name);
    if (known === undefined) throw reject('no-such-name', name);
    ctx.count('answers');
    const { records, routing, lives } = known;
    const now = ctx.clock.monotonic;
    const wanted = records.filter(({ target }) => state.drained[target.id] !== true);
    const healthy = wanted.filter((record) => this.isHealthy(state, record, now));
    const ready = healthy.filter((record) => this.takesPart(state, record, now, ctx));
    // The policy may find no healthy record for this client's region. It then fails open for that client only.
    for (const candidates of [ready, healthy, wanted, records]) {
      const chosen = candidates.length === 0 ? [] : routing.choose(candidates, from, ctx.random);
      if (chosen.length === 0) continue;
      if (candidates !== ready && candidates !== healthy) ctx.count('open');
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
    { target }: AddressRecord,
    now: Micros,
    ctx: Context<NameServerState>,
  ): boolean {
    const since = health[target.id]?.healthySince;
    if (since === undefined || now >= since + this.quiet + this.over) return true;
    return ctx.random.next() * this.over < now - since - this.quiet;
  }

  hear({ health }: NameServerState, { checker, target, isHealthy }: HealthReport, ctx: Context<NameServerState>): void {
    const known = (health[target] ??= { opinions: byName(), isHealthy: true, healthySince: undefined });
    known.opinions[checker] = isHealthy;
    const opinions = Object.values(known.opinions);
    const isSo = opinions.filter((one) => one).length > this.healthyShare * opinions.length;
    if (isSo === known.isHealthy) return;
    ctx.count('changes');
    ctx.note(`${target} is ${isSo ? 'healthy again' : 'unhealthy'}`);
    known.isHealthy = isSo;
    known.healthySince = isSo ? ctx.clock.monotonic : undefined;
  }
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
