/**
 * Evaluates Node's own JavaScript library for one machine, on simulated bindings.
 *
 * Modules with side effects (timers, net, dns, http, zlib, fetch) are evaluated separately for each machine, from the
 * sources inside the running Node. Pure modules (events, streams, buffers) are shared.
 */
import { compileFunction } from 'node:vm';
import { KeptRef, SilentRegistry } from '../realm/deterministic-builtins.ts';
import { sharedModule } from '../realm/turn.ts';
import { VirtualDate } from '../realm/virtual-date.ts';
import { bindingOf, primordials } from '../realm/internals.ts';

const FRESH: ReadonlySet<string> = new Set([
  ...['timers', 'internal/timers', 'timers/promises', 'internal/abort_controller'],
  ...['internal/stream_base_commons', 'net', 'internal/js_stream_socket', 'dgram', 'internal/dgram'],
  ...['dns', 'dns/promises', 'internal/dns/utils', 'internal/dns/promises', 'internal/dns/callback_resolver'],
  ...['internal/http', 'http', '_http_agent', '_http_client', '_http_common', '_http_incoming', '_http_outgoing'],
  ...['_http_server', 'https', 'tls', '_tls_wrap', '_tls_common', 'zlib', 'internal/deps/undici/undici'],
]);

const PARAMETERS = ['exports', 'require', 'module', 'process', 'internalBinding', 'primordials'];

type Wrapper = (...given: unknown[]) => void;
type Exports = Readonly<Record<string, unknown>>;

/** Each module is compiled to one function, which is called once per machine. */
const compiled = new Map<string, Wrapper>();

function wrapperOf(id: string): Wrapper {
  let wrapper = compiled.get(id);
  if (wrapper === undefined) {
    const { natives } = bindingOf<{ readonly natives: Readonly<Record<string, string>> }>('builtins');
    wrapper = compileFunction(natives[id] as string, PARAMETERS, { filename: `node:${id}` }) as Wrapper;
    compiled.set(id, wrapper);
  }
  return wrapper;
}

let ours: object | undefined;

/** Returns primordials with the simulated clock and random numbers. Node's library uses these instead of globals. */
function primordialsOfMachines(): object {
  if (ours !== undefined) return ours;
  // Load the real modules first, in Node's order, because shared internal modules have circular references to them.
  for (const id of ['http', 'https', 'tls', 'zlib', 'dns', 'internal/deps/undici/undici']) sharedModule(id);
  ours = Object.create(null, {
    ...Object.getOwnPropertyDescriptors(primordials()),
    ...Object.getOwnPropertyDescriptors({
      Date: VirtualDate,
      DateNow: VirtualDate.now,
      MathRandom: () => Math.random(),
      ...{ WeakRef: KeptRef, SafeWeakRef: KeptRef },
      ...{ FinalizationRegistry: SilentRegistry, SafeFinalizationRegistry: SilentRegistry },
    }),
  }) as object;
  return ours;
}

export interface LibraryOf {
  readonly process: object;
  /** The bindings that replace Node's, by name. */
  readonly bindings: Readonly<Record<string, object>>;
  /** Returns a module that the machine implements itself, such as crypto. */
  readonly own: (id: string) => unknown;
  readonly refusal: (what: string, instead: string) => Error;
}

/** The `require` function of Node's own modules on one machine. */
export type Library = (id: string) => Exports;

export function makeLibrary({ process, bindings, own, refusal }: LibraryOf): Library {
  const cache = new Map<string, { exports: Exports; readonly id: string; loaded: boolean }>();
  const binding = (name: string): object => bindings[name] ?? bindingOf(name);
  const load = (request: string): Exports => {
    const id = request.replace(/^node:/, '');
    if (id === 'crypto' || id === 'perf_hooks') return own(id) as Exports;
    if (!FRESH.has(id)) return sharedModule(id) as Exports;
    const known = cache.get(id);
    if (known !== undefined) return known.exports;
    const module = { exports: {} as Exports, id, loaded: false };
    cache.set(id, module);
    wrapperOf(id).call(undefined, module.exports, load, module, process, binding, primordialsOfMachines());
    module.loaded = true;
    if (id === 'tls') refuseTls(module.exports, refusal);
    return module.exports;
  };
  return load;
}

/** Disables TLS. OpenSSL uses its own random numbers, so an encrypted connection could not be replayed. */
function refuseTls(tls: Exports, refusal: LibraryOf['refusal']): void {
  for (const name of ['connect', 'createServer'])
    Object.assign(tls, {
      [name]: () => {
        throw refusal('TLS', 'use http: or a plain socket between the machines');
      },
    });
}
