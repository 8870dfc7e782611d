/** The guards of a world's custom actors, and their warnings. */
import { exceptionFor } from '../../base/diagnostics/exceptions.ts';
import { MODEL, type Actor } from '../actor.ts';
import { ActorGuard } from './actor-guard.ts';
import { mergeActorWarnings, type ActorWarning } from './actor-warning.ts';
import type { AsyncObserver } from '../event-loop.ts';
import { interceptHost } from '../host/calls.ts';
import type { Node } from '../node.ts';
import { PayloadCopier } from './payload-copier.ts';
import { SharedState } from './shared-state.ts';
import { SimulatedHost } from '../host/simulated-host.ts';
import type { World } from '../world.ts';

export class Guards {
  /** Present while the host's clocks, randomness, timers and console are simulated. */
  host: SimulatedHost | undefined = undefined;
  /** Whether to look for checks whose inputs never change. */
  watchesInputs = true;
  /** The bundled code of the nodes that run a file. */
  readonly fileCode = new Set<string>();
  /** Whether the result lists the fields of the final state. */
  listsState = false;
  /** The number of each role's first waits and reads of the state that get a stack trace. Set it before adding nodes. */
  traces = 0;
  /** The mistakes that the command line has found in the scenario's source, or while loading it. */
  inSource: readonly ActorWarning[] = [];
  asyncObserver: AsyncObserver | undefined = undefined;
  readonly copier: PayloadCopier;
  readonly sharedState = new SharedState();
  hasCustomActors = false;
  hasAsyncNodes = false;
  /** Prepares the process for async nodes. */
  beforeBoot: (() => void) | undefined = undefined;
  /** True while a snapshot is taken. The user's `toJSON` must then not affect the node. */
  isObserving = false;
  private readonly world: World;
  private readonly byRole = new Map<string, ActorGuard>();
  private restoreHost: (() => void) | undefined = undefined;

  constructor(world: World, isRecorded: boolean) {
    this.world = world;
    this.copier = new PayloadCopier(world.nodes, isRecorded);
  }

  /** Returns undefined for the actors of the library and the machines of programs. */
  of(actor: Actor<never, never>): ActorGuard | undefined {
    const model = (actor as { readonly [MODEL]?: unknown })[MODEL];
    if (model === actor || (model !== undefined && actor.process !== undefined)) return undefined;
    let guard = this.byRole.get(actor.role);
    if (guard === undefined) this.byRole.set(actor.role, (guard = new ActorGuard(this.world, actor.role, this.copier)));
    guard.extendsModel ||= model !== undefined;
    this.hasCustomActors = true;
    return guard;
  }

  /** Simulates the host until `releaseHost` is called, or the world's `cleanUps` run. */
  simulateHost(isBesidePrograms = false): void {
    this.host = new SimulatedHost(this.world, isBesidePrograms);
    this.restoreHost = interceptHost(this.host);
    this.world.cleanUps.push(() => this.releaseHost());
  }

  /** Programs call it before they prepare their machines, which needs the real host. */
  releaseHost(): void {
    this.restoreHost?.();
    this.restoreHost = undefined;
  }

  /** Called before the nodes boot. */
  start(): void {
    const { world } = this;
    if (this.hasCustomActors) world.cleanUps.push(() => this.sharedState.release());
    if (this.host !== undefined) this.giveWayToPrograms();
    this.beforeBoot?.();
  }

  /** Programs replace the host's functions in their own way, so actors get only timers there. */
  private giveWayToPrograms(): void {
    const hasPrograms = this.world.nodes.some(({ guard, actor }) => guard === undefined && actor.spec.process);
    if (hasPrograms) this.releaseHost();
    if (this.restoreHost !== undefined) return;
    this.host = undefined;
    if (this.hasCustomActors) this.simulateHost(true);
  }

  /** Returns the warning about a callback that did not run and is not known to be harmless. Call it only after the run. */
  droppedCallback(): ActorWarning | undefined {
    const dropped = mergeActorWarnings([
      ...(this.host?.dropped.drops() ?? []),
      ...this.inSource.filter(({ code }) => code === 'host-async'),
    ]);
    return dropped.find((one) => exceptionFor(this.world.exceptions, one) === undefined);
  }

  /** Returns the payload that a model sends to node `to`. A custom actor gets a copy, because it may change it. */
  fromModel(from: Node, to: number, message: string, payload: unknown): unknown {
    const { recorder, nodes } = this.world;
    if (this.hasCustomActors && nodes[to]?.guard !== undefined) return this.copier.copy(payload);
    recorder?.seal(payload, from.id, message);
    return payload;
  }

  /** Call it only after the run. */
  warnings(): readonly ActorWarning[] {
    return mergeActorWarnings([
      ...[...this.inSource, ...(this.host?.warnings() ?? [])].filter(
        (one) => exceptionFor(this.world.exceptions, one) !== 'intended',
      ),
      ...this.sharedState.warnings(),
      ...[...this.byRole.values()].flatMap((guard) => guard.warnings()),
    ]);
  }
}
