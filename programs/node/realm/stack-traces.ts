/** Keeps the frames of the simulator and of its caller, which name paths of the host, out of a machine's stack traces. */
import { isOwnCode } from '../../os/base/in-build.ts';
import { bindingOf, nodeRequire } from './internals.ts';
import { currentMachine, runCallback } from './turn.ts';

type Site = NodeJS.CallSite;
type Prepare = (global: object, error: Error, sites: Site[]) => unknown;

const PLACE = 'node:internal/simulation';

const isOwn = (site: Site): boolean => isOwnCode(site.getFileName() ?? '');

/** A custom formatter may expect a frame at a fixed depth, so it gets this one instead of each of the simulator's. */
function standIn(site: Site): Site {
  const answers: Readonly<Record<PropertyKey, unknown>> = {
    getFileName: PLACE,
    getScriptNameOrSourceURL: PLACE,
    toString: `${PLACE}:1:1`,
    isToplevel: true,
    getLineNumber: 1,
    getColumnNumber: 1,
    getFunctionName: null,
    getMethodName: null,
    getTypeName: null,
  };
  // Source map libraries copy the methods of a frame's prototype.
  const methods = Object.getOwnPropertyNames(Object.getPrototypeOf(site)).map((name) => [
    name,
    () => (name in answers ? answers[name] : undefined),
  ]);
  return Object.create(Object.fromEntries(methods) as object) as Site;
}

/** Returns the frames above the start of the turn, and those of the async functions that await them. */
function framesOfMachine(sites: Site[], keepsDepth: boolean): Site[] {
  const start = sites.findIndex((site) => isOwn(site) && site.getFunctionName() === runCallback.name);
  const own = start < 0 ? sites : sites.filter((site, i) => i <= start || site.isAsync());
  return keepsDepth ? own.map((site) => (isOwn(site) ? standIn(site) : site)) : own.filter((site) => !isOwn(site));
}

/** Returns the file of the nearest caller in this turn that is part of neither Node nor the simulator. */
export function callingFile(): string | undefined {
  type Frame = { readonly scriptName: string; readonly functionName: string };
  const { getCallSites } = bindingOf<{ getCallSites?: (count: number) => readonly Frame[] }>('util');
  for (const { scriptName, functionName } of getCallSites?.(100) ?? []) {
    if (isOwnCode(scriptName)) {
      if (functionName === runCallback.name) break;
    } else if (scriptName !== '' && !scriptName.startsWith('node:')) return scriptName;
  }
  return undefined;
}

export function filterStackTraces(): void {
  const errors = nodeRequire('internal/errors') as {
    prepareStackTraceCallback: Prepare;
    ErrorPrepareStackTrace: unknown;
  };
  const { prepareStackTraceCallback: prepare, ErrorPrepareStackTrace: usual } = errors;
  const HostError = Error;
  bindingOf<{ setPrepareStackTraceCallback(prepare: Prepare): void }>('errors').setPrepareStackTraceCallback(
    (global, error, sites) => {
      if (currentMachine() === undefined) return prepare(global, error, sites);
      const custom = HostError.prepareStackTrace;
      return prepare(global, error, framesOfMachine(sites, typeof custom === 'function' && custom !== usual));
    },
  );
}
