/**
 * One replica of a partition. As the leader, it tracks its followers, advances the high watermark and proposes changes
 * of the ISR. A replica that is about to join counts at once, and one that is about to leave counts until the
 * controller has agreed (KIP-497).
 */
import type { Cluster } from '../cluster/cluster.ts';
import type { IsrProposal } from '../cluster/controller.ts';
import {
  keyOf,
  minIsrOf,
  settingOf,
  type Metadata,
  type PartitionState,
  type TopicState,
} from '../cluster/metadata.ts';
import { Log, type Disk } from '../log/log.ts';
import { buildBatch, placeBatch, type Batch } from '../protocol/batch.ts';
import type { ErrorName } from '../protocol/errors.ts';
import { MILLISECOND, SECOND, type Cancel, type Scheduler } from '../runtime/scheduler.ts';

/** What a partition needs of its broker. */
export interface PartitionOwner {
  readonly id: number;
  readonly cluster: Cluster;
  readonly scheduler: Scheduler;
  readonly metadata: Metadata;
  readonly disk: Disk;
  sync(files: readonly string[]): void;
  sendHeartbeat(): void;
}

interface Follower {
  readonly incarnation: number;
  /** Its log end offset, or -1 before its first fetch. */
  end: number;
  /** The last time at which it had the leader's whole log. */
  caughtUpAt: number;
  fetchedAt: number;
  /** The leader's log end offset and the time of the last response. */
  sent: readonly [end: number, at: number];
}

/** An idle follower fetches less often than Kafka's, which saves events. New records still reach it at once. */
export const replicaPollOf = ({ settings }: Cluster): number => Math.min(5 * SECOND, settings.replicaLagTime / 4);

export class Partition {
  readonly key: string;
  readonly index: number;
  readonly log: Log;
  topic: TopicState;
  state: PartitionState;
  /** The leader epoch, while this replica is the leader. */
  leaderEpoch: number | undefined;
  /** The first offset of that epoch. */
  epochStart = 0;
  proposal: IsrProposal | undefined;
  private readonly owner: PartitionOwner;
  private readonly followers = new Map<number, Follower>();
  private lagCheck: Cancel | undefined;
  private flushTimer: Cancel | undefined;
  private unflushed = 0;

  constructor(owner: PartitionOwner, topic: TopicState, index: number) {
    this.owner = owner;
    this.topic = topic;
    this.index = index;
    this.state = topic.partitions[index] as PartitionState;
    this.key = keyOf(topic, index);
    this.log = new Log(owner.disk, this.key);
  }

  get isUnderMinIsr(): boolean {
    return this.state.isr.length < minIsrOf(this.owner.cluster.settings, this.topic, this.state);
  }

  setting(name: string): string {
    return settingOf(this.owner.cluster.settings, this.topic, name);
  }

  update(topic: TopicState): void {
    const state = topic.partitions[this.index] as PartitionState;
    if (state.version !== this.state.version) this.proposal = undefined;
    this.topic = topic;
    this.state = state;
    if (state.leader !== this.owner.id) this.leaderEpoch = undefined;
    else if (this.leaderEpoch !== state.epoch) this.lead();
    this.review();
  }

  delete(): void {
    this.leaderEpoch = undefined;
    this.owner.disk.remove(this.key);
  }

  /** Appends a batch as the leader, and returns it with its offsets. */
  append(batch: Batch): Batch {
    const { log, now } = this;
    const { cluster, scheduler } = this.owner;
    for (const follower of this.followers.values())
      if (follower.end === log.end)
        follower.caughtUpAt = Math.max(follower.caughtUpAt, Math.min(now, follower.fetchedAt + replicaPollOf(cluster)));
    const appendTime = this.setting('message.timestamp.type') === 'LogAppendTime' ? scheduler.wallMs : undefined;
    const placed = placeBatch(batch, log.end, this.state.epoch, appendTime);
    this.store(placed);
    this.review();
    return placed;
  }

  /** Writes a batch to the page cache. Only `flush.messages` and `flush.ms` cause an fsync. */
  store(batch: Batch): void {
    const flush = (): void => {
      this.flushTimer?.();
      this.flushTimer = undefined;
      this.unflushed = 0;
      this.owner.sync([this.key]);
    };
    this.log.append(batch);
    const delay = Number(this.setting('flush.ms')) * MILLISECOND;
    if ((this.unflushed += batch.count) >= Number(this.setting('flush.messages')) || delay <= 0) flush();
    else if (delay <= Number.MAX_SAFE_INTEGER) this.flushTimer ??= this.owner.scheduler.after(delay, flush);
  }

  /** Waits until the ISR has the log up to `end`, as `acks=all` does. The caller has checked that this is the leader. */
  async replicate(end: number, timeout: number): Promise<ErrorName> {
    const { leaderEpoch, log } = this;
    await this.owner.scheduler.until(() => this.leaderEpoch !== leaderEpoch || log.highWatermark >= end, timeout);
    if (leaderEpoch === undefined || this.leaderEpoch !== leaderEpoch) return 'NOT_LEADER_OR_FOLLOWER';
    if (log.highWatermark < end) return 'REQUEST_TIMED_OUT';
    return this.isUnderMinIsr ? 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' : 'NONE';
  }

  /** Records that a follower has the leader's log up to `end`. */
  fetchedBy(id: number, incarnation: number, end: number): void {
    let follower = this.followers.get(id) as Follower;
    if (incarnation < follower.incarnation) return;
    if (incarnation > follower.incarnation) this.followers.set(id, (follower = { ...follower, incarnation, end }));
    follower.end = Math.max(follower.end, end);
    follower.fetchedAt = this.now;
    const [sentEnd, sentAt] = follower.sent;
    if (end >= this.log.end) follower.caughtUpAt = this.now;
    else if (end >= sentEnd) follower.caughtUpAt = Math.max(follower.caughtUpAt, sentAt);
    this.review();
  }

  sentTo(id: number): void {
    (this.followers.get(id) as Follower).sent = [this.log.end, this.now];
  }

  private get now(): number {
    return this.owner.scheduler.host.monotonic();
  }

  private lead(): void {
    const { state, log, now } = this;
    this.leaderEpoch = state.epoch;
    this.epochStart = log.end;
    for (const id of state.replicas) {
      const caughtUpAt = state.isr.includes(id) ? now : -Infinity;
      if (id !== this.owner.id)
        this.followers.set(id, { incarnation: 0, end: -1, caughtUpAt, fetchedAt: now, sent: [Infinity, now] });
    }
    // A crash has lost records that were deleted anyway. An empty batch keeps their offsets from being used again.
    if (log.end < state.start) this.append(buildBatch([], -1, { span: state.start - log.end }));
  }

  private isCaughtUp({ end, caughtUpAt }: Follower): boolean {
    return end === this.log.end || this.now - caughtUpAt <= this.owner.cluster.settings.replicaLagTime;
  }

  /** Advances the high watermark and lets a follower join the ISR, if possible. */
  private review(): void {
    if (this.leaderEpoch === undefined) return;
    const { log, state, owner } = this;
    let replicated = log.end;
    for (const [id, follower] of this.followers) {
      const { incarnation, end } = follower;
      const broker = owner.metadata.brokers[id - 1];
      const isMember = state.isr.includes(id) || this.proposal?.joining?.id === id;
      const mayJoin = !isMember && broker?.isAlive && broker.incarnation === incarnation && this.isCaughtUp(follower);
      if (mayJoin && end >= Math.max(log.highWatermark, this.epochStart))
        this.propose({ version: state.version, isr: [...state.isr, id], joining: { id, incarnation } });
      if (!isMember && !mayJoin) continue;
      replicated = Math.min(replicated, end);
      if (end < log.end)
        this.lagCheck ??= owner.scheduler.after(owner.cluster.settings.replicaLagTime / 2, () => this.checkLag());
    }
    if (replicated > log.highWatermark && !this.isUnderMinIsr) this.commit(replicated);
    owner.scheduler.changed();
  }

  private commit(highWatermark: number): void {
    const { log, key } = this;
    const { committed } = this.owner.cluster;
    const { epoch, end } = log.batches[log.indexOf(highWatermark - 1)] as Batch;
    log.highWatermark = highWatermark;
    const ends = committed.get(key) ?? new Map<number, number>();
    committed.set(key, ends.set(epoch, Math.max(end, ends.get(epoch) ?? 0)));
  }

  private checkLag(): void {
    this.lagCheck = undefined;
    if (this.leaderEpoch === undefined) return;
    const { version, isr: before } = this.state;
    const isr = before.filter((id) => id === this.owner.id || this.isCaughtUp(this.followers.get(id) as Follower));
    if (isr.length < before.length) this.propose({ version, isr });
    this.review();
  }

  private propose(proposal: IsrProposal): void {
    if (this.proposal !== undefined) return;
    this.proposal = proposal;
    this.owner.sendHeartbeat();
  }
}
