/** A Sentinel's knowledge of one primary, replica or other Sentinel. Times are in milliseconds of its wall clock. */
import type { Address, Link } from '../replication/link.ts';

export type Role = 'master' | 'slave' | 'sentinel';

export class Instance implements Address {
  readonly role: Role;
  readonly ip: string;
  readonly port: number;
  runId = '';

  commands: Link | undefined;
  subscription: Link | undefined;
  lastConnect = 0;
  lastPush = 0;
  lastHelloSent = 0;
  lastPingSent = 0;
  /** When the oldest unanswered PING was sent. */
  awaitedSince: number | undefined;
  lastPong: number;
  lastValidPong: number;
  /** Since when this Sentinel considers the instance down (SDOWN). */
  downSince: number | undefined;
  lastMarkedDown = 0;

  /** The fields of the last INFO. */
  info: Readonly<Record<string, string | undefined>> = {};
  infoAt = 0;
  reportedRole: string;
  roleReportedAt: number;
  primaryChangedAt: number;
  /** How far a replica has followed the failover that this Sentinel leads. */
  reconfiguration: 'sent' | 'inprog' | 'done' | undefined;
  reconfiguredAt = 0;

  /** Another Sentinel's last opinion of the primary, and its vote. */
  seesPrimaryDown = false;
  opinionAt = 0;
  vote: string | undefined;
  voteEpoch = 0;
  lastHello: number;

  constructor(role: Role, { ip, port }: Address, now: number) {
    this.role = this.reportedRole = role;
    this.ip = ip;
    this.port = port;
    this.awaitedSince = this.lastPong = this.lastValidPong = this.lastHello = now;
    this.roleReportedAt = this.primaryChangedAt = now;
  }

  get name(): string {
    return this.role === 'sentinel' ? this.runId : `${this.ip}:${this.port}`;
  }

  get isDown(): boolean {
    return this.downSince !== undefined;
  }

  /** The link for commands, unless one of the instance's links is closed. */
  get link(): Link | undefined {
    const isConnected = this.commands?.isClosed === false && this.subscription?.isClosed !== true;
    return isConnected ? this.commands : undefined;
  }

  /** How long a replica has been without its primary. It is negative if it has never had one since its start. */
  get linkDownTime(): number {
    return 1000 * Number(this.info['master_link_down_since_seconds'] ?? 0);
  }

  get priority(): number {
    return Number(this.info['slave_priority'] ?? 100);
  }

  get offset(): number {
    return Number(this.info['slave_repl_offset'] ?? 0);
  }

  isAt({ ip, port }: Address): boolean {
    return this.ip === ip && this.port === port;
  }

  follows({ ip, port }: Address): boolean {
    return this.info['master_host'] === ip && this.info['master_port'] === String(port);
  }

  /** Whether the instance has not been down during the last `period`. */
  hasBeenUpFor(period: number, now: number): boolean {
    return !this.isDown && now - this.lastMarkedDown > period;
  }

  /** Makes the instance a replica of `primary`, or else a primary, and disconnects its clients. */
  reconfigure(primary?: Address): boolean {
    const { link } = this;
    link?.transact([
      ['SLAVEOF', primary?.ip ?? 'NO', String(primary?.port ?? 'ONE')],
      ['CONFIG', 'REWRITE'],
      ['CLIENT', 'KILL', 'TYPE', 'normal'],
      ['CLIENT', 'KILL', 'TYPE', 'pubsub'],
    ]);
    return link !== undefined;
  }

  disconnect(): void {
    this.commands?.close();
    this.subscription?.close();
  }
}
