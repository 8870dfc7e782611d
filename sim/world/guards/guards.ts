/** The guards of a world's custom actors, and what they have found. */
import { diagnostic, type Diagnostic, type GapCode } from '../../base/diagnostics/diagnostic.ts';
import { exceptionFor } from '../../base/diagnostics/exceptions.ts';
import { sourceLines } from '../../base/source-line.ts';
import { MODEL, type Actor } from '../actors/actor.ts';
import { ActorGuard } from './actor-guard.ts';
import { actorWarning, mergeActorWarnings, type ActorWarning } from './actor-warning.ts';
import { asyncTraitsOf, type AsyncObserver } from '../event-loop.ts';
import { interceptHost } from '../host/calls.ts';
import { rejectMistakes } from './mistakes.ts';
import type { Node } from '../nodes/node.ts';
import { EngineCopyRules } from './engine-objects.ts';
import { SharedState } from './shared-state.ts';
import { SimulatedHost } from '../host/simulated-host.ts';
import type { World } from '../world.ts';
import { Copier } from '../../base/values/copier.ts';

/** Follows the custom nodes in a run that looks for shared memory. */
export interface MemoryProbe {
  /** Called before the code of a node runs, and with undefined before the engine's. */
  enter(node: Node | undefined): void;
  acted(node: Node, what: string, data: unknown): void;
  /** Returns the reply to send. */
  replied<T>(node: Node, message: string, reply: T): T;
}

export class Guards {
  /** Present while the host's clocks, randomness, timers and console are simulated. */
  host: SimulatedHost | undefined = undefined;
  /** Whether to look for checks whose inputs never change. */
  watchesInputs = true;
  /** The bundled code of the nodes that run a file. */
  readonly fileCode = new Set<string>();
  /** The options that the scenario has not set, and that would try more of an API that its code has used. */
  readonly unsetOptions = new Set<'synchronous' | 'clockSteps'>();
  /** Whether the result lists the fields of the final state. */
  listsState = false;
  /** The number of each role's first waits that get a stack trace. Set it before adding nodes. */
  traces = 0;
  /** What the command line has found in the scenario's source, or while loading it. */
  inSource: Readonly<Record<'mistakes' | 'gaps', readonly ActorWarning[]>> = { mistakes: [], gaps: [] };
  asyncObserver: AsyncObserver | undefined = undefined;
  probe: MemoryProbe | undefined = undefined;
  readonly copier: Copier;
  readonly sharedState = new SharedState();
  hasCustomActors = false;
  hasAsyncNodes = false;
  /** Prepares the process for async nodes. */
  beforeBoot: (() => void) | undefined = undefined;
  /** True while a snapshot is taken. The user's `toJSON` must then not affect the node. */
  isObserving = false;
  private readonly world: World;
  private readonly byRole = new Map<string, ActorGuard>();
  private readonly misuses = new Map<string, ActorWarning>();
  private restoreHost: (() => void) | undefined = undefined;

  constructor(world: World, isRecorded: boolean) {
    this.world = world;
    this.copier = new Copier(new EngineCopyRules(world.nodes, isRecorded));
  }

  /** Returns undefined for the actors of the library and the machines of programs. */
  of(actor: Actor<never, never>): ActorGuard | undefined {
    const model = (actor as { readonly [MODEL]?: unknown })[MODEL];
    if (model === actor || (model !== undefined && actor.process !== undefined)) return undefined;
    let guard = this.byRole.get(actor.role);
    if (guard === undefined) this.byRole.set(actor.role, (guard = new ActorGuard(this.world, actor.role)));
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

  /** Returns a further copy of a payload, for the custom node that receives it. */
  copyFor<T>(receiver: Node, payload: T): T {
    return this.copier.copy(payload, asyncTraitsOf(receiver) === undefined ? 'cloned' : 'kept');
  }

  /** Returns the payload that a model sends to node `to`. A custom actor gets a copy, because it may change it. */
  fromModel(from: Node, to: number, message: string, payload: unknown): unknown {
    const { recorder, nodes } = this.world;
    const receiver = this.hasCustomActors ? nodes[to] : undefined;
    if (receiver?.guard !== undefined) return this.copyFor(receiver, payload);
    recorder?.seal(payload, from.id, message);
    return payload;
  }

  /** Notes a wrong use of the API by a node, once for each role and subject. `site` is a stack with its line. */
  noteMisuse(
    { role }: Node,
    what: string,
    text: string,
    site: Error | undefined,
    code: ActorWarning['code'] = 'async-api',
  ): void {
    const subject = `${role}: ${what}`;
    if (this.misuses.has(subject) || this.isObserving) return;
    this.misuses.set(subject, actorWarning(code, subject, sourceLines(site, new Error(text))[0], text));
  }

  /**
   * Call it only after the last event, like the methods below.
   * @throws MistakeError if the scenario has a mistake.
   */
  rejectMistakes(): void {
    rejectMistakes(this.mistakes(), this.world.exceptions);
  }

  /** Returns the gaps that are not accepted. */
  gaps(): Diagnostic[] {
    return this.allGaps()
      .filter((one) => exceptionFor(this.world.exceptions, one) === undefined)
      .map(({ code, subject, message }) => diagnostic(code as GapCode, subject, message));
  }

  /** Returns the mistakes and gaps that are accepted. */
  warnings(): readonly ActorWarning[] {
    const { exceptions } = this.world;
    const all = [...this.mistakes(), ...this.allGaps()];
    return mergeActorWarnings(all.filter((one) => exceptionFor(exceptions, one) === 'accepted'));
  }

  private mistakes(): ActorWarning[] {
    return mergeActorWarnings([
      ...this.inSource.mistakes,
      ...this.misuses.values(),
      ...this.sharedState.mistakes(),
      ...this.world.topology.mistakes(this.hasAsyncNodes),
      ...[...this.byRole.values()].flatMap((guard) => guard.forgottenWaits()),
    ]);
  }

  private allGaps(): ActorWarning[] {
    return mergeActorWarnings([...this.inSource.gaps, ...(this.host?.gaps() ?? [])]);
  }
}
