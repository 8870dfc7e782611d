/**
 * Finds the properties of built-ins that a source file assigns to, such as `Date.now = ...`. A thread claims them when
 * it loads the file, so an assignment in a later callback is its own.
 */
import { isTracked } from './patches.ts';
import { currentMachine, viewOf, type RealmMachine } from './turn.ts';

interface Assignment {
  /** The name of the object, and whether its prototype is meant. */
  readonly owner: string;
  readonly isPrototype: boolean;
  readonly key: string;
}

const PATH = String.raw`([A-Z]\w*|global|globalThis|events|stream)(\.prototype)?\.([\w$]+)`;
const PATTERN = new RegExp(String.raw`\b${PATH}\s*(?:\?\?|\|\||&&)?=(?![=>])|\bdelete\s+${PATH}\s*(?![\w$.[])`, 'g');

const files = new Map<string, { readonly text: string; readonly assignments: readonly Assignment[] }>();
/** The text of each file that a machine has evaluated. */
const texts = new WeakMap<object, Map<string, string>>();
/** The shared objects that are not globals, by the names that programs usually give them. */
const named = new Map<string, unknown>();

/** Makes the classes of a shared module known by name. */
export function nameClasses(id: string, exports: object): void {
  named.set(id, exports);
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(exports)))
    if (isTracked(value)) named.set(name, value);
}

function targetOf({ owner, isPrototype }: Assignment): unknown {
  const value: unknown = named.get(owner) ?? Reflect.getOwnPropertyDescriptor(globalThis, owner)?.value;
  return isPrototype && typeof value === 'function' ? value.prototype : value;
}

function assignmentsIn(text: string): readonly Assignment[] {
  const found = new Map<string, Assignment>();
  for (const match of text.matchAll(PATTERN)) {
    const [owner = '', prototype, key = ''] = match.slice(match[1] === undefined ? 4 : 1);
    // Assignments to globals are noticed anyway.
    if (owner.startsWith('global') && match[1] !== undefined) continue;
    if (named.has(owner) || owner in globalThis)
      found.set(`${owner}${prototype}.${key}`, { owner, isPrototype: prototype !== undefined, key });
  }
  return [...found.values()];
}

/** Call it before `machine` evaluates a file, with the name that the file has in stack traces and its cache key. */
export function watchAssignments(machine: RealmMachine, file: string, text: string, key = file): void {
  texts.set(machine, (texts.get(machine) ?? new Map<string, string>()).set(file, text));
  let known = files.get(key);
  if (known?.text !== text) files.set(key, (known = { text, assignments: assignmentsIn(text) }));
  for (const assignment of known.assignments) {
    const target = targetOf(assignment);
    if (isTracked(target)) viewOf(machine).patches.claim(target, assignment.key);
  }
}

/** Returns the text that a machine has evaluated for a file of a stack trace. */
export const evaluatedText = (machine: RealmMachine, file: string): string | undefined => texts.get(machine)?.get(file);

export const evaluatedTexts = (machine: RealmMachine): ReadonlyMap<string, string> => texts.get(machine) ?? new Map();

function callerOf(callee: (...args: never[]) => unknown): NodeJS.CallSite | undefined {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: NodeJS.CallSite[] } = {};
  Error.prepareStackTrace = (_error, sites) => sites;
  Error.stackTraceLimit = 1;
  Error.captureStackTrace(holder, callee);
  const site = holder.stack?.[0];
  Error.prepareStackTrace = prepareStackTrace;
  Error.stackTraceLimit = stackTraceLimit;
  return site;
}

/**
 * Throws if strict code has called `trap` by assigning to an undeclared variable. V8 omits this check when the global
 * object inherits from a Proxy.
 */
export function assertDeclared(name: PropertyKey, trap: (...args: never[]) => unknown): void {
  const site = typeof name === 'string' ? callerOf(trap) : undefined;
  if (site === undefined || site.getFunction() !== undefined) return;
  const text = texts.get(currentMachine() ?? {})?.get(site.getFileName() ?? '');
  const line = text?.split('\n')[(site.getLineNumber() ?? 0) - 1];
  const before = line?.slice(0, (site.getColumnNumber() ?? 0) - 1).trimEnd();
  if (!before?.endsWith(name as string) || /[\w$.]$/.test(before.slice(0, -(name as string).length))) return;
  const error = new ReferenceError(`${name as string} is not defined`);
  Error.captureStackTrace(error, trap);
  throw error;
}
