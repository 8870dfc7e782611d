/** Reports features that a simulated machine does not have. */
import { sharedModule } from '../realm/turn.ts';

/** Creates the error for an unsupported feature, which says what to do instead. */
export const refusal = (what: string, instead: string): Error =>
  Object.assign(new Error(`${what} cannot run in a simulated machine: ${instead}`), { code: 'ERR_ORRERY_UNSUPPORTED' });

/** These modules can be imported, which many packages do without using them, but their functions throw. */
export const REFUSED: Readonly<Record<string, string>> = {
  inspector: 'debug the program outside the simulation',
  repl: 'run the program outside the simulation',
  trace_events: 'use orrery export to get a trace',
  wasi: 'use a JavaScript version',
  sqlite: 'use a JavaScript or WebAssembly database',
};

/** Returns a copy of one of Node's modules in which every function throws. */
export function refusedModule(id: string, instead: string): Readonly<Record<string, unknown>> {
  const refuse = (name: string): (() => never) =>
    function () {
      throw refusal(`${id}.${name}`, instead);
    };
  return Object.fromEntries(
    Object.entries(sharedModule(`node:${id}`) as object).map(([name, value]) => [
      name,
      typeof value === 'function' ? refuse(name) : value,
    ]),
  );
}
