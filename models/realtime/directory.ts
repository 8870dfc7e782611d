/**
 * A presence directory that tracks which gateway each device is connected to.
 *
 * Gateways report each new connection immediately, and all their connections periodically. Entries have a TTL, so those
 * of a crashed gateway expire by themselves. A device that has moved can have two entries until its old gateway
 * notices. The newest connection wins, and closing an older one does not affect it. A restarted directory is complete
 * again once every gateway has reported.
 */
import { checkOptions, copyOf, defineModel, parsePeriod, reject, s } from '../../sim/internal.ts';
import type { Actor, Duration, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import { clockOf } from '../base/clock-option.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { isOn, type Channels } from './live-messages.ts';

export interface HeldConnection {
  readonly device: string;
  /** The number of the device's connection attempt. Later connections have higher numbers. */
  readonly attempt: number;
  readonly channel: Channels;
}

export interface ConnectionDirectoryProtocol extends ComponentProtocol {
  /** Registers connections or renews their TTL. */
  holds(report: { readonly gateway: NodeRef; readonly connections: readonly HeldConnection[] }): void;
  /** Reports that a connection has closed. */
  gone(report: { readonly gateway: NodeRef; readonly device: string; readonly attempt: number }): void;
  /**
   * Returns the gateways that a device is connected to, newest connection first. The list is empty if it is offline.
   */
  where(question: { readonly device: string }): readonly NodeRef[];
  /** Returns the devices that are subscribed to a channel on any gateway. */
  present(question: { readonly channel: string }): readonly string[];
}

export interface ConnectionDirectoryOptions {
  /**
   * The time for which a reported connection stays valid without being renewed. It must be above 0.
   * @defaultValue `'10s'`
   */
  readonly ttl?: Duration;
  /**
   * The clock of expiry times. With `wall`, as in Redis, a jump shortens or extends the TTL of the entries.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
  /**
   * The role of the node.
   * @defaultValue `'directory'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<ConnectionDirectoryOptions> = {
  ttl: true,
  clock: true,
  role: true,
};

interface Known extends HeldConnection {
  readonly gateway: NodeRef;
  until: Micros;
}

export interface ConnectionDirectoryState {
  /** The known connections, by device. */
  connections: Map<string, Known[]>;
}

const isSame = (one: Known, gateway: NodeRef, attempt: number): boolean =>
  one.gateway.id === gateway.id && one.attempt === attempt;

/**
 * Returns a device's unexpired connections, newest first. They are ordered by attempt number, because a stale gateway
 * may be the last to report.
 */
export const connectionsOf = (state: ConnectionDirectoryState, device: string, now: Micros): readonly Known[] =>
  (state.connections.get(device) ?? []).filter(({ until }) => now < until).toSorted((a, b) => b.attempt - a.attempt);

/**
 * Creates a presence directory that maps devices to their gateways. A `read` request with a device's name as the key
 * returns its gateway.
 * @throws ConfigError if an option is invalid.
 */
export function connectionDirectory(
  options: ConnectionDirectoryOptions = {},
): Actor<ConnectionDirectoryState, ConnectionDirectoryProtocol> {
  checkOptions(options, OPTIONS, 'connectionDirectory');
  const expires = parsePeriod(options.ttl ?? s(10), 'connectionDirectory.ttl');
  const clock = clockOf(options, 'monotonic', 'connectionDirectory');
  return defineModel<ConnectionDirectoryState, ConnectionDirectoryProtocol>({
    role: options.role ?? 'directory',
    init: () => ({ connections: new Map() }),
    on: {
      holds({ connections }, report, ctx) {
        const now = ctx.clock[clock];
        for (const { device, attempt, channel } of report.connections) {
          const known = (connections.get(device) ?? []).filter(({ until }) => now < until);
          const same = known.find((one) => isSame(one, report.gateway, attempt));
          if (same !== undefined) same.until = now + expires;
          else known.push({ ...copyOf({ device, attempt, channel, gateway: report.gateway }), until: now + expires });
          connections.set(device, known);
        }
      },
      gone({ connections }, { gateway, device, attempt }) {
        const left = (connections.get(device) ?? []).filter((one) => !isSame(one, gateway, attempt));
        if (left.length === 0) connections.delete(device);
        else connections.set(device, left);
      },
      where: (state, { device }, ctx) =>
        connectionsOf(state, device, ctx.clock[clock]).map(({ gateway }) => copyOf(gateway)),
      present: (state, { channel }, ctx) =>
        [...state.connections.keys()].filter((device) =>
          connectionsOf(state, device, ctx.clock[clock]).some((one) => isOn(one.channel, channel)),
        ),
      ask(state, { op, key = '' }, ctx) {
        if (op !== 'read') throw reject('read-only', `${ctx.self.id} accepts writes only from gateways`);
        return { by: ctx.self.id, value: connectionsOf(state, key, ctx.clock[clock])[0]?.gateway.id ?? null };
      },
    },
  });
}
