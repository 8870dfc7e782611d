/**
 * The callee's end of one connection at the gate. It decodes each read before the callee gets it, and each write before
 * it leaves. An action affects the whole read that completes a call, as a delay or a loss of that packet would.
 */
import type { Micros, World } from '../../sim/internal.ts';
import { asSimulator } from '../os/base/as-host.ts';
import type { Input, TappedEnd, Valve } from '../os/network/network.ts';
import {
  OpaqueDecoder,
  type Access,
  type Call,
  type CallContent,
  type Decoder,
  type Expected,
  type Messages,
} from '../os/protocols/decoder.ts';
import { HTTP_REQUEST } from '../os/protocols/http.ts';
import { maskedSql } from '../os/protocols/masks.ts';
import { firstDecoder } from './conversation.ts';
import type { GateAction, GatedCall, Trap } from './gate-types.ts';

export interface ArmedTrap extends Trap {
  readonly action: GateAction;
  readonly matches: (call: GatedCall) => boolean;
  caught: GatedCall | undefined;
  onRelease: (() => void) | undefined;
}

/** What a connection needs of the gate. */
export interface Checkpoint {
  /** Logs the call, and returns the trap that has caught it. */
  arrived(call: GatedCall): ArmedTrap | undefined;
  kill(machine: string): void;
}

type Route = Pick<GatedCall, 'from' | 'to' | 'component' | 'isToProgram'>;

interface Place {
  readonly route: Route;
  readonly end: TappedEnd;
  readonly callee: ReturnType<World['named']>;
  /** Returns the function that releases the commit of a call, if the callee can hold it. */
  holdCommit(ordinal: number): (() => void) | undefined;
  /** Runs `act` in an event of the callee's machine. Any machine can call it. */
  soon(act: () => void): void;
}

/** The calls with which the clients of Redis and Kafka open a connection. */
const LOGIN = /^(AUTH|HELLO|CLIENT SET(INFO|NAME)|ApiVersions|Sasl[A-Za-z]+)$/;
const NO_ACCESS: Access = { reads: [], writes: [] };
const UNKNOWN_ACCESS: CallContent = { access: () => ({ ...NO_ACCESS, isOpaque: true }) };

const isClientHello = (bytes: string): boolean =>
  bytes.startsWith('\x16\x03') && bytes.charCodeAt(2) <= 3 && bytes[5] === '\x01';

/** Most calls are polls that are never inspected, so `detail` and `access` are computed on demand. */
class ArrivedCall implements GatedCall {
  readonly from: string;
  readonly to: string;
  readonly component: string;
  readonly isToProgram: boolean;
  readonly name: string;
  readonly at: Micros;
  declare repliedAt?: Micros;
  readonly #content: CallContent | undefined;
  #detail: string | undefined;
  #access: Access | undefined;

  constructor(route: Route, at: Micros, name: string, detail: string | undefined, content: CallContent | undefined) {
    this.from = route.from;
    this.to = route.to;
    this.component = route.component;
    this.isToProgram = route.isToProgram;
    this.name = name;
    this.at = at;
    this.#content = content;
    if (content?.statement === undefined || name === 'COMMIT') this.#detail = detail ?? '';
  }

  get statement(): string | undefined {
    return this.#content?.statement;
  }

  get detail(): string {
    return (this.#detail ??= maskedSql(this.#content?.statement ?? ''));
  }

  get access(): Access {
    return (this.#access ??= asSimulator(() => this.#content?.access?.() ?? NO_ACCESS));
  }
}

export class GatedConnection implements Valve, Messages {
  private readonly gate: Checkpoint;
  private readonly place: Place;
  private decoder: Decoder | undefined;
  private isHttp = false;
  /** The calls that the current read has completed. */
  private readonly decoded: ArrivedCall[] = [];
  private callCount = 0;
  /** The number of traps that hold the connection, the read that they hold, and all later input. */
  private holds = 0;
  private held: (() => void) | undefined;
  private readonly waiting: (readonly [Input, (input: Input) => void])[] = [];
  /** The writes of the callee, while a trap holds its response. */
  private heldWrites: (() => void)[] | undefined;
  /** The trap that acts on the response to its call. */
  private onResponse: ArmedTrap | undefined;
  private isReset = false;
  private isClosed = false;

  constructor(gate: Checkpoint, place: Place) {
    this.gate = gate;
    this.place = place;
  }

  // The Valve interface.

  admit(input: Input, deliver: (input: Input) => void): void {
    if (this.held !== undefined) return void this.waiting.push([input, deliver]);
    if (typeof input === 'number') return deliver(input);
    if (this.isReset) return;
    this.decode(true, input);
    for (const call of this.decoded.splice(0)) {
      this.callCount++;
      const trap = this.gate.arrived(call);
      if (trap !== undefined) this.apply(trap);
    }
    if (this.isReset) return;
    if (this.holds > 0) this.held = () => deliver(input);
    else deliver(input);
    // A one-way call has no response to wait for.
    if (this.held === undefined && this.onResponse?.caught?.repliedAt !== undefined) this.loseResponse(this.onResponse);
  }

  passes(bytes: string, write: () => void): boolean {
    if (bytes === '') return true;
    this.decode(false, bytes);
    this.heldWrites?.push(write);
    if (this.heldWrites !== undefined) return false;
    const trap = this.onResponse;
    // An HTTP client can act on the status before the response is complete.
    if (trap !== undefined && (this.isHttp || trap.caught?.repliedAt !== undefined)) this.loseResponse(trap);
    return !this.isReset;
  }

  /** The callee has closed its end, so it gets no further input. */
  closed(): void {
    this.isClosed = true;
  }

  // The Messages interface.

  request(name: string, detail?: string, content?: CallContent): Pick<Call, 'name'> {
    const { route, callee } = this.place;
    if (LOGIN.test(name)) return { name };
    const isUnknown = !route.isToProgram && this.decoder instanceof OpaqueDecoder;
    const call = new ArrivedCall(route, callee.world.now, name, detail, isUnknown ? UNKNOWN_ACCESS : content);
    this.decoded.push(call);
    return call;
  }

  response(call: Call | GatedCall): void {
    if (call instanceof ArrivedCall) call.repliedAt ??= this.place.callee.world.now;
  }

  expects(call: Call, expected: Expected): void {
    if (expected === 'nothing') this.response(call);
  }

  message(): void {}

  upgraded(): void {
    this.decoder = new OpaqueDecoder(this, this.place.end.port);
  }

  private decode(isClient: boolean, bytes: string): void {
    // A server can read the start of a TLS handshake before it starts TLS.
    if (isClient && isClientHello(bytes)) return;
    // Decoding must not use the program's pool of buffers.
    asSimulator(() => {
      if (this.decoder === undefined) {
        this.isHttp = HTTP_REQUEST.test(bytes);
        this.decoder = firstDecoder(this, isClient, bytes, this.place.callee, this.place.end.port);
      }
      const side = isClient ? 'fromClient' : 'fromServer';
      try {
        this.decoder[side](bytes);
      } catch {
        this.upgraded();
        this.decoder[side](bytes);
      }
    });
  }

  // Actions.

  private apply(trap: ArmedTrap): void {
    if (trap.action === 'drop') return this.reset(trap, 'drops');
    if (trap.action === 'hold reply') return this.holdResponse(trap);
    if (trap.action === 'hold commit') return this.holdResponse(trap, this.place.holdCommit(this.callCount));
    if (trap.action !== 'hold') return void (this.onResponse ??= trap);
    this.note(trap, 'holds');
    this.holds++;
    trap.onRelease = () => this.place.soon(() => this.release(trap));
  }

  private holdResponse(trap: ArmedTrap, commit?: () => void): void {
    const writes: (() => void)[] = [];
    this.heldWrites = writes;
    this.note(trap, 'holds the response to');
    trap.onRelease = () =>
      this.place.soon(() => {
        this.note(trap, 'releases the response to');
        this.heldWrites = undefined;
        for (const write of writes) if (!this.isClosed) write();
        commit?.();
      });
  }

  private release(trap: ArmedTrap): void {
    const { held } = this;
    this.note(trap, 'releases');
    if (--this.holds > 0) return;
    this.held = undefined;
    if (!this.isClosed && !this.isReset) held?.();
    // If another trap holds one of these, the rest wait again.
    for (const [input, deliver] of this.waiting.splice(0)) if (!this.isClosed) this.admit(input, deliver);
  }

  private loseResponse(trap: ArmedTrap): void {
    this.onResponse = undefined;
    this.response(trap.caught as GatedCall);
    // The kill is scheduled first, so the caller does not live to see the reset.
    if (trap.action === 'kill') this.gate.kill(this.place.route.from);
    this.reset(trap, trap.action === 'kill' ? 'kills the caller before the response to' : 'loses the response to');
  }

  private reset(trap: ArmedTrap, verb: string): void {
    this.note(trap, verb);
    if (!this.isReset) this.place.end.sever();
    this.isReset = true;
  }

  private note({ caught }: ArmedTrap, verb: string): void {
    const { callee, route } = this.place;
    callee.world.note(callee, `the experiment ${verb} ${caught?.name} from ${route.from}`);
  }
}
