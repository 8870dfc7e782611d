/** The web of one world: its host names, and the settings of its nodes' connections. */
import { Attachment } from '../base/attachment.ts';
import type { WebOptions } from '../async/node-api.ts';
import { ConfigError, SetUpError } from '../base/errors.ts';
import { hint } from '../base/nearest.ts';
import { isObject } from '../base/objects.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { minutes, parseDuration, type Duration, type Micros } from '../base/time.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';
import type { Node } from '../world/nodes/node.ts';
import type { World } from '../world/world.ts';

export interface ConnectionSettings {
  readonly keepAlive: Micros | false | undefined;
  readonly giveUpAfter: Micros;
}

type Host = Extract<NonNullable<WebOptions['hosts']>[string], { readonly node: unknown }>;

const HOST: OptionFields<Host> = { node: 'a node or its name', http2: true };
const HOSTS = 'asyncNodes.hosts';
const HOST_NAME = /^([^\s/:?#@*]+|\[[\da-f:]+\])(:\d+)?$/;
const MAX_LISTED = 10;

function positive(given: Duration, field: string): Micros {
  const length = parseDuration(given, field);
  if (length === 0) throw new ConfigError(field, given, "a positive duration, such as '30s'");
  return length;
}

export class Web {
  readonly world: World;
  readonly settings = new Map<string, ConnectionSettings>();
  /** The nodes that have called `serve` in any boot. */
  readonly servers = new Set<Node>();
  /** The URL of the first request for each node that had never served. */
  readonly unserved = new Map<Node, string>();
  private readonly hosts = new Map<string, string | false>();
  private readonly http2Hosts = new Set<string>();

  constructor(world: World) {
    this.world = world;
  }

  /** @throws ConfigError if an option is invalid. */
  add(node: string, { hosts = {}, keepAlive, giveUpAfter = minutes(15) }: WebOptions): void {
    this.settings.set(node, {
      keepAlive:
        keepAlive === undefined || keepAlive === false ? keepAlive : positive(keepAlive, 'asyncNodes.keepAlive'),
      giveUpAfter: positive(giveUpAfter, 'asyncNodes.giveUpAfter'),
    });
    if (!isObject(hosts) || Array.isArray(hosts))
      throw new ConfigError(HOSTS, hosts, "an object such as { 'api.example.com': 'server' }");
    for (const [name, given] of Object.entries(hosts)) {
      const field = `${HOSTS}['${name}']`;
      const isLong = isObject(given) && !('id' in given);
      const { node: target, http2 = false } = isLong
        ? checkOptions(given as Host, HOST, field)
        : { node: given as Host['node'] };
      if (typeof http2 !== 'boolean') throw new ConfigError(`${field}.http2`, http2, 'true or false');
      if (http2) this.http2Hosts.add(name.toLowerCase());
      this.addHost(name.toLowerCase(), isObject(target) ? target.id : target);
    }
  }

  private addHost(name: string, target: string | false): void {
    const field = `${HOSTS}['${name}']`;
    if (!HOST_NAME.test(name))
      throw new ConfigError(HOSTS, name, "a host name without a scheme or a path, such as 'api.example.com'");
    if (target !== false && typeof target !== 'string')
      throw new ConfigError(field, target, 'a node, its name, or false for a host that is unreachable');
    if ((this.hosts.get(name) ?? target) !== target)
      throw new ConfigError(field, target, `${this.hosts.get(name)}, as for other nodes: all have the same host names`);
    this.hosts.set(name, target);
  }

  /** Call it when all nodes exist. */
  checkHosts(): void {
    const names = this.world.nodes.map(({ id }) => id);
    for (const [name, target] of this.hosts)
      if (target !== false && !names.includes(target))
        throw new ConfigError(`${HOSTS}['${name}']`, target, `the name of a node${hint(target, names)}`);
  }

  /** Returns the node of a URL, false if its host is unreachable, and otherwise the error in the set-up. */
  resolve(url: URL): Node | false | SetUpError {
    const { world } = this;
    const name = this.hosts.get(this.hostOf(url)) ?? url.hostname;
    if (name === false) return false;
    return world.find(name) ?? world.nodes.find(({ id }) => id.toLowerCase() === name) ?? this.notServed(url.href);
  }

  speaksHttp2(url: URL): boolean {
    return this.http2Hosts.has(this.hostOf(url));
  }

  /** A name with a port takes precedence. */
  private hostOf({ protocol, hostname, port }: URL): string {
    const withPort = `${hostname}:${port || (protocol.endsWith('s:') ? 443 : 80)}`;
    return this.hosts.has(withPort) ? withPort : hostname;
  }

  notServed(href: string): SetUpError {
    const { hostname } = new URL(href);
    const models = this.world.nodes.filter((node) => asyncTraitsOf(node) === undefined);
    const nodes = [...this.servers, ...models].map(({ id }) => id);
    const served = [...nodes, ...[...this.hosts].flatMap(([name, id]) => (id && nodes.includes(id) ? name : []))];
    const list = served.length === 0 ? 'none is so far' : `these are: ${served.slice(0, MAX_LISTED).join(', ')}`;
    const isNode = this.world.find(hostname) !== undefined;
    const alias = isNode ? '' : ` pass { hosts: { '${hostname}': '${nodes[0] ?? '<node>'}' } } to asyncNodes,`;
    const remedy = `Call node.serve on its node,${alias} or declare it unreachable with { hosts: { '${hostname}': false } }`;
    return new SetUpError(`the host of ${href}`, hostname, `one that is served, and ${list}. ${remedy}`);
  }
}

const webs = new Attachment<World, Web>();

export const webOf = (world: World): Web => webs.getOrInsertComputed(world, () => new Web(world));
