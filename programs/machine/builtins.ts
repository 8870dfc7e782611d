/**
 * Resolves Node's built-in modules for a program: to the machine's own version, to the real module if it is pure, or to
 * a stub that throws.
 */
import { isBuiltin } from 'node:module';
import type { Library } from '../node/library.ts';
import { sharedModule } from '../realm/turn.ts';
import { REFUSED, refusedModule } from './unsupported.ts';

/** These modules have no effects outside the program. */
const PURE: ReadonlySet<string> = new Set([
  ...['assert', 'assert/strict', 'async_hooks', 'buffer', 'constants', 'diagnostics_channel', 'domain', 'events'],
  ...['path', 'path/posix', 'path/win32', 'punycode', 'querystring', 'readline', 'readline/promises'],
  ...['stream', 'stream/promises', 'stream/web', 'stream/consumers', 'string_decoder', 'sys', 'tty', 'url'],
  ...['util', 'util/types', 'v8', 'vm', 'test'],
]);

type Exports = Readonly<Record<string, unknown>>;

/**
 * Returns a resolver of built-in modules. `own` has a factory for each machine-specific module, which is called on
 * first use.
 */
export function makeBuiltins(
  own: Readonly<Record<string, () => unknown>>,
  library: () => Library,
): (request: string) => unknown {
  const made = new Map<string, unknown>();
  const make = (id: string): unknown => {
    if (own[id] !== undefined) return own[id]();
    if (REFUSED[id] !== undefined) return refusedModule(id, sharedModule(`node:${id}`) as Exports);
    return PURE.has(id) ? sharedModule(`node:${id}`) : library()(id);
  };
  return (request) => {
    if (!isBuiltin(request)) return undefined;
    const id = request.replace(/^node:/, '');
    if (!made.has(id)) made.set(id, make(id));
    return made.get(id);
  };
}
