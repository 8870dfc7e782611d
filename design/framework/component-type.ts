/** The interface that each file in `design/components` implements. Code outside that folder uses these traits and never the name of a type. */
import type { Micros } from '../../sim/index.ts';
import type { TargetLocator } from '../../models/client/target-locator.ts';
import type { LagSource } from '../checks/consumer-lag.ts';
import type { ActionDesign, ComponentDesign, Design, Values } from '../core/design.ts';
import type { Field } from '../core/field.ts';
import type { Term } from '../core/terms.ts';
import type { Holding } from '../ledger/account.ts';
import type { BacklogSource } from '../ledger/backlog.ts';
import type { Handover } from '../ledger/handovers.ts';
import type { ActionHandler } from './actions.ts';
import type { CheckContext, ComponentCheck, Located } from './component-checks.ts';
import type { Preset } from './preset.ts';
import type { Hop, Routes } from './routes.ts';
import type { AnyNodeOptions, Site, Topology } from './site.ts';
import type { Inconsistency, Validation } from './validation.ts';

/** A component of a design, together with its type. */
export interface Component extends ComponentDesign {
  readonly type: ComponentType;
  /** The values of its preset, which `valueOf` prefers to the defaults of the fields. */
  readonly defaults?: Values;
}

/** Everything that the YAML language knows about one type of component. */
export interface ComponentType
  extends
    Term,
    LanguageTraits,
    NodeTraits,
    WorkloadTraits,
    RoutingTraits,
    LedgerTraits,
    CheckTraits,
    TimelineTraits,
    MonitoringTraits {}

/** How a design writes the component, and which designs are valid. */
interface LanguageTraits {
  /** One to three full sentences for the reference manual. */
  readonly description: string;
  /** The fields of this type. Every type also has the fields in `PLACEMENT`. */
  readonly fields: readonly Field[];
  /** The synonyms that also select the defaults of a product. */
  readonly presets?: readonly Preset[];
  /** Returns the traits of a component whose fields or calls change its nature, as a call makes a cache read-through. */
  formOf?(component: ComponentDesign): ComponentType | undefined;
  /** The calls that it may make. If absent, it makes none. */
  readonly calls?: CallRules;
  /** If no component may call it, the advice that completes the error message. */
  readonly notCallable?: string;
  /** Returns an error message if this particular caller may not call the component. */
  rejectCaller?(caller: Component, component: Component, design: Validation): string | undefined;
  /** Returns the errors that involve several fields or components. Fields may be missing, because invalid ones have no value. */
  validate?(component: Component, design: Validation): readonly Inconsistency[];
  /** Returns the component's contribution to totals that have a limit, such as the number of requests in a run. */
  usage?(component: Component, design: Design): readonly Usage[];
  /** Returns its values together with those that follow from other fields or components, such as the number of spare nodes. */
  derive?(component: Component, all: readonly Component[]): Values;
  /** The clocks that its model reads although they decide nothing within hours. A fault on them causes a warning. */
  readonly ignoresClocks?: readonly ('wall' | 'monotonic')[];
  /** Returns how it uses the priority of requests, if it does. */
  priorityUse?(component: Component): PriorityUse | undefined;
  /** Says how to consume it, if a component of another type tries to. */
  readonly consumers?: string;
}

/** The nodes that the component becomes, and how callers reach them. */
interface NodeTraits {
  /** Whether the instances in one location have the same options, so that `build` is called once for all of them. */
  isUniform?(component: Component, site: Site): boolean;
  /** Returns the options of one node. `index` counts the instances from 0. */
  build(component: Component, site: Site, index: number): AnyNodeOptions;
  /** Additional nodes that come with the component. The companion `brokers` of `orders` is named `orders.brokers`. */
  readonly companions?: Readonly<Record<string, Companion>>;
  /** Returns the components to which each node has one ordered connection instead of a pool. */
  multiplexes?(component: Component): readonly string[];
  /** Returns whether a provider runs it on machines that the design does not show, so that it never crashes as a whole. */
  isManaged?(component: Component): boolean;
  /** Its instances elect a leader, and callers stay with the instance that responds. */
  readonly isConsensusGroup?: true;
  /** Any instance serves any request, and callers try the next one if a connection fails. */
  readonly isLeaderless?: true;
  /** Callers send each key to one of its instances. */
  readonly spreadsKeys?: true;
  /** Present if it passes no requests on. Returns the means by which a client finds the nodes to call instead. */
  locator?<P>(component: Component, site: Site): TargetLocator<P>;
}

/** The requests that the component sends or serves. */
interface WorkloadTraits {
  /** Returns the names of its endpoints. A request selects one with its `endpoint` field. */
  endpoints?(component: Component): readonly string[];
  /** Present if the component is a client group, which generates user requests. */
  readonly clients?: {
    readShare(component: Component): number;
    /** Returns whether the design asks for reads explicitly, so that they are sent even if no store serves them. */
    specifiesReads(component: Component): boolean;
    /** Returns whether each user waits for a response before the next request. */
    isClosedLoop(component: Component): boolean;
    /** Returns the time at which it stops sending requests in a run that ends at `end`. */
    stopsAt(component: Component, end: Micros): Micros;
    /** Returns the endpoints that its requests name. `''` stands for requests that name none. */
    endpoints(component: Component): readonly string[];
  };
  /** It runs jobs from the component that it `consumes`, or creates its own jobs if that field is not set. */
  readonly runsJobs?: true;
  /** The field that names the queue, log or stream that it consumes. */
  readonly consumes?: Field<string | undefined>;
  /** It holds key-value data. Clients that wait for it send reads and writes. */
  readonly storesValues?: true;
  /** Present if it has locks and conditional writes. Returns whether it also protects an `update` that asks for neither. */
  isolatesUpdates?(component: Component): boolean;
  /** Each request has a side effect. Clients that wait for it, and for no store, send commands instead of reads and writes. */
  readonly hasEffects?: true;
  /** It responds as soon as it has stored a request, which other components process later. This implies `hasEffects`. */
  readonly buffers?: true;
  /** It can be the `cache` of a call. */
  readonly isCache?: true;
}

/** Where a request goes after the component. */
interface RoutingTraits {
  /** Returns the names of the partitions that it spreads keys over. */
  partitions?(component: Component): readonly string[];
  /** It publishes a new event for each request, so consumers store the request under its id instead of its key. */
  readonly rekeys?: true;
  /** It sends each request to only one of its callees. */
  readonly picksOneCallee?: true;
  /** Returns whether it may send the requests for an endpoint to this callee. By default it may. */
  routes?(component: Component, endpoint: string, callee: string): boolean;
  /** Each message that it holds goes to only one of the components that come next. */
  readonly sharesWork?: true;
  /** The requests that it passes on name no endpoint. */
  readonly dropsEndpoint?: true;
  /** Returns where a write goes next, if not to `usual`, which are its callees and consumers. */
  forward?(component: Component, routes: Routes, usual: readonly Hop[]): readonly Hop[];
}

/** How the ledger follows acknowledged work through the component. */
interface LedgerTraits {
  /** Present if a request can be acknowledged before this component has passed it on. `target` is the component that is checked. */
  handover?(component: Component, context: CheckContext, target: string): Handover | undefined;
  /** Present if requests can owe it writes, messages or effects. Returns how the ledger reads them. */
  holding?(subject: Located): Holding | undefined;
  /** Returns where the component holds accepted work that is still pending at the end of a run. */
  backlog?(component: Component, context: CheckContext): BacklogSource;
}

/** The checks that apply to the component. */
interface CheckTraits {
  /** The checks that can be evaluated for it, by name. */
  readonly checks?: Readonly<Record<string, ComponentCheck>>;
  /** The other checks that can name it as their scope. */
  readonly isScopeOf?: readonly string[];
  /** The checks that are valid only in a design that has a component of this type. */
  readonly isRequiredBy?: readonly string[];
  /** Present if it consumes a log, a stream or an outbox. Returns where its messages come from, so that its lag is measured. */
  lag?(component: Component, topology: Topology): LagSource;
}

/** How the component changes during a run, by itself or through an operator. */
interface TimelineTraits {
  /** Returns the periods in which it disturbs the system by design, such as traffic spikes. The `recovery` check treats them like faults. */
  disturbances?(component: Component): readonly { readonly at: Micros; readonly until: Micros }[];
  /** Returns the events that its fields schedule, so that late ones can be reported. */
  schedule?(component: Component): readonly ScheduledEvent[];
  /** The operator actions that can name it. */
  readonly actions?: readonly ActionHandler[];
  /** Returns the actions that its own fields stand for, such as the steps of a rate limit. */
  impliedActions?(component: Component): readonly ActionDesign[];
  /** Returns the length of the windows in which it collects work. */
  window?(component: Component): Micros;
  /** Returns whether it starts with a supply that a constant load can use up, such as stock or the tokens of a quota. */
  hasReserve?(component: Component): boolean;
}

/** How failures at or behind the component are detected and repaired. */
interface MonitoringTraits {
  /** Present if it waits for its calls before it responds to a read, so that a monitor's probe passes through it. */
  readonly probes?: ProbeRules;
  /** Returns the fields that decide how long the failure of one of its nodes lasts, each with a short value, as in YAML. */
  failoverTimers?(component: Component): readonly (readonly [field: Field<Micros | undefined>, fast: string])[];
  /** Returns how long it serves a cached response, during which a monitor cannot see a failure behind it. */
  cacheTtl?(component: Component): Micros;
  /** Returns the time within which the failures that it detects are repaired. Undefined if it triggers no repairs. */
  repairTime?(component: Component): Micros | undefined;
}

/** A component either orders requests by their priority, or has a limit for each priority. */
export type PriorityUse = 'orders' | 'limits';

export interface ScheduledEvent {
  readonly field: Field;
  readonly at: Micros;
  /** The subject of messages, such as `the release`. */
  readonly label: string;
  /** The checks would pass without testing the design if the run ended first, so that is an error. */
  readonly isRequired?: true;
}

export interface CallRules {
  /** The required number of callees. By default, any number is valid. */
  readonly count?: 'exactly one' | 'at least one' | 'at most one';
  /** The types that it may call. By default, it may call all callable types. */
  readonly only?: readonly string[];
  /** The call options that it supports besides `connections`. By default, it supports all if it `routesToShards`, and otherwise the basic ones. */
  readonly options?: readonly Field[];
  /** It can route a request to the shard that holds its key. */
  readonly routesToShards?: true;
}

export interface ProbeRules {
  /** Returns whether a read depends on a callee. By default it does, unless the call is optional or not made for reads. */
  needs?(callee: Component): boolean;
  /** Returns whether it keeps using a callee that responds with the errors of its own dependencies. */
  passesOnErrors?(component: Component): boolean;
  /** Whether it tries another instance of a callee after a failure. By default it does if the call has retries. */
  readonly failsOver?: boolean;
}

export interface Companion {
  /** @defaultValue 1 */
  instances?(owner: Component): number;
  /** Returns whether this component has the companion. By default, all have it. */
  isPresent?(owner: Component): boolean;
  /** It is part of the platform: it costs nothing, does not break down, and has a zone of its own. */
  readonly isControlPlane?: true;
  build(owner: Component, site: Site): AnyNodeOptions;
}

/** The amount that one field adds to a limited total. */
export interface Usage {
  /** The name of the total, as in "the design has 2,000 <quantity>". Amounts with the same name are added up. */
  readonly quantity: string;
  readonly limit: number;
  readonly path: string;
  readonly amount: number;
}
