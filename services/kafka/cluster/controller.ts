/**
 * The controller: it tracks the brokers' sessions, elects leaders and commits changes of the ISR, as KRaft's does
 * (KIP-631) in Kafka 3.9.
 *
 * Guarantee: without unclean elections, a new leader has every committed record, unless it was the last member of the
 * ISR and has lost its page cache. With eligible leader replicas (KIP-966), all of those must have restarted after an
 * unclean shutdown too, and the longest log of a live replica then wins.
 *
 * Simplification: one process stands for the quorum, and its metadata survives every fault.
 */
import type { Outcome } from '../protocol/errors.ts';
import { SECOND, type Cancel, type Scheduler } from '../runtime/scheduler.ts';
import { allowsUncleanElection, isAlive, keyOf, minIsrOf, NO_LEADER } from './metadata.ts';
import type { BrokerState, ClusterSettings, Metadata, PartitionState, TopicState } from './metadata.ts';
import { changeTopic, type TopicChange } from './topic-changes.ts';

/** Kafka's `leader.imbalance.check.interval.seconds`. */
const PREFERRED_LEADER_INTERVAL = 300 * SECOND;
/** How long the response to a change waits for all brokers to know it. */
const PROPAGATION = SECOND / 2;

/** A leader's request to change the ISR. */
export interface IsrProposal {
  /** The version of the partition on which it is based. */
  readonly version: number;
  readonly isr: readonly number[];
  /** The replica that joins, and the incarnation of it that has caught up. */
  readonly joining?: Pick<BrokerState, 'id' | 'incarnation'>;
}

/** The end of a replica's log while its partition has no leader. */
export interface LogReport {
  readonly epoch: number;
  readonly lastEpoch: number;
  readonly end: number;
}

export interface Heartbeat {
  readonly id: number;
  readonly incarnation: number;
  /** The incarnation that shut down cleanly, and whose logs are intact. */
  readonly cleanAfter: number | undefined;
  readonly isStopping: boolean;
  /** The version of the metadata that the broker has. */
  readonly version: number;
  /** Both by the key of the partition. */
  readonly proposals: Readonly<Record<string, IsrProposal>>;
  readonly logs: Readonly<Record<string, LogReport>>;
}

export interface ControllerMethods {
  /** A long poll for newer metadata. */
  heartbeat(request: Heartbeat): Promise<{ readonly metadata?: Metadata }>;
  change(request: TopicChange): Promise<Outcome & { readonly version: number }>;
  /** Grants a block of producer ids. The ids themselves come from the cluster's counter. */
  allocateProducerIds(request: object): Promise<object>;
}

export const heartbeatIntervalOf = ({ controller, brokerSessionTimeout }: ClusterSettings): number =>
  controller === undefined ? Infinity : Math.min(2 * SECOND, brokerSessionTimeout / 4);

type Visit = (partition: PartitionState, topic: TopicState, index: number) => void;

export class Controller implements ControllerMethods {
  private readonly scheduler: Scheduler;
  private readonly settings: ClusterSettings;
  private readonly metadata: Metadata;
  private readonly heartbeats = new Map<number, Heartbeat>();
  private readonly sessions = new Map<number, Cancel>();

  constructor(scheduler: Scheduler, settings: ClusterSettings, metadata: Metadata) {
    this.scheduler = scheduler;
    this.settings = settings;
    this.metadata = metadata;
    // A new controller gives each registered broker a full session, even the broker that has died with it.
    for (const broker of metadata.brokers)
      if (settings.controller !== undefined || this.hasSession(broker)) this.extendSession(broker);
    if (settings.controller !== undefined) this.restorePreferredLeaders();
  }

  async allocateProducerIds(): Promise<object> {
    return {};
  }

  async heartbeat(request: Heartbeat): Promise<{ readonly metadata?: Metadata }> {
    const { metadata } = this;
    const broker = metadata.brokers[request.id - 1] as BrokerState;
    if (request.incarnation < broker.incarnation) return {};
    if (request.incarnation > broker.incarnation && this.hasSession(broker)) {
      this.scheduler.host.log(`broker ${broker.id} cannot register until its previous session expires`);
      await this.scheduler.until(() => !broker.isAlive, heartbeatIntervalOf(this.settings));
      return {};
    }
    if (request.incarnation > broker.incarnation) this.register(broker, request);
    this.heartbeats.set(broker.id, request);
    if (request.isStopping) this.fence(broker, 'it is shutting down');
    else if (!broker.isAlive) {
      broker.isAlive = true;
      this.publish(`broker ${broker.id} is unfenced`);
    }
    if (this.settings.controller !== undefined) this.extendSession(broker);
    if (Object.keys(request.proposals).length > 0) this.alterIsrs(request);
    this.electLeaders();
    this.scheduler.changed();
    const isNewer = (): boolean => metadata.version > request.version;
    return (await this.scheduler.until(isNewer, heartbeatIntervalOf(this.settings))) ? { metadata } : {};
  }

  async change(request: TopicChange): Promise<Outcome & { readonly version: number }> {
    const { metadata } = this;
    const outcome = changeTopic(metadata, this.settings, request);
    if (outcome.error === 'NONE' && !request.validateOnly) {
      // With a lower min.insync.replicas, the high watermark can pass the eligible replicas.
      if (request.kind === 'configure') this.forEach((partition, topic) => this.updateEligible(partition, topic, []));
      this.publish();
      this.electLeaders();
    }
    const { version } = metadata;
    const knows = ({ id }: BrokerState): boolean => (this.heartbeats.get(id)?.version ?? 0) >= version;
    await this.scheduler.until(() => metadata.brokers.every((one) => !one.isAlive || knows(one)), PROPAGATION);
    return { ...outcome, version };
  }

  /** Whether a broker's session blocks the registration of its next incarnation. */
  private hasSession(broker: BrokerState): boolean {
    return broker.incarnation > 0 && broker.isAlive;
  }

  private register(broker: BrokerState, { incarnation, cleanAfter }: Heartbeat): void {
    if (broker.incarnation > 0) {
      this.fence(broker, 'it has restarted');
      if (cleanAfter !== broker.incarnation)
        this.forEach((partition) => (partition.eligible = partition.eligible.filter((id) => id !== broker.id)));
    }
    broker.incarnation = incarnation;
    this.publish();
  }

  private extendSession(broker: BrokerState): void {
    this.sessions.get(broker.id)?.();
    const expire = (): void => this.fence(broker, 'its session has expired');
    this.sessions.set(broker.id, this.scheduler.after(this.settings.brokerSessionTimeout, expire));
  }

  private fence(broker: BrokerState, reason: string): void {
    if (!broker.isAlive) return;
    broker.isAlive = false;
    this.publish(`broker ${broker.id} is fenced, because ${reason}`);
    this.forEach((partition, topic) => {
      if (!partition.isr.includes(broker.id)) return;
      const others = partition.isr.filter((id) => id !== broker.id);
      // The last member stays in the ISR, and so is the only candidate, whatever it has lost.
      this.setIsr(partition, topic, others.length > 0 || this.settings.eligibleLeaderReplicas ? others : partition.isr);
      if (partition.leader !== broker.id) return;
      partition.leader = NO_LEADER;
      partition.epoch++;
    });
    this.electLeaders();
  }

  /** A rejection also changes the version, so that the leader learns of it and a delayed copy has no effect. */
  private alterIsrs({ id, proposals }: Heartbeat): void {
    this.forEach((partition, topic, index) => {
      const proposal = proposals[keyOf(topic, index)];
      if (proposal?.version !== partition.version || partition.leader !== id) return;
      const { joining } = proposal;
      const known = joining && this.metadata.brokers[joining.id - 1];
      const isValid = known === undefined || (known.isAlive && known.incarnation === joining?.incarnation);
      this.setIsr(partition, topic, isValid ? proposal.isr : partition.isr);
      this.publish(`the ISR of ${topic.name}[${index}] is ${partition.isr.join(', ')}`);
    });
  }

  private setIsr(partition: PartitionState, topic: TopicState, isr: readonly number[]): void {
    const before = partition.isr;
    partition.isr = isr;
    partition.version++;
    this.updateEligible(partition, topic, before);
  }

  /** The high watermark stands still while the ISR is below its minimum, so replicas that leave it stay complete. */
  private updateEligible(partition: PartitionState, topic: TopicState, formerIsr: readonly number[]): void {
    if (!this.settings.eligibleLeaderReplicas) return;
    const { isr, eligible } = partition;
    const isEnough = isr.length >= minIsrOf(this.settings, topic, partition);
    partition.eligible = isEnough ? [] : [...eligible, ...formerIsr].filter((id) => !isr.includes(id));
  }

  private electLeaders(): void {
    this.forEach((partition, topic, index) => {
      if (partition.leader !== NO_LEADER) return;
      const live = partition.replicas.filter((id) => isAlive(this.metadata, id));
      const complete = partition.isr.length > 0 ? partition.isr : partition.eligible;
      const clean = live.find((id) => complete.includes(id));
      const mayLose = allowsUncleanElection(this.settings, topic);
      const leader = clean ?? (mayLose ? live[0] : this.longestLog(partition, keyOf(topic, index), live));
      if (leader === undefined) return;
      if (clean === undefined) partition.eligible = [];
      if (!partition.isr.includes(leader)) this.setIsr(partition, topic, [leader]);
      this.setLeader(partition, `${topic.name}[${index}]`, leader, clean === undefined ? ', and may lack records' : '');
    });
  }

  /** Returns undefined while an eligible replica or the last leader can still return, or a report is missing. */
  private longestLog(partition: PartitionState, key: string, live: readonly number[]): number | undefined {
    if (!this.settings.eligibleLeaderReplicas) return undefined;
    if (partition.eligible.length > 0 || !live.includes(partition.lastLeader)) return undefined;
    const reports = live.flatMap((id) => {
      const report = this.heartbeats.get(id)?.logs[key];
      return report?.epoch === partition.epoch ? { id, ...report } : [];
    });
    if (reports.length < live.length) return undefined;
    return reports.sort((a, b) => b.lastEpoch - a.lastEpoch || b.end - a.end)[0]?.id;
  }

  private setLeader(partition: PartitionState, label: string, leader: number, warning = ''): void {
    partition.leader = partition.lastLeader = leader;
    partition.epoch++;
    partition.version++;
    this.publish(`broker ${leader} leads ${label} in epoch ${partition.epoch}${warning}`);
  }

  private restorePreferredLeaders(): void {
    this.forEach((partition, { name }, index) => {
      const preferred = partition.replicas[0] as number;
      if (partition.leader !== preferred && partition.isr.includes(preferred))
        this.setLeader(partition, `${name}[${index}]`, preferred);
    });
    this.scheduler.after(PREFERRED_LEADER_INTERVAL, () => this.restorePreferredLeaders());
  }

  private forEach(visit: Visit): void {
    for (const topic of this.metadata.topics) topic.partitions.forEach((one, index) => visit(one, topic, index));
  }

  private publish(event?: string): void {
    this.metadata.version++;
    this.scheduler.changed();
    if (event !== undefined) this.scheduler.host.log(event);
  }
}
