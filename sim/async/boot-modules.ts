/** The modules of Node that keep a registry for the whole process. Each boot of a node's file gets its own. */
import type { Channel } from 'node:diagnostics_channel';
import { builtIn, withModuleCache } from './host-process.ts';

type Name = string | symbol;
type Subscriber = Parameters<Channel['subscribe']>[0];

const TRACING_EVENTS = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'];

function diagnosticsModule(): object {
  const real = builtIn('node:diagnostics_channel');
  const channels = new Map<Name, Channel>();
  const channel = (name: Name): Channel =>
    channels.getOrInsertComputed(name, () => Object.assign(real.channel(Symbol('a channel of a boot')), { name }));
  const traced = (name: string): object =>
    Object.fromEntries(TRACING_EVENTS.map((event) => [event, channel(`tracing:${name}:${event}`)]));
  return {
    ...real,
    channel,
    hasSubscribers: (name: Name) => channel(name).hasSubscribers,
    subscribe: (name: Name, subscriber: Subscriber) => channel(name).subscribe(subscriber),
    unsubscribe: (name: Name, subscriber: Subscriber) => channel(name).unsubscribe(subscriber),
    tracingChannel: (given: string | object) =>
      real.tracingChannel((typeof given === 'string' ? traced(given) : given) as never),
  };
}

export class BootModules {
  /** The modules that the boot has loaded past the bundle, by their paths. */
  private readonly cache: NodeJS.Dict<NodeJS.Module> = Object.create(null);
  private diagnostics: object | undefined = undefined;

  /** Returns the boot's own version of one of Node's modules, if it has one. `name` has no `node:`. */
  builtIn(name: string): object | undefined {
    if (name === 'diagnostics_channel') return (this.diagnostics ??= diagnosticsModule());
    if (name !== 'module') return undefined;
    const createRequire = (file: string | URL): NodeJS.Require => this.requireFrom(file);
    return new Proxy(builtIn('node:module'), {
      get: (real, key) => (key === 'createRequire' ? createRequire : Reflect.get(real, key)),
    });
  }

  /** Returns Node's `require`, with the boot's cache. */
  requireFrom(file: string | URL): NodeJS.Require {
    const real = builtIn('node:module').createRequire(file);
    const require = (id: string): unknown =>
      this.builtIn(id.replace(/^node:/, '')) ?? withModuleCache(this.cache, () => real(id));
    return Object.assign(require, real, { cache: this.cache });
  }
}
