/**
 * Decides which of two machines is the primary, as the control plane of a managed service does. It cannot fail itself,
 * and it fences the old primary. Replication is synchronous and takes no time, because both machines use one engine.
 */
import { durationText, type Replicated } from '../../../sim/index.ts';
import type { ServiceHost } from '../../../programs/hosting/host.ts';
import type { ServicePlace } from '../../../programs/hosting/service.ts';

/** Times are in microseconds. */
export interface StandbySettings {
  readonly name?: string;
  /** Set if it is never promoted. */
  readonly isReadReplica?: true;
  readonly downAfter: number;
  readonly dnsTtl: number;
}

export const HEALTH_CHECK_INTERVAL = 100_000;
/** In this time, a primary that shuts down can notify its clients. */
const PROMOTION_TIME = 1_000;

export class Failover implements Replicated {
  readonly members: readonly string[];
  primary: string;
  readonly #place: ServicePlace;
  readonly #settings: StandbySettings;
  /** The machine that the service's name stood for at the last health check, and the changes after it. */
  #named: string;
  #moves: { readonly at: number; readonly to: string }[] = [];
  #startedAt = -Infinity;
  #downSince: number | undefined;

  constructor(place: ServicePlace, settings: StandbySettings) {
    this.#place = place;
    this.#settings = settings;
    this.members = [place.name, settings.name ?? `${place.name}-standby`];
    this.primary = this.#named = place.name;
  }

  get standby(): string {
    return this.members.find((name) => name !== this.primary) as string;
  }

  get hasHappened(): boolean {
    return this.#startedAt >= 0;
  }

  isPromoted(machine: string): boolean {
    return machine === this.primary && this.#place.now() >= this.#startedAt + PROMOTION_TIME;
  }

  /** Returns the machine that DNS gives. This is the worst case: a resolver has fetched the record just before each change. */
  named(): string {
    return this.#moves.findLast(({ at }) => at <= this.#place.now())?.to ?? this.#named;
  }

  /** Returns the time for which that record remains valid. */
  ttl(): number {
    const now = this.#place.now();
    return (this.#moves.find(({ at }) => at > now)?.at ?? now + this.#settings.dnsTtl) - now;
  }

  get takeoverTime(): number {
    return this.#settings.dnsTtl;
  }

  canFailOver(): boolean {
    return this.#settings.isReadReplica !== true && this.#place.isResponsive(this.standby);
  }

  failOver(): void {
    if (!this.canFailOver()) return;
    this.primary = this.standby;
    this.#startedAt = this.#place.now();
    this.#downSince = undefined;
    this.#moves.push({ at: this.#place.now() + this.#settings.dnsTtl, to: this.primary });
  }

  /** Each running server calls this at the health check interval. */
  checkHealth(host: ServiceHost): void {
    const now = this.#place.now();
    const named = this.named();
    if (named !== this.#named) host.log(`failover: the name ${this.#place.name} now resolves to ${named}`);
    this.#named = named;
    this.#moves = this.#moves.filter(({ at }) => at > now);
    if (this.#place.isResponsive(this.primary)) this.#downSince = undefined;
    else if (now - (this.#downSince ??= now) >= this.#settings.downAfter) this.failOver();
  }

  /** Returns the line that a promoted server logs. */
  promotionText(): string {
    const ttl = durationText(this.#settings.dnsTtl);
    return `failover: ${this.primary} is now the primary. The name ${this.#place.name} follows after its DNS TTL of ${ttl}`;
  }
}
