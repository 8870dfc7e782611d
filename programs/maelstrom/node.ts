/** A node under test: an ordinary program machine whose standard input and output are connected to the network. */
import { truncate } from '../../sim/base/text.ts';
import {
  instantText,
  START_UP_FAILURE,
  type Actor,
  type Context,
  type Flow,
  type Micros,
  type ReportsStartUp,
} from '../../sim/internal.ts';
import { programActor } from '../os/machine/actor.ts';
import type { ProgramWorld } from '../os/machine/incarnation.ts';
import type { ProgramProtocol, ProgramState } from '../os/machine/state.ts';
import type { Cascade } from './cascade.ts';
import { Inbox } from './inbox.ts';
import type { MaelstromNetwork } from './network.ts';
import { Packet } from './packet.ts';
import { parseMessage } from './protocol/message.ts';

type Ctx = Context<ProgramState>;
type ProgramActor = Actor<ProgramState, ProgramProtocol>;

const BOOT = 'boot';
/** Nodes start at different times within this period, because programs derive seeds and ids from the clock. */
const BOOT_SPREAD: Micros = 20_000;
const LONGEST_LINE = 200;
const STDERR_LINES = 3;
/** The first line of a Go panic or of an uncaught JavaScript error. */
const FAILURE = /^(panic: |fatal error: |(Uncaught )?\w*Error\b)/;
/** The lines of a stack trace that say nothing about the program. */
const NOISE = /^(at .*\(node:|goroutine \d+ \[|\[signal )/;
/** The arguments and the code offset in a frame of a Go stack trace. */
const GO_ADDRESSES = /\([{]*0x[\da-fx{}?., ]*\)$| \+0x[\da-f]+$/;

/** Returns the end of a node's stderr as a suffix for a message, or the start of its last stack trace if it has one. */
export function stderrText({ output }: ProgramState): string {
  const lines = output.map((line) => line.trim()).filter((line) => line !== '' && !NOISE.test(line));
  if (lines.length === 0) return '. It wrote nothing to stderr';
  const failure = lines.findLastIndex((line) => FAILURE.test(line));
  const from = failure < 0 ? Math.max(0, lines.length - STDERR_LINES) : failure;
  const shown = lines
    .slice(from, from + STDERR_LINES)
    .map((line) => truncate(line.replace(GO_ADDRESSES, ''), LONGEST_LINE, LONGEST_LINE));
  return `. Its stderr: ${shown.join(' | ')}`;
}

export class TestedNode {
  private readonly id: string;
  private readonly cluster: ProgramWorld;
  private readonly network: MaelstromNetwork;
  private readonly inbox = new Inbox();
  private ctx: Ctx | undefined;
  /** The number of processes so far. Input for an earlier one is lost. */
  private processes = 0;
  private hasBooted = false;
  /** A new process gets nothing before its `init`, which Maelstrom sends before any other node could. */
  private awaitsInit = true;
  /** The cascade of the message that it is handling. */
  private cascade: Cascade | undefined;

  constructor(id: string, cluster: ProgramWorld, network: MaelstromNetwork) {
    this.id = id;
    this.cluster = cluster;
    this.network = network;
  }

  /** Handles a line of the program's standard output. */
  printed(line: string): void {
    const { network, id } = this;
    if (network.abort !== undefined) return;
    const message = parseMessage(line);
    if (typeof message !== 'string') return network.send(this.ctx as Ctx, message, this.cascade, line);
    const advice = 'Standard output is only for messages, one per line. Log to stderr instead';
    const sentence = `${id} printed a line that is not a message, because ${message}: “${truncate(line, LONGEST_LINE, LONGEST_LINE)}”. ${advice}`;
    network.stop('output', id, sentence);
  }

  actor(): ProgramActor & ReportsStartUp {
    const program = programActor(this.cluster, this.id);
    const process = program.process as NonNullable<ProgramActor['process']>;
    const boot = (state: ProgramState, ctx: Ctx): void => {
      this.hasBooted = true;
      program.start?.(state, ctx);
    };
    const segments = program.on as Record<string, (state: ProgramState, segment: unknown, ctx: Ctx) => void>;
    return {
      ...program,
      role: 'node',
      // An exit at any time fails the test, so start-up needs no verdict of its own.
      [START_UP_FAILURE]: () => undefined,
      start: (_state, ctx) => {
        this.hasBooted = false;
        const delay = ctx.random.int(BOOT_SPREAD);
        ctx.setTimer(BOOT, delay);
        this.begin(ctx, delay);
      },
      timers: { ...program.timers, [BOOT]: boot },
      // A message's name is its type, which can equal the kind of a TCP segment.
      on: {},
      forward: (name, payload, ctx) =>
        payload instanceof Packet
          ? this.read(payload, ctx)
          : this.whenBooted(ctx, (state) => segments[name]?.(state, payload, ctx)),
      process: {
        start: (state, ctx) => {
          this.begin(ctx, 0);
          if (this.hasBooted) process.start(state, ctx);
          else boot(state, ctx);
        },
        signal: (state, name, ctx) => {
          if (this.hasBooted) return process.signal(state, name, ctx);
          ctx.cancelTimer(BOOT);
          ctx.exit(name);
        },
      },
    };
  }

  /** Stops the test if the program has ended, unless a fault made it. */
  exited(state: ProgramState): void {
    const { id, network } = this;
    const sentence = `${id} exited with code ${state.exitCode} at ${instantText(network.now)}, but must run until the test ends`;
    network.stop('exit', id, `${sentence}${stderrText(state)}`);
  }

  private begin(ctx: Ctx, delay: Micros): void {
    this.ctx = ctx;
    this.awaitsInit = true;
    this.inbox.openAt(this.network.now + delay);
    if (++this.processes > 1) this.network.onRestart?.(this.id);
  }

  private *read(packet: Packet, ctx: Ctx): Flow {
    const { network, processes } = this;
    if (this.awaitsInit && packet.name !== 'init') return;
    this.awaitsInit = false;
    yield* ctx.sleep(this.inbox.admit(network.now, ctx.random, network.counts.delayOf(packet)));
    if (processes !== this.processes || !this.hasBooted) return;
    this.cascade = packet.cascade;
    ctx.update((state) => this.cluster.running.get(this.id)?.step(state, (machine) => machine.input(packet.line)));
    this.cascade = undefined;
  }

  private *whenBooted(ctx: Ctx, step: (state: ProgramState) => void): Flow {
    yield* ctx.sleep(0);
    if (this.hasBooted) ctx.update(step);
  }
}
