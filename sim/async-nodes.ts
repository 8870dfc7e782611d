/** Nodes whose code is an async function. sim/async/ runs their event loops, and sim/web/ gives them the web's APIs. */
import { defaultChecksOf, type AsyncDefaultChecks } from './async/hangs.ts';
import { isGenerator } from './async/incarnation.ts';
import { actorOf, type Main } from './async/node-actor.ts';
import type { AnyProtocol, AsyncNode, Untyped, WebOptions } from './async/node-api.ts';
import { callerFolder, mainOfFile } from './async/node-file.ts';
import { copyData } from './async/payloads.ts';
import { ConfigError } from './base/errors.ts';
import { isObject } from './base/objects.ts';
import { oneOf } from './base/one-of.ts';
import { checkOptions, type OptionFields } from './base/options.ts';
import type { WorldBuilder } from './run/scenario.ts';
import { runPage } from './web/browser-events.ts';
import { browserGlobals } from './web/browser.ts';
import { addToWeb, withWeb } from './web/set-up.ts';
import type { Actor, NodeRef } from './world/actors/actor.ts';
import { ASYNC_NODE, type AsyncTraits } from './world/event-loop.ts';
import type { NodeOptions } from './world/nodes/node.ts';
import type { World } from './world/world.ts';

/** The file that has a node's code. It and its imports are evaluated for each node, at each boot. */
export interface NodeFile {
  /**
   * The path of the file, from the file that calls `asyncNodes`, or its URL. Its default export is the node's function:
   * `async (node, config) => …`.
   */
  readonly main: string | { readonly href: string };
  /**
   * Plain data, such as the scenario's parameters. Each boot gets a copy.
   * @defaultValue undefined
   */
  readonly config?: unknown;
  /**
   * Makes the node a browser tab at `http://localhost/`. It gets the browser's builds of packages, and globals such as `window`.
   * A crash closes the tab, which keeps `localStorage` and IndexedDB. A `kill` can lose the last 5 s of `localStorage`.
   * @defaultValue `false`
   */
  readonly browser?: boolean;
}

/** The options of `asyncNodes`. */
export interface AsyncNodeOptions<S = Untyped>
  extends
    WebOptions,
    Pick<NodeOptions<never, never>, 'zone' | 'region' | 'component' | 'disk' | 'clock' | 'ntp' | 'bootTime'> {
  /**
   * The effect of `process.exit` and `process.abort`: the run fails, the node stays down, or it boots again after its `bootTime`.
   * An exit loses the node's memory, but no write.
   * @defaultValue `'fail'`
   */
  readonly onExit?: 'fail' | 'stop' | 'restart';
  /**
   * An operation that never ends fails the run, unless this is `false`. An object also sets how long to wait.
   * @defaultValue `true`
   */
  readonly defaultChecks?: boolean | AsyncDefaultChecks;
  /**
   * Returns the node's current phase, such as `leader`. Reports show it, and a search aims faults at its changes.
   * @defaultValue The role.
   */
  readonly phase?: (state: Partial<S>) => string;
}

const FILE: OptionFields<NodeFile> = { main: "the path of a file, such as './peer.ts'", config: true, browser: true };
const OPTIONS: OptionFields<AsyncNodeOptions> = {
  zone: true,
  region: true,
  component: true,
  disk: true,
  clock: true,
  ntp: true,
  bootTime: true,
  onExit: true,
  defaultChecks: true,
  phase: true,
  hosts: true,
  keepAlive: true,
  giveUpAfter: true,
};

function mainOf(world: World, given: unknown): Main {
  if (isGenerator(given)) throw new ConfigError('asyncNodes: main', 'a generator function', 'an async function');
  if (typeof given === 'function') return (node) => given(node);
  if (!isObject(given))
    throw new ConfigError('asyncNodes: main', given, "an async function, or a file as in { main: './peer.ts' }");
  const { main, config, browser = false } = checkOptions(given as NodeFile, FILE, 'asyncNodes');
  if (typeof browser !== 'boolean') throw new ConfigError('asyncNodes.browser', browser, 'true or false');
  const origin = { folder: callerFolder(), field: 'asyncNodes.main', parameter: 'node', isBrowser: browser };
  const load = mainOfFile(world, main, origin);
  if (!browser) return (node, { loop }) => load(loop)(node, copyData(loop, config, 'the option', 'config'));
  return (node, { loop }) =>
    runPage(loop, () => load(loop, browserGlobals(loop))(node, copyData(loop, config, 'the option', 'config')));
}

/**
 * Adds nodes that run an async function at every boot, and returns their references. A crash ends it, with all its timers and
 * promises. The nodes share the variables around an inline function, so prefer a file for code that has module state.
 * `options` may be a function of the node's name.
 * @throws ConfigError if an argument is invalid, or the file cannot be compiled.
 */
export function asyncNodes<S = Untyped, P = AnyProtocol>(
  world: WorldBuilder,
  role: string,
  ids: readonly (string | NodeRef)[],
  main: ((node: AsyncNode<S, P>) => unknown) | NodeFile,
  options: AsyncNodeOptions<S> | ((id: string) => AsyncNodeOptions<S>) = {},
): NodeRef<P, Partial<S>>[] {
  if (isObject(options) && 'browser' in options)
    throw new ConfigError('asyncNodes: options', 'browser', "it beside the file: { main: './page.ts', browser: true }");
  if (typeof options !== 'function') checkOptions(options, OPTIONS, 'asyncNodes');
  if (typeof world?.node !== 'function')
    throw new ConfigError('asyncNodes: world', world, 'the world that build receives');
  if (typeof role !== 'string' || role === '') throw new ConfigError('asyncNodes: role', role, "a name such as 'peer'");
  if (!Array.isArray(ids) || ids.length === 0)
    throw new ConfigError('asyncNodes: ids', ids, "a list of names, such as ['a', 'b']");
  const names = ids.map((id: string | NodeRef) => (isObject(id) ? id.id : id));
  const actor = actorOf(world as World, role, names, withWeb(mainOf(world as World, main)));
  return names.map((name) => {
    const given = typeof options === 'function' ? options(name) : options;
    const {
      onExit = 'fail',
      phase,
      defaultChecks,
      hosts,
      keepAlive,
      giveUpAfter,
      ...rest
    } = checkOptions(given, OPTIONS, 'asyncNodes');
    oneOf(onExit, ['fail', 'stop', 'restart'], 'asyncNodes.onExit');
    if (phase !== undefined && typeof phase !== 'function')
      throw new ConfigError('asyncNodes.phase', phase, 'a function that returns the phase of a state');
    const traits: AsyncTraits = {
      isInline: typeof main === 'function',
      main,
      mayExit: onExit !== 'fail',
    };
    const restarts = onExit === 'restart' && { supervisor: { first: 0 } };
    const own = { ...actor, ...(phase && { phase }), [ASYNC_NODE]: traits };
    Object.assign(own, defaultChecksOf(world as World, name, defaultChecks));
    Object.assign(own, addToWeb(world as World, name, { hosts, keepAlive, giveUpAfter }));
    return world.node(name, { ...rest, ...restarts, actor: own as unknown as Actor<Partial<S>, P> });
  });
}
