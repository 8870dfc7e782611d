/** Gives async nodes the web's APIs. */
import type { Main } from '../async/node-actor.ts';
import type { WebOptions } from '../async/node-api.ts';
import { SET_UP_PROBLEMS, type ReportsSetUp } from '../check/core/set-up-problems.ts';
import type { World } from '../world/world.ts';
import { defineGlobals } from './globals.ts';
import { WebNode } from './web-node.ts';
import { webOf } from './web.ts';

/** Returns a node's function that has the web's APIs. */
export const withWeb =
  (main: Main): Main =>
  (node, incarnation) => {
    incarnation.loop.web = new WebNode(incarnation);
    return main(node, incarnation);
  };

/**
 * Returns the field with which the actor of a node reports a request for a host that it never serves.
 * @throws ConfigError if an option is invalid.
 */
export function addToWeb(world: World, name: string, options: WebOptions): ReportsSetUp {
  const web = webOf(world);
  const { beforeBoot } = world.guards;
  const prepare = (): void => {
    web.checkHosts();
    world.cleanUps.push(defineGlobals());
    beforeBoot?.();
  };
  if (web.settings.size === 0) world.guards.beforeBoot = prepare;
  web.add(name, options);
  return {
    [SET_UP_PROBLEMS]() {
      const node = world.named(name);
      const href = web.unserved.get(node);
      // A fault may have kept the node from getting that far.
      if (href === undefined || web.servers.has(node) || node.life > 0 || node.status !== 'up') return undefined;
      if (node.disk.unsynced === 0) throw web.notServed(href);
      return { warnings: [`requests for ${href} still wait for ${name} to call node.serve`] };
    },
  };
}
