/**
 * Maelstrom's network during one run. It loses messages only in a partition, never duplicates one, and reorders them only
 * if the latency is random. Messages to and from clients have almost no latency.
 */
import {
  compile,
  constant,
  exponential,
  uniform,
  type Context,
  type DistributionSpec,
  type Flow,
  type Micros,
  type NodeRef,
  type Sampler,
  type World,
} from '../../sim/internal.ts';
import { Cascade } from './cascade.ts';
import { Packet } from './packet.ts';
import type { Plan } from './plan.ts';
import type { Message } from './protocol/message.ts';
import { SERVICES } from './services/index.ts';
import { MessageCounts } from './storm.ts';

/** The name of the simulated node that runs all clients. */
export const CLIENTS = 'clients';

/** The latency of a link that has none in Maelstrom. It leaves an instant in which a fault can start. */
const LEAST_LATENCY: Micros = 50;

export type Protocol = Record<string, (packet: Packet) => void>;

/** The reason why a test stopped early. */
export interface Abort {
  readonly kind: 'init' | 'setup' | 'exit' | 'output' | 'address' | 'storm';
  readonly at: Micros;
  readonly node: string;
  readonly sentence: string;
}

function latencyOf({ latency, options }: Plan): DistributionSpec {
  if (latency <= LEAST_LATENCY) return constant(LEAST_LATENCY);
  if (options.latencyDist === 'uniform') return uniform(0, 2 * latency);
  return options.latencyDist === 'exponential' ? exponential({ mean: latency }) : constant(latency);
}

export class MaelstromNetwork {
  readonly counts: MessageCounts;
  abort: Abort | undefined;
  /** Called when a node has restarted, and so needs a new `init`. */
  onRestart: ((node: string) => void) | undefined;
  private readonly world: World;
  private readonly latency: Sampler;
  /** The simulated node for each id. Clients stay here after they have closed, so late replies are harmless. */
  private readonly refs = new Map<string, NodeRef<Protocol>>();
  private readonly clients: NodeRef<Protocol>;
  private readonly servers: readonly string[];
  private nextClient = 0;
  private nextMessage = 0;

  constructor(world: World, plan: Plan) {
    this.world = world;
    this.counts = new MessageCounts(plan.nodes.length, plan.options.maxMessages);
    this.clients = world.ref(CLIENTS);
    this.servers = [...plan.nodes, ...Object.keys(SERVICES)];
    for (const id of this.servers) this.refs.set(id, world.ref(id));
    const latency = latencyOf(plan);
    this.latency = compile(latency);
    const pairs = [...this.refs.values()].flatMap((server) => [
      { from: this.clients, to: server, latency: constant(LEAST_LATENCY) },
      { from: server, to: this.clients, latency: constant(LEAST_LATENCY) },
    ]);
    world.links(plan.latency > LEAST_LATENCY ? { latency, pairs } : { latency });
  }

  get now(): Micros {
    return this.world.now;
  }

  /** Returns the id of a new client. */
  openClient(): string {
    const id = `c${this.nextClient++}`;
    this.refs.set(id, this.clients);
    return id;
  }

  /** Ends the run after the current event. */
  close(): void {
    this.world.queue.isClosed = true;
  }

  /** Ends the run because the test cannot continue. Only the first reason counts. */
  stop(kind: Abort['kind'], node: string, sentence: string): void {
    this.abort ??= { kind, node, sentence, at: this.now };
    this.close();
  }

  /** `cascade` is that of the message to which this one responds, and `line` is the text that a program printed. */
  send(ctx: Context<unknown>, message: Message, cascade = new Cascade(), line?: string): void {
    if (this.abort !== undefined) return;
    const { self } = ctx;
    const to = this.refs.get(message.dest);
    const packet = new Packet(message, this.nextMessage++, cascade, line);
    if (to === undefined || !this.refs.has(message.src))
      return this.stop('address', self.id, this.misaddressed(self.id, packet, to === undefined ? 'dest' : 'src'));
    const storm = this.count(self, to, packet);
    if (storm !== undefined) this.stop('storm', self.id, storm);
    else if (to === self) ctx.spawn(this.loopBack(ctx, to, packet));
    else ctx.send(to, packet.name, packet);
  }

  /** Returns a diagnosis if there is a storm. */
  private count(from: NodeRef, to: NodeRef, packet: Packet): string | undefined {
    if (from === this.clients) return void this.counts.countRequest();
    const role = to === this.clients ? 'client' : Object.hasOwn(SERVICES, to.id) ? 'service' : 'node';
    return this.counts.count(packet, role, this.now);
  }

  /** In Maelstrom, a message to its own sender has the same latency as any other. */
  private *loopBack(ctx: Context<unknown>, self: NodeRef<Protocol>, packet: Packet): Flow {
    yield* ctx.sleep(ctx.random.sample(this.latency));
    ctx.send(self, packet.name, packet);
  }

  private misaddressed(sender: string, { message, name }: Packet, field: 'src' | 'dest'): string {
    const nodes = this.servers.filter((id) => !Object.hasOwn(SERVICES, id));
    const range = nodes.length > 3 ? `${nodes[0]} to ${nodes.at(-1)}` : nodes.join(', ');
    const expected =
      field === 'src'
        ? 'its own id, which it learns from init'
        : `a node (${range}), a service (${Object.keys(SERVICES).join(', ')}) or a client that has sent a request`;
    return `${sender} sent “${name}” with the unknown ${field} ${JSON.stringify(message[field].slice(0, 60))}; expected ${expected}`;
  }
}
