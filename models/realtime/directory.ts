/**
 * Who is connected where. Gateways say whom they have, each connection when it is there and all of them every so often, and the directory believes that for a while: what
 * a gateway has said that died is over by itself.
 *
 * A device that has moved may be known twice, until its old gateway notices. The connection that came last counts, and the end of another one takes nothing from it.
 * A directory that restarts knows everybody again when all gateways have spoken.
 */
import { checkOptions, copyOf, defineActor, parsePeriod, reject, s } from '../../sim/index.ts';
import type { Actor, Duration, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { isOn, type Channels } from './live-messages.ts';

export interface HeldConnection {
  readonly device: string;
  /** Tells the connections of a device apart; a later one has a higher number. */
  readonly attempt: number;
  readonly channel: Channels;
}

export interface ConnectionDirectoryProtocol extends ComponentProtocol {
  /** They are there, or still there. */
  holds(report: { readonly gateway: NodeRef; readonly connections: readonly HeldConnection[] }): void;
  /** It has ended. */
  gone(report: { readonly gateway: NodeRef; readonly device: string; readonly attempt: number }): void;
  /** Where a device is connected, the newest connection first; none: it is away. */
  where(question: { readonly device: string }): readonly NodeRef[];
  /** Devices that are connected to a channel, wherever. */
  present(question: { readonly channel: string }): readonly string[];
}

export interface ConnectionDirectoryOptions {
  /** How long it believes what a gateway has said, above 0. Default 10 s. */
  readonly expires?: Duration;
  /** Default `directory`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<ConnectionDirectoryOptions> = { expires: true, role: true };

interface Known extends HeldConnection {
  readonly gateway: NodeRef;
  until: Micros;
}

export interface ConnectionDirectoryState {
  /** By device. */
  connections: Map<string, Known[]>;
}

const isSame = (one: Known, gateway: NodeRef, attempt: number): boolean =>
  one.gateway.id === gateway.id && one.attempt === attempt;

/** The connections of a device that it believes in, the newest first: a gateway that has lost one may be the last to speak of it. */
export const connectionsOf = (state: ConnectionDirectoryState, device: string, now: Micros): readonly Known[] =>
  (state.connections.get(device) ?? []).filter(({ until }) => now < until).toSorted((a, b) => b.attempt - a.attempt);

/** The actor: a device's name is a key under which its gateway can be read. Throws ConfigError. */
export function connectionDirectory(
  options: ConnectionDirectoryOptions = {},
): Actor<ConnectionDirectoryState, ConnectionDirectoryProtocol> {
  checkOptions(options, OPTIONS, 'connectionDirectory');
  const expires = parsePeriod(options.expires ?? s(10), 'connectionDirectory.expires');
  return defineActor<ConnectionDirectoryState, ConnectionDirectoryProtocol>({
    role: options.role ?? 'directory',
    init: () => ({ connections: new Map() }),
    on: {
      holds({ connections }, report, ctx) {
        const now = ctx.clock.monotonic;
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
        connectionsOf(state, device, ctx.clock.monotonic).map(({ gateway }) => copyOf(gateway)),
      present: (state, { channel }, ctx) =>
        [...state.connections.keys()].filter((device) =>
          connectionsOf(state, device, ctx.clock.monotonic).some((one) => isOn(one.channel, channel)),
        ),
      ask(state, { op, key = '' }, ctx) {
        if (op !== 'read') throw reject('read-only', `${ctx.self.id} hears from gateways alone`);
        return { by: ctx.self.id, value: connectionsOf(state, key, ctx.clock.monotonic)[0]?.gateway.id ?? null };
      },
    },
  });
}
