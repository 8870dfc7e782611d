/**
 * VRRP (RFC 5798): two or more routers share one address. The *master* serves it while the others are on standby.
 *
 * The master sends an advertisement every `interval`. A backup becomes master if it receives none for 3 · interval +
 * skew, where skew = (256 − priority) / 256 · interval. The skew lets the highest priority take over first. A master
 * steps down when it hears a higher priority, or the same priority from a greater node name (a greater address in the
 * RFC). A backup that may pre-empt ignores lower priorities.
 *
 * Failover therefore completes at most 3 intervals plus the skew after the master's last advertisement. Routers that
 * are partitioned from each other both become master (split brain).
 *
 * Real advertisements come from the virtual router's MAC address, which tells switches where it is. Here, each
 * advertisement also claims the address. Not modelled: authentication, priority 0 (graceful shutdown of a master) and
 * priority 255.
 */
import { ConfigError, checkOptions, parsePeriod, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Context, Duration, Micros, NodeRef } from '../../sim/index.ts';
import type { VirtualAddressProtocol } from './virtual-address.ts';

export interface VrrpOptions {
  /** The `virtualAddress` node that the routers share. */
  readonly address: NodeRef<VirtualAddressProtocol>;
  /** The other routers that share the address. */
  readonly peers: readonly NodeRef[];
  /**
   * The election priority, from 1 to 254. The highest wins.
   * @defaultValue `100`
   */
  readonly priority?: number;
  /**
   * The advertisement interval, which must be the same for all routers.
   * @defaultValue `'1s'`
   */
  readonly interval?: Duration;
  /**
   * Whether a higher-priority router takes the address back when it recovers.
   * @defaultValue `true`
   */
  readonly preempt?: boolean;
}

const VRRP_OPTIONS: OptionFields<VrrpOptions> = {
  address: 'a virtual address node',
  peers: 'a list of at least one other router',
  priority: true,
  interval: true,
  preempt: 'true or false',
};

export interface VrrpState {
  role: 'master' | 'backup';
}

export interface VrrpAdvertisement {
  readonly priority: number;
  readonly from: string;
}

/** The messages between routers. */
export interface VrrpProtocol {
  vrrpAdvertisement(payload: VrrpAdvertisement): void;
}

/** The VRRP logic of one router. The host actor must forward its `vrrpAdvertise` and `vrrpMasterDown` timers to it. */
export class VrrpRouter {
  private readonly options: VrrpOptions;
  private readonly priority: number;
  private readonly interval: Micros;
  private readonly masterDown: Micros;

  constructor(options: VrrpOptions) {
    checkOptions(options, VRRP_OPTIONS, 'vrrp');
    const { priority = 100, peers } = options;
    this.options = options;
    wholeNumber(priority, 'vrrp.priority', { max: 254 });
    if (peers.length === 0) throw new ConfigError('vrrp.peers', peers, 'at least one other router');
    this.priority = priority;
    this.interval = parsePeriod(options.interval ?? '1s', 'vrrp.interval');
    this.masterDown = 3 * this.interval + Math.round(((256 - priority) * this.interval) / 256);
  }

  initial(): VrrpState {
    return { role: 'backup' };
  }

  start(ctx: Context<never>): void {
    ctx.setTimer('vrrpMasterDown', this.masterDown);
  }

  /** Becomes master. Called when the master-down timer fires. */
  takeOver(state: VrrpState, ctx: Context<never>): void {
    state.role = 'master';
    ctx.count('takeovers');
    ctx.note('takes the address over');
    this.advertise(ctx);
  }

  /** Sends an advertisement, claims the address and schedules the next advertisement. */
  advertise(ctx: Context<never>): void {
    const payload: VrrpAdvertisement = { priority: this.priority, from: ctx.self.id };
    for (const peer of this.options.peers) ctx.send(peer as NodeRef<VrrpProtocol>, 'vrrpAdvertisement', payload);
    ctx.send(this.options.address, 'claim', { owner: ctx.self });
    ctx.setTimer('vrrpAdvertise', this.interval);
  }

  heard(state: VrrpState, { priority, from }: VrrpAdvertisement, ctx: Context<never>): void {
    const { preempt = true } = this.options;
    if (state.role === 'backup') {
      if (!preempt || priority >= this.priority) ctx.setTimer('vrrpMasterDown', this.masterDown);
      return;
    }
    if (priority < this.priority || (priority === this.priority && from < ctx.self.id)) return;
    state.role = 'backup';
    ctx.note(`steps down for ${from}`);
    ctx.cancelTimer('vrrpAdvertise');
    ctx.setTimer('vrrpMasterDown', this.masterDown);
  }
}
