/** To the engine, an async node is an actor whose events are the turns of an event loop. */
import { Attachment } from '../base/attachment.ts';
import { DEFAULT_CHECKS, type DefaultChecks } from '../check/core/default-checks.ts';
import type { Actor } from '../world/actors/actor.ts';
import { ASYNC_NODE, type AsyncTraits } from '../world/event-loop.ts';
import type { World } from '../world/world.ts';
import { Incarnation } from './incarnation.ts';
import type { AnyProtocol, AsyncNode } from './node-api.ts';
import type { NodeLoop } from './node-loop.ts';
import { Turns } from './turns.ts';
import { registryOf } from '../secrets/registry.ts';

export type Main = (node: AsyncNode, incarnation: Incarnation) => unknown;

/** The async nodes of one world. */
interface Runtime {
  /** The current incarnations, by the indices of their nodes. */
  readonly incarnations: Incarnation[];
  /** Set before the nodes boot. */
  turns?: Turns;
}

const runtimes = new Attachment<World, Runtime>();

function runtimeOf(world: World): Runtime {
  return runtimes.getOrInsertComputed(world, () => {
    const runtime: Runtime = { incarnations: [] };
    world.guards.hasAsyncNodes = true;
    const beginTurns = (): void => void (runtime.turns = new Turns(world));
    world.guards.beforeBoot = beginTurns;
    world.observers.push({
      isPartOfSystem: true,
      handled(): void {},
      crashed: ({ index }) => runtime.incarnations[index]?.connections.crashed(),
    });
    return runtime;
  });
}

export function actorOf(world: World, role: string, names: readonly string[], main: Main): Actor<unknown, AnyProtocol> {
  registryOf(world);
  const runtime = runtimeOf(world);
  const all = runtime.incarnations;
  return {
    role,
    init: () => ({}),
    start(_state, { self }): void {
      const incarnation = (all[self.index] = new Incarnation(world.named(self.id), runtime.turns as Turns));
      const node = incarnation.api(names.filter((name) => name !== self.id));
      // Node reports a rejection of the function as unhandled.
      incarnation.loop.run(() => void main(node, incarnation));
    },
    forward: (message, body, { self }) => (all[self.index] as Incarnation).receive(message, body),
  };
}

/** Adds the async node of an exercise. Its code gets the event loop instead of the API, and brings its own default checks. */
export function addHostedNode(
  world: World,
  name: string,
  { isInline, checks }: { readonly isInline: boolean; readonly checks: DefaultChecks },
  main: (loop: NodeLoop) => void,
): void {
  const traits: AsyncTraits = { isInline, isExercise: true, mayExit: false };
  const actor = actorOf(world, name, [name], (_node, { loop }) => main(loop));
  const own = { ...actor, [ASYNC_NODE]: traits, [DEFAULT_CHECKS]: checks };
  world.node<unknown, AnyProtocol>(name, { actor: own });
}
