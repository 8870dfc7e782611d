/** Creates the error for an unsupported feature, which says what to do instead. */
export const refusal = (what: string, instead: string): Error =>
  Object.assign(new Error(`${what} cannot run in a simulated machine: ${instead}`), { code: 'ERR_ORRERY_UNSUPPORTED' });

const OTHER_MACHINE = 'run it as a separate machine';
/** These modules can be imported, which many packages do without using them, but their functions throw. */
export const REFUSED: Readonly<Record<string, string>> = {
  child_process: OTHER_MACHINE,
  cluster: 'run each worker as a separate machine',
  worker_threads: OTHER_MACHINE,
  http2: 'use http',
  inspector: 'debug the program outside the simulation',
  repl: 'run the program outside the simulation',
  trace_events: 'use orrery export to get a trace',
  wasi: 'use a JavaScript version',
  sqlite: 'use a JavaScript or WebAssembly database',
};

/** Returns a copy of a module in which every function throws. */
export function refusedModule(id: string, given: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const refuse = (name: string): (() => never) =>
    function () {
      throw refusal(`${id}.${name}`, REFUSED[id] ?? 'avoid this module');
    };
  return Object.fromEntries(
    Object.entries(given).map(([name, value]) => [name, typeof value === 'function' ? refuse(name) : value]),
  );
}
