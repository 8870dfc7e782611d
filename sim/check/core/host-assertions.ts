/** Provides `orrery/assert` to the code that runs on the host: async nodes, actors, `build` and checks. */
import { callerPlace } from '../../base/source-line.ts';
import { nodeModule } from '../../world/host/calls.ts';
import type { World } from '../../world/world.ts';
import { assertionLogOf, type Assertion } from './assertions.ts';

interface Realm {
  orrery?: { assert(...assertion: Assertion): void };
}

interface Vm {
  runInThisContext(code: string): Realm;
}

/** The frames of `locate`, `record`, `assert` and the function that the user's code called. */
const OWN_FRAMES = 4;

let realms: readonly Realm[] | undefined;

/** Under Jest, the engine has the test's globals, and the `orrery/assert` that a node's file loads has Node's own. */
function allRealms(): readonly Realm[] {
  const main = (nodeModule('node:vm') as Vm | undefined)?.runInThisContext('globalThis');
  return [...new Set([globalThis as Realm, main ?? (globalThis as Realm)])];
}

const now = (effect: () => void): void => effect();

function assert(world: World, ...assertion: Assertion): void {
  const { host, isObserving } = world.guards;
  // Only some runs take snapshots, so a `toJSON` must not affect the verdicts.
  if (isObserving || host?.node?.eventLoop?.process.hasExited === true) return;
  const locate = (): { place: string | undefined } => ({ place: callerPlace(new Error('an assertion'), OWN_FRAMES) });
  assertionLogOf(world).record({ node: host?.node?.id, locate, out: now }, assertion);
}

/** Defines the global `orrery` until the world's `cleanUps` run. A check can start a run inside another. */
export function provideAssertions(world: World): void {
  const own = { assert: assert.bind(undefined, world) };
  for (const realm of (realms ??= allRealms())) {
    const outer = realm.orrery;
    realm.orrery = own;
    world.cleanUps.push(() => (outer === undefined ? delete realm.orrery : (realm.orrery = outer)));
  }
}
