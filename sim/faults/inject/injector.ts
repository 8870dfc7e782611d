/**
 * The injector applies a fault schedule to a world and records the effects. No other code injects faults.
 *
 * Overlapping faults compose: the state at any instant depends only on the faults that are active, not on the order in
 * which they started and ended. Each fault has its own random streams, named by its id, so removing one fault does not
 * change any other random value. A fault that changed no delivery, timer, read or node lifecycle has an effect count of
 * 0.
 */
import { assert } from '../../base/assert.ts';
import { ConfigError } from '../../base/errors.ts';
import { NEVER } from '../../base/time.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import type { Cpu } from '../../world/nodes/cpu.ts';
import type { Disk } from '../../world/disk/disk.ts';
import type { Effect } from '../../world/effect.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { World } from '../../world/world.ts';
import type { Fault } from '../core/fault.ts';
import { replicatedOf } from '../core/replicated.ts';
import { ActiveFault } from './active-fault.ts';
import { injectClockFault } from './clock.ts';
import { injectDiskFault } from './disk.ts';
import { injectBrownOut, injectLoadFault } from './load.ts';
import { injectNetworkFault, isolateNodes } from './network.ts';
import { injectNoisyNeighbour } from './noisy-neighbour.ts';
import { injectBreakdowns, injectNodeFault, injectCorrelated, holdDown } from './node.ts';
import { injectProcessFault } from './process.ts';
import { checkVersion, injectBadVersion } from './release.ts';
import { Factors, Outages } from './outages.ts';
import { schedule, type FaultSchedule } from '../core/schedule.ts';
import { PhaseCoverage } from './phase-coverage.ts';
import { checkTargets, knownTargets, nodesInside } from '../core/targets.ts';
import { checkPoint, injectFaultPoint } from './point.ts';

interface Counted extends Effect {
  readonly id: string;
}

/** The queued end of a fault. */
export interface Ending {
  readonly handle: EventHandle;
  readonly fire: () => void;
}

/**
 * Applies a fault schedule to a world, and counts the effects of each fault. `run` creates one for a scenario's faults.
 */
export class Injector {
  private readonly world: World;
  private readonly planned: FaultSchedule;
  private readonly counts: Counted[];
  readonly outages: Outages;
  readonly cpus = new Factors<Cpu>();
  readonly disks = new Factors<Disk>();
  /** The phases that nodes were in when faults started and ended. */
  readonly sightings: PhaseCoverage;
  private armed = false;

  /**
   * All nodes must already have been added to the world.
   * @throws ConfigError if a fault targets something that does not exist.
   */
  constructor(world: World, planned: FaultSchedule) {
    this.world = world;
    this.planned = schedule(planned);
    this.counts = this.planned.map(({ id }) => ({ id, count: 0 }));
    this.outages = new Outages(world);
    this.sightings = new PhaseCoverage(world);
    const known = knownTargets(world.nodes);
    for (const [i, fault] of this.planned.entries()) {
      checkTargets(fault, `faults[${i}]`, known);
      const step = fault.after ?? fault.until;
      if (step !== undefined) throw new ConfigError(`faults[${i}]`, step, '`at` and `for`: only `run` resolves steps');
      if (fault.kind === 'zone-outage' && nodesInside(fault, world.nodes).length === 0) {
        throw new ConfigError(`faults[${i}].zone`, fault.zone, `a zone of region ${fault.region}`);
      }
      if (fault.kind === 'failover' && replicatedOf(world.named(fault.node)) === undefined)
        throw new ConfigError(
          `faults[${i}].node`,
          fault.node,
          'a service such as postgres({ standby: true }), or redis({ replicas: 1 }) with Sentinels',
        );
      if (fault.kind === 'fault-point') checkPoint(fault, `faults[${i}]`, world.named(fault.node));
      if (fault.kind === 'bad-version') checkVersion(fault, `faults[${i}]`, world.nodes);
    }
  }

  /** The number of effects that each fault has had so far, in schedule order. */
  get effects(): readonly Readonly<Effect & { id: string }>[] {
    return this.counts;
  }

  /** Returns the faults that have had no effect so far. */
  ineffective(): Fault[] {
    return this.planned.filter((_, i) => this.counts[i]?.count === 0);
  }

  /** Schedules the start of every fault as an event, in schedule order. */
  arm(): void {
    assert(!this.armed, 'an injector is armed once');
    this.armed = true;
    for (const [i, fault] of this.planned.entries()) {
      const effect = this.counts[i] as Counted;
      if (fault.at < NEVER) this.world.at(fault.at, { fire: () => void this.begin(fault, effect) });
    }
  }

  /**
   * Returns a new counter for the effects of a fault that is not in the schedule.
   * @internal
   */
  counterFor({ id }: Fault): Effect {
    const effect = { id, count: 0 };
    this.counts.push(effect);
    return effect;
  }

  /** Starts a fault now, and returns the event that ends it, if any. */
  begin(fault: Fault, effect: Effect): Ending | undefined {
    const { world, sightings } = this;
    sightings.look(fault);
    const force = new ActiveFault(world, fault, effect);
    this.apply(fault, force);
    this.notifyObservers();
    if (fault.for === undefined || fault.at + fault.for >= NEVER) return undefined;
    const fire = (): void => {
      sightings.look(fault);
      force.end();
      this.notifyObservers();
    };
    return { handle: world.after(fault.for, { fire }), fire };
  }

  private notifyObservers(): void {
    for (const observer of this.world.observers) observer.disturbed?.();
  }

  private apply(fault: Fault, force: ActiveFault): void {
    const { world, outages } = this;
    const node = (): Node => world.named((fault as { node: string }).node);
    switch (fault.kind) {
      case 'crash':
      case 'restart':
      case 'wipe':
      case 'crash-loop':
      case 'pause':
      case 'stall':
      case 'slow':
      case 'destroy':
        return injectNodeFault(fault, force, node(), outages, this.cpus);
      case 'failover':
      case 'kill':
      case 'terminate':
      case 'rolling-restart':
        return injectProcessFault(fault, force, outages);
      case 'isolate':
        return isolateNodes(force, [node()]);
      case 'zone-outage':
      case 'region-outage':
        return this.takeDown(
          force,
          nodesInside(fault, world.nodes).filter(
            ({ component }) =>
              component?.hostedBy === undefined && !(component?.isManaged && fault.kind === 'zone-outage'),
          ),
          fault.mode,
        );
      case 'correlated':
        return injectCorrelated(fault, force, this.nodesOf(fault), outages);
      case 'breakdowns':
        return injectBreakdowns(fault, force, this.nodesOf(fault), outages);
      case 'noisy-neighbour':
        return injectNoisyNeighbour(fault, force, this.nodesOf(fault), this);
      case 'traffic-spike':
      case 'hot-key':
        return injectLoadFault(fault, force, this.nodesOf(fault));
      case 'bad-version':
        return injectBadVersion(fault, force, this.nodesOf(fault), this);
      case 'fault-point':
        return injectFaultPoint(fault, force, node());
      case 'brown-out':
        return injectBrownOut(fault, force, node(), this.cpus);
      case 'clock-offset':
      case 'clock-step':
      case 'clock-drift':
      case 'clock-freeze':
      case 'ntp-loss':
        return injectClockFault(fault, force, node());
      case 'disk-slow':
      case 'disk-full':
      case 'fsync-fail':
      case 'lost-writes':
      case 'torn-write':
      case 'bit-rot':
        return injectDiskFault(fault, force, node(), this.disks);
      default:
        return injectNetworkFault(fault, force);
    }
  }

  private nodesOf({ nodes }: { readonly nodes: '*' | readonly string[] }): readonly Node[] {
    return nodes === '*' ? this.world.nodes : nodes.map((name) => this.world.named(name));
  }

  private takeDown(force: ActiveFault, nodes: readonly Node[], mode: 'crash' | 'isolate'): void {
    if (mode === 'isolate') isolateNodes(force, nodes);
    else for (const node of nodes) holdDown(force, node, this.outages);
  }
}
