/** Reports features that a simulated machine does not have. */
import { basename } from 'node:path';
import { currentMachine, sharedModule } from '../realm/turn.ts';
import { adviceFor, packageOf, packagesOnStack } from './culprit.ts';
import { reportUnlessProbe } from './probes.ts';
import type { Thread } from './thread.ts';
import { CANNOT_RUN } from '../../os/base/refusals.ts';

/** Creates the error for an unsupported feature, which names the package that used it and says what to do instead. */
export function refusalBy(packages: readonly string[], what: string, instead: string): Error {
  const inner = packages[0];
  const outer = packages.at(-1);
  const user = inner === undefined ? '' : `, which the package ${inner} uses${inner === outer ? '' : ` for ${outer}`},`;
  const message = `${what}${user} ${CANNOT_RUN}: ${adviceFor(packages, instead)}`;
  return Object.assign(new Error(message), { code: 'ERR_ORRERY_UNSUPPORTED' });
}

function record(kind: 'refused' | 'lacksAddon', message: string): void {
  const thread = currentMachine() as Thread | undefined;
  if (thread !== undefined) reportUnlessProbe(thread, () => thread.machine[kind](message));
}

/** Creates that error and records it, because the program may catch it. */
export function refusal(what: string, instead: string, packages: readonly string[] = packagesOnStack()): Error {
  const error = refusalBy(packages, what, instead);
  record('refused', error.message);
  return error;
}

const NO_ADDON = 'use a JavaScript or WebAssembly version';

/** An ES module that loads an addon may have no frame on the stack. */
function packagesOfAddon(file: string): string[] {
  const packages = packagesOnStack();
  return packages.length > 0 ? packages : [packageOf(file) ?? []].flat();
}

/** Creates the error for a native addon. A package can catch it and fall back to JavaScript. */
export const addonRefusal = (file: string): Error =>
  refusal(`the native addon ${basename(file)}`, NO_ADDON, packagesOfAddon(file));

/** Records that an addon has not been built, and returns advice to append to the error, which the program may catch. */
export function addonAdvice(file: string, request: string = file): string {
  const packages = packagesOfAddon(file);
  // The program's own addon has no package, so an alias must name the request.
  const instead = packages.length > 0 ? NO_ADDON : adviceFor([request], NO_ADDON);
  const { message } = refusalBy(packages, `the native addon ${basename(file)}`, instead);
  record('lacksAddon', message);
  return `; native addons ${CANNOT_RUN}: ${adviceFor(packages, instead)}`;
}

/** These modules can be imported, which many packages do without using them, but their functions throw. */
export const REFUSED: Readonly<Record<string, string>> = {
  ffi: NO_ADDON,
  inspector: 'debug the program outside the simulation',
  'inspector/promises': 'debug the program outside the simulation',
  repl: 'run the program outside the simulation',
  trace_events: 'use orrery export to get a trace',
  wasi: 'use a JavaScript version',
};

/** These functions only query or turn off a feature. They return undefined, as in Node when the feature is off. */
const INACTIVE: ReadonlySet<string> = new Set(['url', 'close', 'getEnabledCategories']);

/**
 * The functions of the modules that the host must not load. `trace_events` fails in a worker thread, where searches
 * run, and `repl` loads `domain`, which changes `EventEmitter` for all later runs.
 */
const NOT_LOADED: Readonly<Record<string, readonly string[]>> = {
  trace_events: ['createTracing', 'getEnabledCategories'],
  repl: ['start', 'writer', 'REPLServer', 'Recoverable', 'isValidSyntax'],
};

/** Returns a copy of one of Node's modules in which every other function throws. */
export function refusedModule(id: string, instead: string): Readonly<Record<string, unknown>> {
  const refuse = (name: string): (() => void) =>
    function () {
      if (!INACTIVE.has(name)) throw refusal(`${id}.${name}`, instead);
    };
  const names = NOT_LOADED[id];
  if (names !== undefined) return Object.fromEntries(names.map((name) => [name, refuse(name)]));
  return Object.fromEntries(
    Object.entries(sharedModule(`node:${id}`) as object).map(([name, value]) => [
      name,
      typeof value === 'function' ? refuse(name) : value,
    ]),
  );
}
