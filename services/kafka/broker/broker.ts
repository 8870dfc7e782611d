/** One incarnation of a broker: its copy of the metadata, its replicas, and its links to the controller and its peers. */
import { CallError } from '../../../sim/index.ts';
import type { ServerHost } from '../../../programs/hosting/host.ts';
import { NO_METADATA, type Cluster } from '../cluster/cluster.ts';
import { Controller, heartbeatIntervalOf, type ControllerMethods, type Heartbeat } from '../cluster/controller.ts';
import { isAlive, keyOf, NO_LEADER, type Metadata, type TopicState } from '../cluster/metadata.ts';
import type { TopicChange } from '../cluster/topic-changes.ts';
import { recoverLog, type Disk } from '../log/log.ts';
import type { ErrorName, Outcome } from '../protocol/errors.ts';
import { localPeer, longPoll, remotePeer, type Peer } from '../runtime/peers.ts';
import { Scheduler, SECOND } from '../runtime/scheduler.ts';
import { Partition, replicaPollOf, type PartitionOwner } from './partition.ts';
import { follow, positionOf, serveReplica, type ReplicaFetch, type ReplicaUpdate } from './replication.ts';

/** The time that a peer may take beyond the wait that the request allows. */
export const PEER_TIMEOUT = 4 * SECOND;
const CLEAN_SHUTDOWN = 'clean shutdown';

export interface BrokerMachine {
  readonly host: ServerHost;
  readonly disk: Disk;
  /** Blocks the process until the files are durable, and returns false if the fsync fails. */
  sync(files: readonly string[]): boolean;
  /** Called when the broker has stopped because of a disk failure. */
  halted(): void;
}

export interface ReplicationMethods {
  fetch(request: ReplicaFetch): Promise<readonly ReplicaUpdate[]>;
}

interface CleanShutdown {
  readonly incarnation: number;
  /** The number of batches in each log. */
  readonly lengths: Readonly<Record<string, number>>;
}

export class Broker implements PartitionOwner, ReplicationMethods {
  readonly id: number;
  readonly incarnation: number;
  readonly cluster: Cluster;
  readonly scheduler: Scheduler;
  readonly disk: Disk;
  readonly partitions = new Map<string, Partition>();
  readonly sendHeartbeat: () => void;
  metadata = NO_METADATA;
  topics: ReadonlyMap<string, TopicState> = new Map();
  /** Called after each change of the metadata. */
  onMetadata = (): void => {};
  private readonly machine: BrokerMachine;
  private readonly controller: Peer<ControllerMethods>;
  private readonly fetchers: readonly (() => void)[];
  private readonly cleanAfter: number | undefined;
  private isStopping = false;
  private hasProducerIds = false;

  constructor(machine: BrokerMachine, cluster: Cluster, id: number) {
    const { settings } = cluster;
    const scheduler = (this.scheduler = new Scheduler(machine.host));
    this.machine = machine;
    this.cluster = cluster;
    this.id = id;
    this.incarnation = ++cluster.starts;
    this.disk = this.guard(machine.disk);
    const marker = machine.disk.read<CleanShutdown>(CLEAN_SHUTDOWN);
    const isIntact = ([key, length]: [string, number]): boolean => recoverLog(this.disk, key).batches.length === length;
    this.cleanAfter = marker && Object.entries(marker.lengths).every(isIntact) ? marker.incarnation : undefined;
    this.controller =
      settings.controller === undefined
        ? localPeer<ControllerMethods>(new Controller(scheduler, settings, cluster.metadata))
        : remotePeer(scheduler, settings.controller);
    this.fetchers = settings.brokers.flatMap((_, i) => (i + 1 === id ? [] : this.fetcherFrom(i + 1)));
    this.sendHeartbeat = longPoll(
      scheduler,
      () => this.controller.call('heartbeat', this.heartbeat(), 2 * heartbeatIntervalOf(settings)),
      ({ metadata }) => metadata !== undefined && this.apply(metadata),
      // One failed heartbeat must not end a short session.
      Math.min(SECOND, settings.brokerSessionTimeout / 2),
    );
    this.sendHeartbeat();
  }

  get isRegistered(): boolean {
    return this.metadata !== NO_METADATA;
  }

  /** Returns a partition if this broker leads it. `epoch` is the leader epoch that a client expects. */
  leaderOf(name: string, index: number, epoch = -1): Partition | ErrorName {
    const topic = this.topics.get(name);
    if (topic?.partitions[index] === undefined) return 'UNKNOWN_TOPIC_OR_PARTITION';
    const partition = this.partitions.get(keyOf(topic, index));
    if (partition !== undefined && epoch >= 0 && epoch !== partition.state.epoch)
      return epoch < partition.state.epoch ? 'FENCED_LEADER_EPOCH' : 'UNKNOWN_LEADER_EPOCH';
    return partition?.leaderEpoch === undefined ? 'NOT_LEADER_OR_FOLLOWER' : partition;
  }

  peerAt<M extends { readonly [K in keyof M]: (request: never) => Promise<object> }>(id: number): Peer<M> {
    const { host, peerPort } = this.cluster.settings.brokers[id - 1] as { host: string; peerPort: number };
    return remotePeer<M>(this.scheduler, { host, port: peerPort });
  }

  fetch(request: ReplicaFetch): Promise<readonly ReplicaUpdate[]> {
    return serveReplica(this.scheduler, this.partitions, request, replicaPollOf(this.cluster));
  }

  /** Forwards a change to the controller, and waits until this broker knows the result. */
  async change(change: TopicChange, timeout: number): Promise<Outcome> {
    const response = await this.controller.call('change', change, Math.max(timeout, PEER_TIMEOUT));
    if (response === undefined) return { error: 'REQUEST_TIMED_OUT', message: 'The controller did not respond.' };
    const { version, ...outcome } = response;
    await this.scheduler.until(() => this.metadata.version >= version, PEER_TIMEOUT);
    return outcome;
  }

  /** Returns undefined until the broker has a block of ids. The first call requests one from the controller. */
  newProducerId(): number | undefined {
    if (this.hasProducerIds) return this.cluster.nextProducerId++;
    void this.controller
      .call('allocateProducerIds', {}, PEER_TIMEOUT)
      .then((block) => (this.hasProducerIds ||= block !== undefined));
    return undefined;
  }

  sync(files: readonly string[]): void {
    if (!this.scheduler.isStopped && !this.machine.sync(files)) this.halt('an fsync has failed');
  }

  /** A controlled shutdown: the controller moves the leaderships away, and then the logs are flushed. */
  async shutDown(): Promise<void> {
    if (this.scheduler.isStopped) return;
    this.isStopping = true;
    this.sendHeartbeat();
    if (!this.isRegistered) return;
    await this.scheduler.until(() => !isAlive(this.metadata, this.id), Infinity);
    const lengths = Object.fromEntries([...this.partitions].map(([key, { log }]) => [key, log.batches.length]));
    this.disk.write(CLEAN_SHUTDOWN, { incarnation: this.incarnation, lengths } satisfies CleanShutdown);
    this.sync([CLEAN_SHUTDOWN, ...this.partitions.keys()]);
    this.scheduler.stop();
  }

  private heartbeat(): Heartbeat {
    const all = [...this.partitions.values()];
    const leaderless = all.filter(({ state }) => state.leader === NO_LEADER);
    return {
      id: this.id,
      incarnation: this.incarnation,
      cleanAfter: this.cleanAfter,
      isStopping: this.isStopping,
      version: this.metadata.version,
      proposals: Object.fromEntries(all.flatMap(({ key, proposal }) => (proposal ? [[key, proposal]] : []))),
      logs: Object.fromEntries(leaderless.map((partition) => [partition.key, positionOf(partition)])),
    };
  }

  private apply(metadata: Metadata): void {
    this.metadata = metadata;
    this.topics = new Map(metadata.topics.map((topic) => [topic.name, topic]));
    for (const [key, partition] of this.partitions) {
      if (this.topics.get(partition.topic.name)?.id === partition.topic.id) continue;
      partition.delete();
      this.partitions.delete(key);
    }
    for (const topic of metadata.topics)
      topic.partitions.forEach(({ replicas }, index) => {
        if (!replicas.includes(this.id)) return;
        const partition = this.partitions.get(keyOf(topic, index)) ?? new Partition(this, topic, index);
        this.partitions.set(partition.key, partition);
        partition.update(topic);
      });
    // This also discards the responses of former leaders.
    for (const refresh of this.fetchers) refresh();
    this.onMetadata();
    this.scheduler.changed();
  }

  /** Returns a function that restarts the fetching from `leader` if its partitions or their epochs have changed. */
  private fetcherFrom(leader: number): () => void {
    const { id, incarnation, scheduler } = this;
    const peer = this.peerAt<ReplicationMethods>(leader);
    let followed: Partition[] = [];
    let epochs = '';
    const timeout = replicaPollOf(this.cluster) + PEER_TIMEOUT;
    const restart = longPoll(
      scheduler,
      () => followed[0] && peer.call('fetch', { id, incarnation, positions: followed.map(positionOf) }, timeout),
      (updates) => {
        for (const update of updates)
          follow(this.partitions.get(update.key) as Partition, update, (line) => scheduler.host.log(line));
      },
    );
    return () => {
      const before = epochs;
      followed = [...this.partitions.values()].filter(({ state }) => state.leader === leader);
      epochs = followed.map(({ key, state }) => `${key} ${state.epoch}`).join();
      if (epochs !== before) restart();
    };
  }

  /** Returns a disk whose failure stops the broker. The operation in progress continues, but has no further effect. */
  private guard(disk: Disk): Disk {
    const write = (act: () => void): void => {
      try {
        if (!this.scheduler.isStopped) act();
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        this.halt('the disk is full');
      }
    };
    return {
      read: (file) => disk.read(file),
      log: (file) => disk.log(file),
      write: (file, value) => write(() => disk.write(file, value)),
      append: (file, value) => write(() => disk.append(file, value)),
      truncate: (file, length) => write(() => disk.truncate(file, length)),
      remove: (file) => write(() => disk.remove(file)),
    };
  }

  private halt(reason: string): void {
    this.scheduler.host.log(`the broker stops, because ${reason}`);
    this.scheduler.stop();
    this.machine.halted();
  }
}
