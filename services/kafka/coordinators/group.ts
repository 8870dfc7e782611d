/**
 * A consumer group with Kafka's classic protocol: members join, the leader among them computes the assignment, and all
 * of them sync. It includes static members (KIP-345) and the initial rebalance delay (KIP-134).
 */
import type { Request, Response } from '../protocol/apis.ts';
import type { ErrorName } from '../protocol/errors.ts';
import { MILLISECOND, SECOND, type Cancel } from '../runtime/scheduler.ts';
import type { GroupEntry, GroupRecord, MemberRecord } from './group-store.ts';
import type { Journal } from './journal.ts';

type Joined = Response<'JoinGroup'>;
type Synced = Response<'SyncGroup'>;

export interface Client {
  readonly clientId: string;
  readonly clientHost: string;
  /** The version of the request. */
  readonly version: number;
}

interface MemberIdentity {
  readonly memberId: string;
  readonly instanceId: string | null;
}

interface Member extends MemberRecord {
  /** Present while a request of the member waits. Its session cannot expire in that time. */
  onJoin?: ((response: Joined) => void) | undefined;
  onSync?: ((response: Synced) => void) | undefined;
  session?: Cancel;
}

export class Group {
  readonly id: string;
  state: 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' = 'Empty';
  generation = 0;
  protocolType = '';
  protocol = '';
  readonly members = new Map<string, Member>();
  private leader = '';
  private readonly journal: Journal<GroupEntry>;
  private readonly initialDelay: number;
  /** The ids that new members have been given, and with which they have yet to join. */
  private readonly promised = new Set<string>();
  private readonly unsynced = new Set<Member>();
  /** The timeout of the join phase or of the sync phase. */
  private deadline: Cancel | undefined;
  /** During the initial delay, whether another member has joined. */
  private initial: { hasGrown: boolean } | undefined;

  constructor(id: string, journal: Journal<GroupEntry>, initialDelay: number, record?: GroupRecord) {
    this.id = id;
    this.journal = journal;
    this.initialDelay = initialDelay;
    if (record === undefined) return;
    const { generation, protocolType, protocol, leader } = record;
    Object.assign(this, { generation, protocolType, protocol, leader });
    for (const member of record.members) this.members.set(member.memberId, { ...member });
    for (const member of this.members.values()) this.extendSession(member);
    if (this.members.size > 0) this.state = 'Stable';
  }

  /** `newId` returns an unused member id. */
  join(request: Request<'JoinGroup'>, client: Client, newId: () => string): Joined | Promise<Joined> {
    const { memberId, instanceId } = request;
    if (!this.supports(request)) return { error: 'INCONSISTENT_GROUP_PROTOCOL', memberId };
    if (this.promised.delete(memberId)) return this.add(memberId, request, client);
    if (memberId !== '') {
      const member = this.find(request);
      if (typeof member === 'string') return { error: member, memberId };
      const isSame = this.update(member, request);
      const isSettled = this.state === 'CompletingRebalance' || (this.state === 'Stable' && memberId !== this.leader);
      return isSame && isSettled ? this.joined(member) : this.awaitJoin(member, `${memberId} has joined again`);
    }
    const id = newId();
    const former = this.staticMember(instanceId);
    if (former !== undefined) return this.replace(former, id, request, client);
    if (instanceId !== null || client.version < 4) return this.add(id, request, client);
    this.promised.add(id);
    this.journal.after(
      request.sessionTimeoutMs * MILLISECOND,
      () => this.promised.delete(id) && this.tryCompleteJoin(),
    );
    return { error: 'MEMBER_ID_REQUIRED', memberId: id };
  }

  sync(request: Request<'SyncGroup'>): Synced | Promise<Synced> {
    const member = this.current(request);
    if (typeof member === 'string') return { error: member };
    const { protocolType, protocol } = this;
    if ((request.protocolType ?? protocolType) !== protocolType || (request.protocol ?? protocol) !== protocol)
      return { error: 'INCONSISTENT_GROUP_PROTOCOL' };
    if (this.state === 'PreparingRebalance') return { error: 'REBALANCE_IN_PROGRESS' };
    if (this.unsynced.delete(member) && this.unsynced.size === 0) this.deadline?.();
    if (this.state === 'Stable') return this.synced(member);
    member.onSync?.({ error: 'REBALANCE_IN_PROGRESS' });
    const response = new Promise<Synced>((resolve) => (member.onSync = resolve));
    if (member.memberId === this.leader) void this.assign(request.assignments);
    return response;
  }

  heartbeat(request: Request<'Heartbeat'>): ErrorName {
    const member = this.current(request);
    if (typeof member === 'string') return member;
    return this.state === 'PreparingRebalance' ? 'REBALANCE_IN_PROGRESS' : 'NONE';
  }

  leave({ memberId, instanceId }: MemberIdentity): ErrorName {
    if (this.promised.delete(memberId)) {
      this.tryCompleteJoin();
      return 'NONE';
    }
    const member = this.find({ memberId: memberId || (this.staticMember(instanceId)?.memberId ?? ''), instanceId });
    if (typeof member === 'string') return member;
    this.evict([member], 'has left');
    return 'NONE';
  }

  /** Returns whether a client may commit offsets. Without a generation it is not a member, such as an admin client. */
  checkCommit(request: MemberIdentity & { readonly generation: number }, isTransactional: boolean): ErrorName {
    const isAnonymous = request.generation < 0 && request.memberId === '' && request.instanceId === null;
    if ((request.generation < 0 && this.state === 'Empty') || (isAnonymous && isTransactional)) return 'NONE';
    const member = this.current(request);
    if (typeof member === 'string') return member;
    return this.state === 'CompletingRebalance' && !isTransactional ? 'REBALANCE_IN_PROGRESS' : 'NONE';
  }

  /** Called when the broker is no longer the coordinator. */
  unload(): void {
    for (const member of this.members.values()) this.reject(member, 'NOT_COORDINATOR');
  }

  metadataOf({ protocols }: MemberRecord): Buffer {
    return Buffer.from(protocols.find(({ name }) => name === this.protocol)?.metadata ?? '', 'base64');
  }

  // Members.

  private staticMember(instanceId: string | null): Member | undefined {
    return instanceId === null ? undefined : [...this.members.values()].find((one) => one.instanceId === instanceId);
  }

  private find({ memberId, instanceId }: MemberIdentity): Member | ErrorName {
    const member = instanceId === null ? this.members.get(memberId) : this.staticMember(instanceId);
    if (member === undefined) return 'UNKNOWN_MEMBER_ID';
    return member.memberId === memberId ? member : 'FENCED_INSTANCE_ID';
  }

  /** Returns a member of the current generation, and extends its session. */
  private current(request: MemberIdentity & { readonly generation: number }): Member | ErrorName {
    const member = this.find(request);
    if (typeof member === 'string') return member;
    if (request.generation !== this.generation) return 'ILLEGAL_GENERATION';
    this.extendSession(member);
    return member;
  }

  private isCommon(protocol: string): boolean {
    return [...this.members.values()].every(({ protocols }) => protocols.some(({ name }) => name === protocol));
  }

  private supports({ protocolType, protocols }: Request<'JoinGroup'>): boolean {
    const fitsType = this.members.size === 0 ? protocolType !== '' : protocolType === this.protocolType;
    return fitsType && protocols.some(({ name }) => this.isCommon(name));
  }

  /** Returns whether the member's protocols and subscriptions are unchanged. */
  private update(member: Member, request: Request<'JoinGroup'>): boolean {
    const before = JSON.stringify(member.protocols);
    member.protocols = request.protocols.map(({ name, metadata }) => ({ name, metadata: metadata.toString('base64') }));
    member.sessionTimeoutMs = request.sessionTimeoutMs;
    member.rebalanceTimeoutMs = request.rebalanceTimeoutMs < 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs;
    return JSON.stringify(member.protocols) === before;
  }

  private add(memberId: string, request: Request<'JoinGroup'>, { clientId, clientHost }: Client): Promise<Joined> {
    const member: Member = {
      memberId,
      instanceId: request.instanceId,
      clientId,
      clientHost,
      sessionTimeoutMs: 0,
      rebalanceTimeoutMs: 0,
      protocols: [],
      assignment: '',
    };
    this.update(member, request);
    this.protocolType = request.protocolType;
    this.members.set(memberId, member);
    if (this.initial !== undefined) this.initial.hasGrown = true;
    return this.awaitJoin(member, `${memberId} has joined`);
  }

  /** A static member that returns keeps its assignment, and its previous process is fenced. */
  private async replace(
    member: Member,
    memberId: string,
    request: Request<'JoinGroup'>,
    client: Client,
  ): Promise<Joined> {
    const { leader } = this;
    this.reject(member, 'FENCED_INSTANCE_ID');
    this.members.delete(member.memberId);
    if (leader === member.memberId) this.leader = memberId;
    this.members.set((member.memberId = memberId), member);
    this.update(member, request);
    if (this.state !== 'Stable' || this.selectProtocol() !== this.protocol)
      return this.awaitJoin(member, `${memberId} has returned`);
    this.extendSession(member);
    const response = this.joined(member);
    const error = await this.store();
    if (error !== 'NONE') return { error };
    // Before version 9, a leader is kept from assigning by not being named.
    return client.version < 9
      ? { ...response, leader, members: [] }
      : { ...response, skipAssignment: this.leader === memberId };
  }

  private extendSession(member: Member): void {
    member.session?.();
    member.session = this.journal.after(member.sessionTimeoutMs * MILLISECOND, () => {
      if (member.onJoin === undefined && member.onSync === undefined) this.evict([member], 'has missed its heartbeats');
    });
  }

  private reject(member: Member, error: ErrorName): void {
    member.onJoin?.({ error, memberId: member.memberId });
    member.onSync?.({ error });
    member.onJoin = member.onSync = undefined;
  }

  private remove(member: Member, reason: string): void {
    this.report(`${member.memberId} ${reason}`);
    this.reject(member, 'UNKNOWN_MEMBER_ID');
    member.session?.();
    this.members.delete(member.memberId);
  }

  private evict(members: readonly Member[], reason: string): void {
    for (const member of members) this.remove(member, reason);
    this.rebalance();
  }

  // The join phase.

  private get rebalanceTimeout(): number {
    return Math.max(0, ...[...this.members.values()].map((one) => one.rebalanceTimeoutMs)) * MILLISECOND;
  }

  private setDeadline(delay: number, act: () => void): void {
    this.deadline?.();
    this.deadline = this.journal.after(delay, act);
  }

  private awaitJoin(member: Member, reason: string): Promise<Joined> {
    if (this.state !== 'PreparingRebalance') this.report(reason);
    member.onJoin?.({ error: 'REBALANCE_IN_PROGRESS', memberId: member.memberId });
    const response = new Promise<Joined>((resolve) => (member.onJoin = resolve));
    this.rebalance();
    return response;
  }

  private rebalance(): void {
    if (this.state !== 'PreparingRebalance') {
      this.completeSync('REBALANCE_IN_PROGRESS');
      this.unsynced.clear();
      if (this.state === 'Empty' && this.initialDelay > 0) this.delayFirstJoin(this.rebalanceTimeout);
      else this.setDeadline(this.rebalanceTimeout, () => this.completeJoin());
      this.state = 'PreparingRebalance';
    }
    this.tryCompleteJoin();
  }

  private delayFirstJoin(remaining: number): void {
    const initial = (this.initial = { hasGrown: false });
    const delay = Math.min(this.initialDelay, remaining);
    this.setDeadline(delay, () =>
      initial.hasGrown && remaining > delay ? this.delayFirstJoin(remaining - delay) : this.completeJoin(),
    );
  }

  private tryCompleteJoin(): void {
    if (this.state !== 'PreparingRebalance' || this.initial !== undefined || this.promised.size > 0) return;
    if ([...this.members.values()].every(({ onJoin }) => onJoin !== undefined)) this.completeJoin();
  }

  private completeJoin(): void {
    this.deadline?.();
    this.initial = undefined;
    for (const member of this.members.values())
      if (member.onJoin === undefined && member.instanceId === null) this.remove(member, 'has missed the rebalance');
    const present = [...this.members.values()].filter(({ onJoin }) => onJoin !== undefined);
    // Only static members are left. They stay until their sessions expire, so the join phase starts again.
    if (present.length === 0 && this.members.size > 0)
      return this.setDeadline(Math.max(this.rebalanceTimeout, SECOND), () => this.completeJoin());
    this.generation++;
    this.protocol = this.selectProtocol();
    this.leader = (present.find(({ memberId }) => memberId === this.leader) ?? present[0])?.memberId ?? '';
    this.state = present.length === 0 ? 'Empty' : 'CompletingRebalance';
    this.report(`generation ${this.generation} has ${this.members.size} member(s)`);
    if (present.length === 0) return void this.store();
    for (const member of this.members.values()) this.unsynced.add(member);
    for (const member of present) {
      member.onJoin?.(this.joined(member));
      member.onJoin = undefined;
      this.extendSession(member);
    }
    this.setDeadline(this.rebalanceTimeout, () => this.evict([...this.unsynced], 'has not synced'));
  }

  /** Each member votes for its first protocol that all members support. */
  private selectProtocol(): string {
    const votes = new Map<string, number>();
    for (const { protocols } of this.members.values()) {
      const name = protocols.find((one) => this.isCommon(one.name))?.name ?? '';
      votes.set(name, (votes.get(name) ?? 0) + 1);
    }
    return [...votes].sort((a, b) => b[1] - a[1])[0]?.[0] ?? '';
  }

  private joined({ memberId }: Member): Joined {
    const { generation, protocolType, protocol, leader } = this;
    const members = (memberId === leader ? [...this.members.values()] : []).map((one) => ({
      memberId: one.memberId,
      instanceId: one.instanceId,
      metadata: this.metadataOf(one),
    }));
    return { generation, protocolType, protocol, leader, memberId, members };
  }

  // The sync phase.

  private async assign(assignments: Request<'SyncGroup'>['assignments']): Promise<void> {
    const { generation } = this;
    const byMember = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment.toString('base64')]));
    for (const member of this.members.values()) member.assignment = byMember.get(member.memberId) ?? '';
    const error = await this.store();
    if (!this.journal.isActive || this.state !== 'CompletingRebalance' || this.generation !== generation) return;
    this.completeSync(error);
    if (error === 'NONE') this.state = 'Stable';
    else this.rebalance();
  }

  private completeSync(error: ErrorName): void {
    for (const member of this.members.values()) {
      if (member.onSync === undefined) continue;
      member.onSync(error === 'NONE' ? this.synced(member) : { error });
      member.onSync = undefined;
      this.extendSession(member);
    }
  }

  private synced({ assignment }: Member): Synced {
    return { protocolType: this.protocolType, protocol: this.protocol, assignment: Buffer.from(assignment, 'base64') };
  }

  private store(): Promise<ErrorName> {
    const { id: group, generation, protocolType, protocol, leader } = this;
    const members = [...this.members.values()];
    return this.journal.write([{ kind: 'group', group, generation, protocolType, protocol, leader, members }]);
  }

  private report(event: string): void {
    this.journal.scheduler.host.log(`group ${this.id}: ${event}`);
  }
}
