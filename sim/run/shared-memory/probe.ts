/** Follows one run: it lists what the custom nodes do, and keeps some of their outer memory separate. */
import { isObject } from '../../base/objects.ts';
import type { Micros } from '../../base/time.ts';
import { asyncTraitsOf } from '../../world/event-loop.ts';
import { isEngineObject } from '../../world/guards/engine-objects.ts';
import type { MemoryProbe } from '../../world/guards/guards.ts';
import { contentsOf } from '../../world/guards/object-contents.ts';
import { isInstance } from '../../base/values/kinds.ts';
import { replacedFunction, withRealHost } from '../../world/host/calls.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { World } from '../../world/world.ts';
import { Closures } from './closures.ts';
import { OuterMemory } from './outer-memory.ts';
import { SeparateMemory, type Boot } from './separate-memory.ts';

export interface Action {
  readonly node: Node;
  readonly at: Micros;
  /** Such as `sends vote`. */
  readonly what: string;
  readonly data: string;
}

export interface ProbeOptions {
  isSeparate(variable: string): boolean;
  /** The replies that the nodes send instead of their own. */
  readonly replies?: readonly unknown[];
  /** Whether the memory stays as the run leaves it. */
  readonly keepsChanges?: true;
}

/** The run ends early after this many actions, or comparisons of values. */
const MAX_ACTIONS = 50_000;
const MAX_WORK = 20_000_000;
/** A state is listed whenever another node is about to run, but only this often after each boot, and at the end. */
const STATES_PER_BOOT = 50;
const MAX_SHOWN_VALUES = 200;

/** A saved reference to one of these stays the host's. */
const HOST_FUNCTIONS = ['Date.now', 'performance.now', 'process.hrtime', 'process.uptime', 'Math.random'];

export class Probe implements MemoryProbe {
  readonly actions: Action[] = [];
  readonly replies: unknown[] = [];
  readonly memory: SeparateMemory;
  /** The host's functions that the code has saved, each with its variable. */
  readonly saved = new Map<string, string>();
  isCutShort = false;
  private readonly world: World;
  private readonly options: ProbeOptions;
  private readonly boots = new Map<string, Boot & { states: number }>();
  private outer: OuterMemory | undefined = undefined;
  private current: (Boot & { states: number }) | undefined = undefined;
  private hasBegun = false;
  private hasEnded = false;

  constructor(world: World, options: ProbeOptions) {
    this.world = world;
    this.options = options;
    // The objects of an initial state are copied in every run.
    this.memory = new SeparateMemory(options.isSeparate, (object) => world.guards.sharedState.has(object));
  }

  private begin(): void {
    const { world, memory } = this;
    this.hasBegun = true;
    const closures = withRealHost(Closures.open);
    if (closures === undefined) return;
    world.cleanUps.push(() => {
      this.end();
      closures.close();
      if (!this.options.keepsChanges) memory.restore();
    });
    const roots = world.nodes.flatMap((node) => (node.guard ? (asyncTraitsOf(node)?.main ?? node.actor.spec) : []));
    this.outer = withRealHost(() => new OuterMemory(closures, roots, (cell) => memory.add(cell)));
    for (const name of HOST_FUNCTIONS) {
      const variable = this.outer.reached.get(replacedFunction(name));
      if (variable !== undefined) this.saved.set(name, variable);
    }
  }

  enter(node: Node | undefined): void {
    if (!this.hasBegun) this.begin();
    const { current, memory, world } = this;
    const boot =
      node?.guard &&
      this.boots.getOrInsertComputed(`${node.life} ${node.id}`, () => ({ node, life: node.life, states: 0 }));
    if (boot === current || this.hasEnded) return;
    if (current !== undefined && current.states++ < STATES_PER_BOOT) this.listState(current.node);
    withRealHost(() => this.outer?.tidy());
    memory.exchange(current, boot);
    this.current = boot;
    if (this.actions.length > MAX_ACTIONS || memory.work > MAX_WORK)
      this.isCutShort = this.hasEnded = world.queue.isClosed = true;
  }

  /** Lists the final states. Call it before another run starts. */
  end(): void {
    for (const node of this.world.nodes) {
      this.enter(node);
      if (node.guard !== undefined) this.listState(node);
    }
    this.enter(undefined);
    this.hasEnded = true;
  }

  private listState(node: Node): void {
    if (node.status === 'up' || node.status === 'paused') this.acted(node, 'has the state', node.state);
  }

  acted(node: Node, what: string, data: unknown): void {
    if (!this.hasEnded) this.actions.push({ node, at: this.world.now, what, data: this.textOf(data, node) });
  }

  replied<T>(node: Node, message: string, reply: T): T {
    const { replies = [] } = this.options;
    this.acted(node, `replies to ${message}`, reply);
    const index = this.replies.push(this.world.guards.copyFor(node, reply)) - 1;
    return index < replies.length ? (replies[index] as T) : reply;
  }

  /** An outer object that an instance refers to, such as a log for a check, is no part of its value. */
  private textOf(data: unknown, node: Node): string {
    const seen = new Set<unknown>();
    let left = MAX_SHOWN_VALUES;
    const text = (value: unknown, isInInstance: boolean): string => {
      left--;
      if (!isObject(value)) return typeof value === 'function' ? 'a function' : String(value);
      if (seen.has(value) || isEngineObject(value, node) || (isInInstance && this.outer?.reached.has(value)))
        return '…';
      seen.add(value);
      const isInner = isInInstance || (isInstance(value) && !this.outer?.reached.has(value));
      const hidden = this.outer?.privateValuesOf(value).flatMap((item) => ['#', item]) ?? [];
      const contents = hidden.length === 0 ? contentsOf(value) : [...Array.from(contentsOf(value)), ...hidden];
      const items: string[] = [];
      for (let i = 0; i < contents.length && left > 0; i++) items.push(text(contents[i], isInner));
      if (items.length < contents.length) items.push(`${contents.length - items.length} more`);
      if (Symbol.iterator in value && !(value instanceof Map)) return `[${items.join(', ')}]`;
      return `{${items.map((item, i) => (i === 0 ? item : `${i % 2 === 1 ? ':' : ','} ${item}`)).join('')}}`;
    };
    return data === undefined ? '' : text(data, false);
  }
}
