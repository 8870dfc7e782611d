/** Traces requests through a design: which components a client's writes reach, and which store serves its reads. */
import type { CallDesign } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { CALL_ENDPOINT, SHARE } from './call-fields.ts';
import { CALL_FOR, isDispensable } from './calls.ts';
import type { Component, ComponentType } from './component-type.ts';
import { fallbackCallee, isStandby } from './resolved-calls.ts';
import { componentName } from './site.ts';

/** Whether a successful request has reached, or will reach, a component. */
export type Reach = 'never' | 'sometimes' | 'always';

const RANK: readonly Reach[] = ['never', 'sometimes', 'always'];

/** Combines routes of which a request takes all. */
export const viaAll = (routes: readonly Reach[]): Reach => RANK.findLast((reach) => routes.includes(reach)) ?? 'never';

/** Combines routes of which a request takes one. */
export const viaOne = (routes: readonly Reach[]): Reach =>
  routes.every((reach) => reach === routes[0]) ? (routes[0] ?? 'never') : 'sometimes';

/** The routes that a write can take from one component. */
export interface NextHops {
  readonly routes: Routes;
  /** Whether the write reaches the target along each call of the component. */
  readonly calls: readonly Reach[];
  /** Returns whether a write that arrives at `next` reaches the target. */
  readonly from: (next: Component) => Reach;
}

interface RouteFilter {
  /** Counts only routes on which the source waits for the target. */
  readonly waited?: boolean;
  /** Counts only routes on which a write keeps its key. */
  readonly keyed?: boolean;
}

type Components = ReadonlyMap<string, Component>;

/** Returns the name of the queue, log or stream that a component consumes. */
export const consumedBy = (component: Component): string | undefined =>
  component.type.consumes && valueOf(component, component.type.consumes);

/** Returns whether `caller` waits, directly or through other components, for one whose type `fits`. */
function waitsFor(
  caller: Component,
  fits: (type: ComponentType) => boolean,
  all: Components,
  seen = new Set<Component>(),
): boolean {
  if (seen.has(caller)) return false;
  seen.add(caller);
  return caller.calls.some(({ to }) => {
    const callee = all.get(to);
    if (callee === undefined) return false;
    return fits(callee.type) || (callee.type.buffers !== true && waitsFor(callee, fits, all, seen));
  });
}

/** Returns whether the requests of a client group are commands, which have an id, instead of reads and writes of keys. */
export const sendsCommands = (clients: Component, all: Components): boolean =>
  clients.type.clients?.specifiesReads(clients) !== true &&
  waitsFor(clients, (type) => type.hasEffects === true || type.buffers === true, all) &&
  !waitsFor(clients, (type) => type.storesValues === true, all);

/** Returns the calls that a request for an endpoint makes, as if the whole component made them. */
const callsFor = ({ calls }: Component, requested: string): readonly CallDesign[] =>
  calls.flatMap(({ endpoint = requested, ...call }) => (endpoint === requested ? [call] : []));

/** Returns the component that all entries name, or undefined if they differ. */
const soleComponent = (all: readonly (Component | undefined)[]): Component | undefined =>
  new Set(all.map((one) => one && componentName(one))).size === 1 ? all[0] : undefined;

export class Routes {
  readonly components: Components;
  private readonly all: readonly Component[];
  private readonly consumers = new Map<string, readonly Component[]>();
  private readonly tables = new Map<string, ReadonlyMap<Component, Reach>>();

  constructor(components: Components) {
    this.components = components;
    this.all = [...components.values()];
    for (const component of this.all) {
      const source = consumedBy(component);
      if (source !== undefined) this.consumers.set(source, [...this.consumersOf(source), component]);
    }
  }

  /** The components that create writes or jobs: clients that do not only read, and workers that have no queue. */
  get writers(): readonly Component[] {
    return this.all.filter((one) =>
      one.type.clients === undefined
        ? one.type.runsJobs === true && consumedBy(one) === undefined
        : this.readShare(one) < 1,
    );
  }

  /** The client groups that send reads. */
  get readers(): readonly Component[] {
    return this.all.filter((one) => one.type.clients !== undefined && this.readShare(one) > 0);
  }

  /** Returns whether the writes of `source` reach the component `target`. */
  reach(source: Component, target: string, { waited = false, keyed = false }: RouteFilter = {}): Reach {
    const endsAt = ({ buffers, rekeys }: ComponentType): boolean => (waited ? buffers : keyed && rekeys) === true;
    const key = `${waited} ${keyed} ${target}`;
    let table = this.tables.get(key);
    if (table === undefined) this.tables.set(key, (table = this.reachTable(target, endsAt)));
    const reach = table.get(source) ?? 'never';
    const endpoints = source.type.clients?.endpoints(source);
    if (reach !== 'sometimes' || endpoints === undefined) return reach;
    const along = this.reachByEndpoint(table, target);
    return viaOne(endpoints.map((endpoint) => along(source, endpoint)));
  }

  /** Refines a table for requests whose endpoint is known, which it is until they are buffered. Such calls form no cycle. */
  private reachByEndpoint(
    table: ReadonlyMap<Component, Reach>,
    target: string,
  ): (from: Component, endpoint: string) => Reach {
    const known = new Map<string, Reach>();
    const along = (component: Component, endpoint: string): Reach => {
      const reach = table.get(component) ?? 'never';
      if (
        reach !== 'sometimes' ||
        componentName(component) === target ||
        component.type.forward !== undefined ||
        component.type.buffers === true
      )
        return reach;
      const key = `${component.name} ${endpoint}`;
      if (!known.has(key)) {
        const calls = callsFor(component, endpoint).map((call) =>
          this.alongCall(call, (next) => along(next, valueOf(call, CALL_ENDPOINT) ?? endpoint)),
        );
        known.set(key, component.type.picksOneCallee === true ? viaOne(calls) : viaAll(calls));
      }
      return known.get(key) as Reach;
    };
    return along;
  }

  /** Returns the components that a write passes on its way to `target`, including `target`. */
  upstreamOf(target: string): readonly Component[] {
    return this.all.filter((one) => this.reach(one, target) !== 'never');
  }

  /** Returns the component that serves the reads of `clients`. Undefined if they read no stored value, or those of several components. */
  readSource(clients: Component): Component | undefined {
    const known = new Map<string, Component | undefined>();
    const from = (component: Component | undefined, endpoint: string): Component | undefined => {
      if (component === undefined || component.type.checks?.['reads'] !== undefined) return component;
      if (component.type.buffers === true) return undefined;
      const key = `${component.name} ${endpoint}`;
      if (known.has(key)) return known.get(key);
      const calls = callsFor(component, endpoint).filter(
        (call) => valueOf(call, CALL_FOR) !== 'writes' && !isDispensable(call),
      );
      // A load balancer sends a read to any backend. A server returns the response to its last call.
      const answering = component.type.picksOneCallee === true ? calls : calls.slice(-1);
      const sourceOf = (call: CallDesign): Component | undefined =>
        this.isConditional(call)
          ? undefined
          : from(this.components.get(call.to), valueOf(call, CALL_ENDPOINT) ?? endpoint);
      known.set(key, soleComponent(answering.map(sourceOf)));
      return known.get(key);
    };
    return soleComponent((clients.type.clients?.endpoints(clients) ?? ['']).map((endpoint) => from(clients, endpoint)));
  }

  consumersOf(name: string): readonly Component[] {
    return this.consumers.get(name) ?? [];
  }

  private readShare(clients: Component): number {
    return sendsCommands(clients, this.components) ? 0 : (clients.type.clients?.readShare(clients) ?? 0);
  }

  /** Iterates to a fixed point, because routes can form a cycle: a worker can feed its own queue. */
  private reachTable(target: string, endsAt: (type: ComponentType) => boolean): ReadonlyMap<Component, Reach> {
    const table = new Map<Component, Reach>();
    const from = (component: Component): Reach => table.get(component) ?? 'never';
    for (let hasChanged = true; hasChanged;) {
      hasChanged = false;
      for (const one of this.all.toReversed()) {
        const reach = componentName(one) === target ? 'always' : endsAt(one.type) ? 'never' : this.onward(one, from);
        hasChanged ||= reach !== from(one);
        table.set(one, reach);
      }
    }
    return table;
  }

  private onward(component: Component, from: NextHops['from']): Reach {
    const { type } = component;
    const calls = component.calls.map((call) => this.alongCall(call, from));
    return (
      type.forward?.(component, { routes: this, calls, from }) ??
      (type.picksOneCallee === true ? viaOne(calls) : viaAll(calls))
    );
  }

  private alongCall(call: CallDesign, from: NextHops['from']): Reach {
    const callee = this.components.get(call.to);
    if (callee === undefined || valueOf(call, CALL_FOR) === 'reads') return 'never';
    const reach = from(callee);
    return reach === 'always' && (isDispensable(call) || this.isConditional(call)) ? 'sometimes' : reach;
  }

  /** Returns whether a successful request may have skipped a call, or used another callee instead. */
  private isConditional(call: CallDesign): boolean {
    return (
      call.endpoint !== undefined ||
      valueOf(call, SHARE) < 1 ||
      isStandby(call) ||
      fallbackCallee(call, this.components) !== undefined
    );
  }
}
