/** Finds the calls on a program's connection that have no complete response. It reads the cleartext, also under TLS. */
import type { Micros, World } from '../../sim/internal.ts';
import { decoderFor } from '../calls/conversation.ts';
import { asHost } from '../os/base/as-host.ts';
import type { ProgramWorld } from '../os/machine/incarnation.ts';
import type { TappedEnd } from '../os/network/network.ts';
import type { Call, CallContent, Decoder, Expected, Messages } from '../os/protocols/decoder.ts';
import { hasSessions } from './ended-run.ts';

/** Most connections are never inspected, so decoding waits until about this many bytes are buffered. */
const MAX_BUFFERED = 65_536;
const CHUNK_OVERHEAD = 64;

interface OpenCall extends Call {
  readonly at: Micros;
  isStream: boolean;
}

class CallTracker implements Messages {
  hasSubscribed = false;
  /** Whether the client has set PostgreSQL's statement_timeout. It is known once the calls have been read. */
  hasServerTimeout = false;
  private answered: OpenCall | undefined;
  private readonly server: ReturnType<World['named']>;
  private readonly buffered: { readonly side: keyof Decoder; readonly bytes: string; readonly at: Micros }[] = [];
  private size = 0;
  private decoder: Decoder | undefined;
  private isOpaque = false;
  /** The time of the chunk that is being decoded. */
  private at: Micros = 0;
  private readonly open = new Set<OpenCall>();

  constructor(server: ReturnType<World['named']>) {
    this.server = server;
  }

  /** Returns the open calls, oldest first, or undefined if the protocol is unknown. */
  calls(): readonly OpenCall[] | undefined {
    this.decode();
    return this.isOpaque ? undefined : [...this.open];
  }

  /** Returns the latest call that has ended. */
  lastAnswered(): OpenCall | undefined {
    this.decode();
    return this.answered;
  }

  add(side: keyof Decoder, bytes: string): void {
    if (this.isOpaque || bytes === '') return;
    this.buffered.push({ side, bytes, at: this.server.world.now });
    // Decoding must not use the program's pool of buffers.
    if ((this.size += bytes.length + CHUNK_OVERHEAD) > MAX_BUFFERED) asHost(() => this.decode());
  }

  request(name: string, _detail?: string, content?: CallContent): Call {
    // The access of an SQL statement would keep its whole transaction in memory, and no check needs it.
    const access = content?.words === undefined ? undefined : content.access;
    const call = { name, access, at: this.at, isStream: false };
    this.open.add(call);
    this.hasSubscribed ||= /^([PS]?SUBSCRIBE|LISTEN)\b/.test(name);
    // This command turns Redis's replies off.
    if (name === 'CLIENT REPLY') this.upgraded();
    return call;
  }

  response(call: Call): void {
    this.answered = call as OpenCall;
    this.open.delete(this.answered);
  }

  expects(call: Call, expected: Expected): void {
    if (expected === 'nothing') this.response(call);
    else this.open.add(Object.assign(call as OpenCall, { isStream: expected === 'stream' }));
  }

  message(): void {}

  upgraded(): void {
    this.isOpaque = true;
    this.buffered.length = 0;
  }

  private decode(): void {
    const { buffered } = this;
    if (buffered.length === 0) return;
    this.decoder ??= decoderFor(this, buffered.find(({ side }) => side === 'fromClient')?.bytes ?? '', this.server);
    if (this.decoder === undefined) return this.upgraded();
    try {
      for (const { side, bytes, at } of buffered) {
        this.at = at;
        this.hasServerTimeout ||=
          side === 'fromClient' && this.server.role === 'postgres' && bytes.includes('statement_timeout');
        this.decoder[side](bytes);
      }
    } catch {
      this.upgraded();
    }
    this.size = buffered.length = 0;
  }
}

const trackers = new WeakMap<TappedEnd, CallTracker>();

export const trackerOf = (
  end: TappedEnd,
): Pick<CallTracker, 'calls' | 'lastAnswered' | 'hasSubscribed' | 'hasServerTimeout'> | undefined => trackers.get(end);

/** The server from which a program got data or an error, by the program's machine and the time. */
const inputs = new WeakMap<World, Map<string, string>>();

/** A run without sessions can have very many calls, so it notes only errors and the ends of connections. */
export const serverHeardAt = (world: World, name: string, at: Micros): string | undefined =>
  inputs.get(world)?.get(`${name} ${at}`);

/** Extends the watchers of the user's programs, so that their outgoing connections have trackers. */
export function trackingCalls(
  world: World,
  { programs, addresses, watcherOf }: Pick<ProgramWorld, 'programs' | 'addresses' | 'watcherOf'>,
): ProgramWorld['watcherOf'] {
  const names = new Map(Object.entries(addresses).map(([name, address]) => [address, name]));
  const notesData = hasSessions({ world });
  inputs.set(world, new Map());
  return (name, out) => {
    const watcher = watcherOf(name, out);
    if (programs[name]?.builtIn !== undefined) return watcher;
    return {
      datagram() {},
      ...watcher,
      tap(end) {
        const next = watcher?.tap(end);
        const server = names.get(end.peer);
        if (server === undefined || end.peerTag !== undefined) return next;
        const tracker = new CallTracker(world.named(server));
        trackers.set(end, tracker);
        const hear = (): void => void inputs.get(world)?.set(`${name} ${world.now}`, server);
        return {
          closed() {},
          ...next,
          wrote(bytes, handle) {
            tracker.add('fromClient', bytes);
            next?.wrote(bytes, handle);
          },
          failed(error) {
            hear();
            next?.failed?.(error);
          },
          released() {
            hear();
            next?.released?.();
          },
          read(bytes) {
            if (notesData) hear();
            tracker.add('fromServer', bytes);
            next?.read(bytes);
          },
        };
      },
    };
  };
}
