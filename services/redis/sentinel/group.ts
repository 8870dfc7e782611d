/** One Sentinel's view of the primary that it monitors, with its replicas and the other Sentinels. */
import type { RedisServer } from '../core/server.ts';
import { Instance } from './instance.ts';
import type { Address } from '../replication/link.ts';

/** Sentinel's fixed periods, in milliseconds. */
export const PERIOD = { ping: 1000, ask: 1000, hello: 2000, info: 10_000, election: 10_000, tilt: 30_000 } as const;

export interface Peer extends Address {
  readonly runId: string;
}

/** The part of a Sentinel's state that it keeps in its configuration file. */
export interface Stored {
  readonly primary: Address;
  readonly replicas: readonly Address[];
  readonly currentEpoch: number;
  readonly configEpoch: number;
  readonly voteEpoch: number;
  readonly quorum: number;
  /** In milliseconds. */
  readonly downAfter: number;
  readonly failoverTimeout: number;
}

export interface SentinelSetup {
  /** The name under which clients ask for the primary. */
  readonly name: string;
  readonly self: Peer;
  readonly others: readonly Peer[];
  /** The password of the primary and its replicas. */
  readonly password: string;
  readonly stored: Stored;
  store(state: Stored): void;
  /** Called when this Sentinel learns of a new primary, like a `client-reconfig-script`. */
  onPrimary(primary: Address, epoch: number): void;
}

/** A failover that this Sentinel has started. */
export interface Failover {
  readonly epoch: number;
  /** Whether `SENTINEL FAILOVER` has started it, which needs no election. */
  readonly isForced: boolean;
  state: 'wait_start' | 'select_slave' | 'send_slaveof_noone' | 'wait_promotion' | 'reconf_slaves';
  changedAt: number;
  promoted?: Instance;
}

export class Group {
  readonly server: RedisServer;
  readonly setup: SentinelSetup;
  readonly sentinels: readonly Instance[];
  primary: Instance;
  replicas: Instance[];
  quorum: number;
  downAfter: number;
  failoverTimeout: number;
  currentEpoch: number;
  configEpoch: number;
  /** This Sentinel's last vote for the leader of a failover. */
  vote: string | undefined;
  voteEpoch: number;
  /** Whether a quorum considers the primary down (ODOWN). */
  isAgreedDown = false;
  failover: Failover | undefined;
  /** When this Sentinel last started a failover or voted for another's. */
  lastAttempt = 0;
  /** After a pause or a jump of its clock, a Sentinel only observes until this time (TILT). */
  tiltUntil: number | undefined;

  constructor(server: RedisServer, setup: SentinelSetup) {
    const { stored } = setup;
    this.server = server;
    this.setup = setup;
    ({ quorum: this.quorum, downAfter: this.downAfter, failoverTimeout: this.failoverTimeout } = stored);
    ({ currentEpoch: this.currentEpoch, configEpoch: this.configEpoch, voteEpoch: this.voteEpoch } = stored);
    this.primary = new Instance('master', stored.primary, this.now);
    this.replicas = stored.replicas.map((address) => new Instance('slave', address, this.now));
    this.sentinels = setup.others.map((peer) =>
      Object.assign(new Instance('sentinel', peer, this.now), { runId: peer.runId }),
    );
  }

  get now(): number {
    return Math.floor(this.server.host.wall() / 1000);
  }

  /** The primary that clients are given. The leader of a failover switches before it has reconfigured the replicas. */
  get announced(): Instance {
    return (this.failover?.state === 'reconf_slaves' && this.failover.promoted) || this.primary;
  }

  publish(channel: string, message: string): void {
    this.server.host.log(`${channel} ${message}`);
    this.server.pubsub.publish(channel, message);
  }

  /** Publishes an event about an instance. */
  event(channel: string, instance: Instance = this.primary, detail = ''): void {
    const primary = `${this.setup.name} ${this.primary.ip} ${this.primary.port}`;
    const { role, name, ip, port } = instance;
    this.publish(
      channel,
      (role === 'master' ? `master ${primary}` : `${role} ${name} ${ip} ${port} @ ${primary}`) + detail,
    );
  }

  store(): void {
    const { announced, currentEpoch, configEpoch, voteEpoch, quorum, downAfter, failoverTimeout } = this;
    const addressOf = ({ ip, port }: Address): Address => ({ ip, port });
    const primary = addressOf(announced);
    const replicas = this.serversExcept(announced).map(addressOf);
    this.setup.store({ primary, replicas, currentEpoch, configEpoch, voteEpoch, quorum, downAfter, failoverTimeout });
  }

  raiseEpoch(epoch: number): void {
    if (epoch <= this.currentEpoch) return;
    this.currentEpoch = epoch;
    this.store();
    this.publish('+new-epoch', String(epoch));
  }

  /** Votes for `candidate`, unless this Sentinel has already voted in that epoch or knows a later one. */
  voteFor(candidate: string, epoch: number): void {
    this.raiseEpoch(epoch);
    if (this.voteEpoch >= epoch || this.currentEpoch > epoch) return;
    this.vote = candidate;
    this.voteEpoch = epoch;
    this.store();
    this.publish('+vote-for-leader', `${candidate} ${epoch}`);
    if (candidate !== this.setup.self.runId) this.postponeAttempts();
  }

  /** The random part keeps the Sentinels from retrying at the same time. */
  postponeAttempts(): void {
    this.lastAttempt = this.now + Math.floor(1000 * this.server.host.random());
  }

  /** Monitors another primary. The old one is expected to become a replica. */
  switchTo(address: Address): void {
    const { primary: old, now } = this;
    this.publish('+switch-master', `${this.setup.name} ${old.ip} ${old.port} ${address.ip} ${address.port}`);
    const others = this.serversExcept(address);
    for (const instance of [old, ...this.replicas]) instance.disconnect();
    this.primary = new Instance('master', address, now);
    this.replicas = others.map((other) => new Instance('slave', other, now));
    for (const sentinel of this.sentinels) sentinel.seesPrimaryDown = false;
    this.isAgreedDown = false;
    this.failover = this.vote = undefined;
    this.lastAttempt = 0;
    for (const replica of this.replicas) this.event('+slave', replica);
    this.store();
    this.setup.onPrimary(address, this.configEpoch);
  }

  private serversExcept(address: Address): readonly Instance[] {
    return [...this.replicas, this.primary].filter((instance) => !instance.isAt(address));
  }
}
