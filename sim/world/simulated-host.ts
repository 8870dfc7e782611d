/**
 * The time, randomness and console that ordinary code gets during a run. A handler gets those of its node. Other code, such
 * as a check that reads a library's object, gets true time and a separate stream.
 */
import { canonicalJson } from '../base/json.ts';
import { isObject } from '../base/objects.ts';
import { sourceLine } from '../base/source-line.ts';
import type { Micros } from '../base/time.ts';
import { RandomStream } from '../random/stream.ts';
import { actorWarning, type ActorWarning } from './actor-warning.ts';
import type { Node } from './node.ts';
import type { PrintedLine } from './output.ts';
import { Snapshots } from './snapshots.ts';
import type { World } from './world.ts';

/** 2030-01-01T00:00:00Z, the default start of programs too. */
const EPOCH_MS = 1_893_456_000_000;
/** The number of calls of each asynchronous function whose source is looked up. */
const TRACED_CALLS = 4;

export class SimulatedHost {
  readonly warnings: ActorWarning[] = [];
  private readonly world: World;
  private readonly streams = new Map<Node | undefined, RandomStream>();

  constructor(world: World) {
    this.world = world;
  }

  /** The node whose code is running. */
  get node(): Node | undefined {
    const { world } = this;
    if (world.guards.isObserving) return undefined;
    const isHandling = world.inStep || world.sender >= 0;
    return world.runningFlow?.node ?? world.booting ?? (isHandling ? world.nodes[world.queue.node] : undefined);
  }

  /** Outside handlers, a world of the library's models leaves the host as it is. */
  get applies(): boolean {
    return this.world.guards.hasCustomActors || this.node !== undefined;
  }

  get unixMs(): number {
    return EPOCH_MS + Math.floor((this.node?.clock.wall ?? this.world.now) / 1_000);
  }

  get monotonic(): Micros {
    return Math.floor(this.node?.clock.monotonic ?? this.world.now);
  }

  /** It is not `ctx.random`, so that a library does not change the actor's own samples. */
  get random(): RandomStream {
    const { node, world } = this;
    const known = this.streams.get(node);
    if (known?.seed === world.seed) return known;
    const stream = new RandomStream(world.seed, node === undefined ? 'host' : `host/${node.id}`);
    this.streams.set(node, stream);
    return stream;
  }

  print(stream: PrintedLine['stream'], values: readonly unknown[]): void {
    const { node, world } = this;
    if (world.isScreening || world.guards.isObserving) return;
    const text = formatted(values, new Snapshots(node ?? (world.nodes[0] as Node)));
    world.output.print({ at: world.now, node: node?.id ?? '(checks)', stream, text });
    if (node !== undefined) world.trace?.at('note', node, `${stream}: ${text}`, world.queue.currentCause);
  }

  /** Warns that a handler uses a promise or a timer of the host. */
  warnAsync(name: string): void {
    const { node, warnings } = this;
    if (node === undefined || warnings.filter(({ subject }) => subject === name).length >= TRACED_CALLS) return;
    const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
    // The user's line may be below many frames of a library.
    Reflect.set(Error, 'stackTraceLimit', 40);
    const site = new Error(name);
    Reflect.set(Error, 'stackTraceLimit', limit);
    // `process.stdout.write` defers its own clean-up.
    if (site.stack?.includes('node:internal/streams/writable') === true) return;
    const text = `an actor or its library uses ${name}, whose callback cannot run during a simulation, so the verdicts may be wrong: use a flow or ctx.setTimer, or run asynchronous code as a program with machines()`;
    warnings.push(actorWarning('host-async', name, sourceLine(site), text));
  }
}

/** Formats the arguments of `console.log`. Objects become JSON, which is the same on every host. */
function formatted(values: readonly unknown[], snapshots: Snapshots): string {
  const [first, ...rest] = values.length === 0 ? [''] : values;
  const show = (value: unknown): string =>
    isObject(value) && !(value instanceof Error) ? canonicalJson(snapshots.take(value)) : String(value);
  const substitute = (mark: string): string => (rest.length === 0 ? mark : mark === '%%' ? '%' : show(rest.shift()));
  const head = typeof first === 'string' ? first.replace(/%[sdifjoO%]/g, substitute) : show(first);
  return [head, ...rest.map(show)].join(' ');
}
