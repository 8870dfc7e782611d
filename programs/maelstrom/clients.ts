/**
 * The clients of a test, and its phases: `init`, the workload's setup, the main phase, and for some workloads a recovery
 * period and final operations. All clients share one simulated node. Each sends one request at a time, to one node.
 */
import {
  CallError,
  defineModel,
  durationText,
  s,
  type Actor,
  type Context,
  type Flow,
  type Micros,
  type Operation,
  type World,
} from '../../sim/internal.ts';
import type { ProgramState } from '../os/machine/state.ts';
import { CLIENTS, type MaelstromNetwork, type Protocol } from './network.ts';
import { stderrText } from './node.ts';
import { Packet } from './packet.ts';
import { START, type Plan } from './plan.ts';
import { excerptOf } from './protocol/json.ts';
import type { Body } from './protocol/message.ts';
import {
  FINAL_PHASE_LIMIT,
  type ClientOperation,
  type Completion,
  type Exchange,
  type Rpc,
  type WorkloadClient,
} from './workloads/workload.ts';

const INIT_TIMEOUT: Micros = s(10);
const RECOVERY: Micros = s(10);
/** The signal that an activity has ended. */
const IDLE = 'idle';

/** An upper bound for the time outside the main phase. A run ends as soon as its clients are done. */
export const OTHER_PHASES: Micros = s(120);

/** A client's identity on the network. */
interface Connection {
  readonly id: string;
  readonly node: string;
  lastMessage: number;
  /** The ids of the requests that timed out, whose replies may still arrive. */
  readonly abandoned: Set<unknown>;
  /** Describes a message that has arrived since the last request, but does not refer to it. */
  mismatch?: string | undefined;
}

const mismatchText = ({ mismatch }: Connection): string => (mismatch === undefined ? '' : `; ${mismatch}`);

interface Slot {
  readonly client: WorkloadClient;
  connection: Connection;
  isBusy: boolean;
}

interface State {
  phase: 'init' | 'main' | 'recovery' | 'final';
}

export class Clients {
  /** The number of simulated crashes of clients. */
  crashes = 0;
  /** The first `mismatch` of a request that timed out. */
  firstMismatch: string | undefined;
  /** True if an order search chooses the order of this run's events. */
  isDirected = false;
  private readonly connections = new Map<string, Connection>();
  private readonly world: World;
  private readonly plan: Plan;
  private readonly network: MaelstromNetwork;
  private readonly clients: readonly WorkloadClient[];
  private slots: readonly Slot[] = [];
  private ctx!: Context<State>;
  /** The time at which the main phase stops starting operations, or 0 before it has begun. */
  private loadEnd: Micros = 0;

  constructor(world: World, plan: Plan, network: MaelstromNetwork) {
    this.world = world;
    this.plan = plan;
    this.network = network;
    this.clients = plan.workload.clients(world.random('workload'));
    // Like a nemesis, an order search disturbs only the main phase, and never the clients' own messages.
    const own = world.ref(CLIENTS).index;
    world.topology.mayDelay = (from, to) => {
      this.isDirected = true;
      return world.now < this.loadEnd && from !== own && to !== own;
    };
  }

  actor(figures: (operations: readonly Operation[]) => Record<string, number | undefined>): Actor<State, Protocol> {
    return defineModel<State, Protocol>({
      role: 'client',
      init: () => ({ phase: 'init' }),
      start: (_state, ctx) => {
        this.ctx = ctx;
        this.network.onRestart = (node) => ctx.spawn(this.initialise(node));
        ctx.spawn(this.test());
      },
      forward: (_name, packet) => this.receive(packet),
      phase: ({ phase }) => phase,
      figures: (_state, { operations }) => figures(operations),
    });
  }

  /** A reply that no client is waiting for is ignored. */
  // oxlint-disable-next-line require-yield
  private *receive(packet: unknown): Flow {
    if (!(packet instanceof Packet)) return;
    const { dest, body } = packet.message;
    const connection = this.connections.get(dest) as Connection;
    const { lastMessage, abandoned } = connection;
    const number = body['in_reply_to'];
    if (number === lastMessage) return void this.ctx.signal(`${dest} ${number}`, body);
    if (abandoned.has(number)) return;
    // The text has no ids, because summaries group the errors by their text.
    const problem =
      number === undefined
        ? 'is missing'
        : typeof number === 'number'
          ? "is not the request's msg_id"
          : 'is not a number';
    connection.mismatch = `the client ignored “${packet.name}”, because its in_reply_to ${problem}`;
  }

  private *test(): Flow {
    const { ctx, network, clients } = this;
    const { nodes, workload } = this.plan;
    yield* ctx.all(nodes.map((node) => this.initialise(node)));
    yield* ctx.all(nodes.map((node) => this.setUp(node)));
    this.slots = clients.map((client, i) => ({
      client,
      connection: this.connect(nodes[i % nodes.length] as string),
      isBusy: false,
    }));
    yield* ctx.sleep(Math.max(0, START - network.now));
    yield* this.mainPhase();
    if (workload.hasFinalPhase) {
      this.enter('recovery');
      yield* ctx.sleep(RECOVERY);
      this.enter('final');
      for (const slot of this.slots) ctx.spawn(this.finalOperations(slot, network.now + FINAL_PHASE_LIMIT));
      yield* ctx.sleep(1);
      yield* this.untilIdle();
    }
    network.close();
  }

  private enter(phase: State['phase']): void {
    this.ctx.update((state) => void (state.phase = phase));
  }

  private connect(node: string): Connection {
    const connection = { id: this.network.openClient(), node, lastMessage: 0, abandoned: new Set() };
    this.connections.set(connection.id, connection);
    return connection;
  }

  private *initialise(node: string): Flow {
    const body = { type: 'init', node_id: node, node_ids: this.plan.nodes };
    const connection = this.connect(node);
    const reply = yield* this.call(connection, { body, timeout: INIT_TIMEOUT });
    if (reply?.['type'] === 'init_ok') return;
    if (reply !== undefined)
      return this.fail('init', node, `replied to init with ${excerptOf(reply)}; expected init_ok`);
    // After a restart, further faults can keep the node from replying.
    if (this.ctx.state.phase !== 'init') return;
    const advice = "It must print a line with the type init_ok, and with the request's msg_id as in_reply_to";
    this.fail(
      'init',
      node,
      `did not reply to init within ${durationText(INIT_TIMEOUT)}${mismatchText(connection)}. ${advice}`,
    );
  }

  private *setUp(node: string): Flow {
    const connection = this.connect(node);
    const setup = this.plan.workload.setup?.();
    if (setup === undefined) return;
    const { outcome, output } = yield* this.exchange(connection, setup);
    if (outcome !== 'ok') this.fail('setup', node, `failed the workload's setup: ${String(output)}`);
  }

  private fail(kind: 'init' | 'setup', node: string, problem: string): void {
    const state = this.world.named(node).state as ProgramState;
    this.network.stop(kind, node, `${node} ${problem}${stderrText(state)}`);
  }

  /** Starts operations at random intervals. If all clients are busy, the next operation waits, as in Jepsen. */
  private *mainPhase(): Flow {
    const { ctx, network } = this;
    const { rate, timeLimit } = this.plan;
    const end = (this.loadEnd = network.now + timeLimit);
    this.enter('main');
    while (rate > 0 && network.now < end) {
      const free = this.slots.filter(({ isBusy }) => !isBusy);
      if (free.length === 0) {
        yield* this.wait(IDLE, end - network.now);
        continue;
      }
      const slot = ctx.random.pick(free);
      ctx.spawn(this.perform(slot, slot.client.next(network.now)));
      yield* ctx.sleep(Math.min(end - network.now, 1 + Math.floor((ctx.random.next() * s(2)) / rate)));
    }
    yield* ctx.sleep(Math.max(0, end - network.now));
    yield* this.untilIdle();
  }

  private *finalOperations(slot: Slot, limit: Micros): Flow {
    while (this.network.now <= limit) {
      const operation = slot.client.final?.(this.network.now);
      if (operation === undefined) return;
      if (operation.delay !== undefined) yield* this.occupy(slot, this.ctx.sleep(operation.delay));
      yield* this.perform(slot, operation);
    }
  }

  /** If the shrinker withholds the operation, the flow ends in `invoked`, and the slot stays free. */
  private *perform(slot: Slot, { invocation, exchange, isCrash }: ClientOperation): Flow {
    const { ctx } = this;
    const { connection } = slot;
    const marks = ctx.state.phase === 'final' ? { essential: true, afterLoad: true } : {};
    const id = isCrash === true ? undefined : ctx.invoked({ ...invocation, ...marks }, connection.id);
    const { outcome, output } = yield* this.occupy(slot, this.exchange(connection, exchange));
    if (id === undefined) {
      this.crashes++;
      ctx.note(`${connection.id} restarts as a new client`);
    } else ctx.completed(id, outcome, output, this.world.ref(connection.node));
    // The operation may still take effect, so the next one belongs to a new client.
    if (outcome === 'info') slot.connection = this.connect(connection.node);
  }

  private *occupy<T>(slot: Slot, activity: Iterable<unknown, T>): Flow<T> {
    slot.isBusy = true;
    const result = yield* activity as Flow<T>;
    slot.isBusy = false;
    this.ctx.signal(IDLE);
    return result;
  }

  private *untilIdle(): Flow {
    while (this.slots.some(({ isBusy }) => isBusy)) yield* this.wait(IDLE, OTHER_PHASES);
  }

  private *exchange(connection: Connection, exchange: Exchange<Completion>): Flow<Completion> {
    connection.mismatch = undefined;
    let step = exchange.next(undefined);
    while (step.done !== true) step = exchange.next(yield* this.call(connection, step.value));
    const { outcome, output } = step.value;
    return outcome === 'ok' ? step.value : { outcome, output: `${String(output)}${mismatchText(connection)}` };
  }

  /** Sends a request. Returns the body of the reply, or undefined after the timeout. */
  private *call(connection: Connection, { body, timeout }: Rpc): Flow<Body | undefined> {
    const { id, node } = connection;
    const number = ++connection.lastMessage;
    this.network.send(this.ctx, { src: id, dest: node, body: { ...body, msg_id: number } });
    const reply = (yield* this.wait(`${id} ${number}`, timeout)) as Body | undefined;
    if (reply === undefined) connection.abandoned.add(number);
    else connection.mismatch = undefined;
    this.firstMismatch ??= connection.mismatch;
    return reply;
  }

  private *wait(signal: string, timeout: Micros): Flow<unknown> {
    try {
      return yield* this.ctx.wait(signal, timeout);
    } catch (error) {
      if (error instanceof CallError) return undefined;
      throw error;
    }
  }
}
