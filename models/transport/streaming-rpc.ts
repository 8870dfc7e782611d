/**
 * Streaming RPC over a reliable stream, as in gRPC. Each call is a sequence of messages in each direction. A unary call
 * has one request and one response. Server streaming has any number of responses, client streaming has any number of
 * requests, and a bidirectional call has any number of both in any order.
 *
 * The caller signals the end of its requests with `finish`, and the callee ends the call with a status (`end`).
 * Guarantees per call: messages arrive in order, without gaps or duplicates, and before the status. Every opened call
 * ends exactly once, and with `ok` only if all responses have arrived. If the connection is reset, all its calls end
 * with `unavailable`, and it is unknown whether they took effect.
 *
 * By default, all calls to one peer share a connection, so one lost segment delays all of them (head-of-line blocking),
 * as in HTTP/2. With `multiplex: false`, each call has its own connection and handshake, and a loss affects only that
 * call.
 */
import { checkOptions, ConfigError, type OptionFields, type Context } from '../../sim/internal.ts';
import { StreamHost, type HasStreams } from './stream-host.ts';
import { readStreamOptions, STREAM_OPTIONS, type Segment, type StreamOptions, type StreamRef } from './stream-state.ts';

/** One message on the underlying stream. */
interface Frame {
  readonly call: number;
  readonly kind: 'open' | 'message' | 'finish' | 'end';
  /** The method name, in an `open` frame. */
  readonly method?: string;
  /** The payload, in a `message` frame. */
  readonly value?: unknown;
  /** The status, in an `end` frame. */
  readonly status?: string;
}

/** A call in progress, at either end. */
interface OpenCall {
  /** The key of the connection. */
  readonly key: string;
  readonly number: number;
  readonly method: string;
}

export interface HasCalls extends HasStreams {
  /** The calls in progress, by call ID. */
  calls: Map<string, OpenCall>;
  /** The connection that this node has opened to each peer. */
  channels: Map<string, string>;
  /** The number of calls that this node has started. */
  begun: number;
}

/** Returns the initial state that an actor needs to use `RpcHost`. */
export const initialRpcState = (): HasCalls => ({
  streams: new Map(),
  calls: new Map(),
  channels: new Map(),
  begun: 0,
});

/** An event that a call reports to the application. */
export interface RpcEvent {
  /**
   * `open` is an incoming call, `finish` means that the caller has finished sending, and `end` means that the call is
   * over.
   */
  readonly kind: 'open' | 'message' | 'finish' | 'end';
  /** The call ID, to pass to the methods of `RpcHost`. */
  readonly call: string;
  readonly method: string;
  readonly value?: unknown;
  /** The status of an `end` event: `ok`, another status from the callee, or `unavailable`. */
  readonly status?: string;
}

export interface RpcOptions extends Omit<StreamOptions, 'receiveBuffer'> {
  /**
   * Whether all calls to a peer share one connection.
   * @defaultValue `true`
   */
  readonly multiplex?: boolean;
}

const RPC_OPTIONS: OptionFields<RpcOptions> = { ...STREAM_OPTIONS, multiplex: true };

/**
 * Manages one node's gRPC-style streaming calls. It holds only configuration. The actor must pass its segments to
 * `received`, and call `due` from the timer `STREAM_TIMER`.
 */
export class RpcHost<S extends HasCalls> {
  private readonly streams: StreamHost<S>;
  private readonly shares: boolean;

  /** @throws ConfigError if an option is invalid. */
  constructor(given: RpcOptions = {}) {
    const { multiplex = true, ...options } = checkOptions(given, RPC_OPTIONS, 'stream');
    const { holds } = readStreamOptions(options);
    if (holds !== undefined)
      throw new ConfigError('stream.receiveBuffer', holds, 'no value, because calls consume each message immediately');
    this.streams = new StreamHost(options);
    this.shares = multiplex;
  }

  /** Starts a call, opening a connection if necessary, and returns its call ID. */
  open(state: S, to: StreamRef, method: string, ctx: Context<S>): string {
    let key = this.shares ? state.channels.get(to.id) : undefined;
    if (key === undefined || !state.streams.has(key)) {
      key = this.streams.connect(state, to, ctx);
      state.channels.set(to.id, key);
    }
    const number = ++state.begun;
    const call = `${key}#${number}`;
    state.calls.set(call, { key, number, method });
    this.streams.write(state, key, { call: number, kind: 'open', method } satisfies Frame, ctx);
    return call;
  }

  /** Sends one message on the call. Returns false if the call has ended. */
  send(state: S, call: string, value: unknown, ctx: Context<S>): boolean {
    return this.write(state, call, { kind: 'message', value }, ctx);
  }

  /** Signals that the caller has finished sending. */
  finish(state: S, call: string, ctx: Context<S>): boolean {
    return this.write(state, call, { kind: 'finish' }, ctx);
  }

  /** Ends the call from the callee's side with a status. */
  end(state: S, call: string, status: string, ctx: Context<S>): boolean {
    const wasOpen = this.write(state, call, { kind: 'end', status }, ctx);
    state.calls.delete(call);
    return wasOpen;
  }

  received(state: S, from: StreamRef, segment: Segment, ctx: Context<S>): RpcEvent[] {
    return this.handleEvents(state, this.streams.received(state, from, segment, ctx), ctx);
  }

  due(state: S, ctx: Context<S>): RpcEvent[] {
    return this.handleEvents(state, this.streams.due(state, ctx), ctx);
  }

  private write(state: S, call: string, frame: Omit<Frame, 'call'>, ctx: Context<S>): boolean {
    const open = state.calls.get(call);
    return open !== undefined && this.streams.write(state, open.key, { call: open.number, ...frame }, ctx);
  }

  private handleEvents(state: S, events: ReturnType<StreamHost<S>['due']>, ctx: Context<S>): RpcEvent[] {
    return events.flatMap(({ kind, key, payload }) => {
      if (kind === 'reset') return this.cutOff(state, key);
      // The caller has closed the connection of a finished call.
      if (kind === 'closed') this.streams.close(state, key, ctx);
      if (kind !== 'message') return [];
      const reported = this.frame(state, key, payload as Frame);
      if (!this.shares && reported.some((event) => event.kind === 'end')) this.streams.close(state, key, ctx);
      return reported;
    });
  }

  private frame(state: S, key: string, { call: number, kind, method = '', value, status }: Frame): RpcEvent[] {
    const call = `${key}#${number}`;
    if (kind === 'open') state.calls.set(call, { key, number, method });
    const open = state.calls.get(call);
    // Ignore frames for a call that has ended.
    if (open === undefined) return [];
    if (kind === 'end') state.calls.delete(call);
    const event = { kind, call, method: open.method };
    if (kind === 'message') return [{ ...event, value }];
    return kind === 'end' && status !== undefined ? [{ ...event, status }] : [event];
  }

  private cutOff(state: S, key: string): RpcEvent[] {
    const ended: RpcEvent[] = [];
    for (const [call, open] of Array.from(state.calls)) {
      if (open.key !== key) continue;
      state.calls.delete(call);
      ended.push({ kind: 'end', call, method: open.method, status: 'unavailable' });
    }
    return ended;
  }
}
