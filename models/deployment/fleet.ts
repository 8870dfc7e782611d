/** The release controller's view of its servers. Rollout strategies are written against this API. */
import { CallError, ConfigError, ms, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import type { DeployProtocol, VersionReport } from './versioned-server.ts';

export type VersionedRef = NodeRef<DeployProtocol>;

/** The polling interval, which is also the timeout of each poll. */
export const PAUSE = ms(100);

/** A server and its last reported status. A server that does not respond counts as not ready. */
export interface ServerStatus extends VersionReport {
  readonly server: VersionedRef;
}

/** The context operations that a controller needs, independent of its state type. */
export type FleetContext = Pick<Context, 'call' | 'sleep' | 'all' | 'race' | 'clock' | 'note'>;

export class Fleet {
  readonly servers: readonly VersionedRef[];
  readonly ctx: FleetContext;
  private readonly seen: (all: readonly ServerStatus[]) => void;
  private readonly known = new Map<string, VersionReport>();

  /** `seen` is called after every poll, including polls of the fleets derived with `of`. */
  constructor(servers: readonly VersionedRef[], ctx: FleetContext, seen: Fleet['seen'] = () => undefined) {
    this.servers = servers;
    this.ctx = ctx;
    this.seen = seen;
  }

  /** Returns a fleet of other servers for the same controller. */
  of(servers: readonly VersionedRef[]): Fleet {
    return new Fleet(servers, this.ctx, this.seen);
  }

  /** The number of servers that have never responded, so that their version is unknown. */
  get silent(): number {
    return this.servers.length - this.known.size;
  }

  get now(): Micros {
    return this.ctx.clock.monotonic;
  }

  /** Polls all servers concurrently. Servers that have never responded are omitted. */
  *look(): Flow<readonly ServerStatus[]> {
    yield* this.ctx.all(this.servers.map((server) => this.ask(server)));
    const all = this.servers.flatMap((server) => {
      const report = this.known.get(server.id);
      return report === undefined ? [] : [{ ...report, server }];
    });
    this.seen(all);
    return all;
  }

  private *ask(server: VersionedRef): Flow {
    try {
      this.known.set(server.id, yield* this.ctx.call(server, 'report', {}, { timeout: PAUSE }));
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      const last = this.known.get(server.id);
      if (last !== undefined) this.known.set(server.id, { ...last, isReady: false });
    }
  }

  *sleep(span: Micros = PAUSE): Flow {
    yield* this.ctx.sleep(span);
  }

  /**
   * Deploys a version to the servers, or stops them if it is undefined. Unresponsive servers are retried after the next
   * poll.
   */
  *give(servers: readonly VersionedRef[], version: string | undefined): Flow {
    yield* this.ctx.all(servers.map((server) => this.order(server, version)));
  }

  private *order(server: VersionedRef, version: string | undefined): Flow {
    try {
      if (version === undefined) yield* this.ctx.call(server, 'stop', {}, { timeout: PAUSE });
      else yield* this.ctx.call(server, 'deploy', { version }, { timeout: PAUSE });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      checkKnown(error.code, version, server);
    }
  }
}

/**
 * @throws ConfigError if a server rejected the version as unknown, because the deployment would otherwise be retried
 * forever.
 */
export function checkKnown(refusal: string | undefined, version: string | undefined, { id }: VersionedRef): void {
  if (refusal === 'no-such-version') throw new ConfigError('the version released', version, `a version that ${id} has`);
}
