/** The event classes of a browser, its handler properties, and its reports of uncaught errors. */
import { unhandled } from '../async/errors.ts';
import type { NodeLoop } from '../async/node-loop.ts';
import { diagnostic } from '../base/diagnostics/diagnostic.ts';
import { ConfigError } from '../base/errors.ts';
import { programmingErrorIn } from '../base/programming-error.ts';
import { sourceLines } from '../base/source-line.ts';
import { oneLine, truncate } from '../base/text.ts';
import { warningKey } from '../base/diagnostics/warning.ts';

type EventClass = new (type: string, init?: Readonly<Record<string, unknown>>) => Event;
type EventClasses = Readonly<Record<'CloseEvent' | 'ErrorEvent' | 'PromiseRejectionEvent', EventClass>>;

function eventClass(name: string, defaults: object): EventClass {
  return class extends Event {
    static {
      Object.defineProperty(this, 'name', { value: name });
    }

    constructor(type: string, init: Readonly<Record<string, unknown>> = {}) {
      super(type, init);
      for (const [field, value] of Object.entries(defaults))
        Reflect.set(this, field, init[field] === undefined ? value : init[field]);
    }
  };
}

export function eventClasses(): EventClasses {
  const CloseEvent = eventClass('CloseEvent', { code: 0, reason: '', wasClean: false });
  // The events of a WebSocket do not have the class of a boot.
  const isCloseEvent = (event: unknown): boolean => event instanceof Event && 'wasClean' in event;
  return {
    CloseEvent: Object.defineProperty(CloseEvent, Symbol.hasInstance, { value: isCloseEvent }),
    ErrorEvent: eventClass('ErrorEvent', { message: '', filename: '', lineno: 0, colno: 0, error: undefined }),
    PromiseRejectionEvent: eventClass('PromiseRejectionEvent', { promise: undefined, reason: undefined }),
  };
}

/** Returns the properties such as `ononline` for these types of events. */
export function handlerProperties(target: EventTarget, types: readonly string[]): PropertyDescriptorMap {
  const propertyOf = (type: string): PropertyDescriptor => {
    let handler: ((event: Event) => unknown) | null = null;
    const listener = (event: Event): unknown => handler?.call(target, event);
    const set = (given: typeof handler): void => {
      handler = typeof given === 'function' ? given : null;
      target.addEventListener(type, listener);
    };
    return { configurable: true, enumerable: true, get: () => handler, set };
  };
  return Object.fromEntries(types.map((type) => [`on${type}`, propertyOf(type)]));
}

/** An error of the node's own function, or of loading its file, ends the workload, so the page cannot continue. */
export async function runPage(loop: NodeLoop, start: () => unknown): Promise<void> {
  try {
    await start();
  } catch (error) {
    loop.escaped(error);
  }
}

/** It bounds the diagnostics of a page whose errors have varying messages. */
const MAX_ERRORS = 20;
const MAX_TEXT = 160;

/** Records a violation. The page continues, as in a browser. */
function recordError({ node: { id, role, world }, host }: NodeLoop, error: unknown): void {
  const { pageErrors, now } = world;
  const text = truncate(oneLine(String(error)), MAX_TEXT, MAX_TEXT);
  const line = error instanceof Error ? sourceLines(error, host.site())[0] : undefined;
  const message = `the page on ${id} does not catch ${text}${line ? ` (${line})` : ''}. Catch it, or cancel its event with preventDefault()`;
  const cause = text.replaceAll(/\S*\d\S*/g, '#');
  const found = diagnostic('page-error', role, message, { cause, evidence: { at: now, nodes: [id] } });
  const key = warningKey(found);
  if (!pageErrors.has(key) && pageErrors.size < MAX_ERRORS) pageErrors.set(key, found);
}

/** An uncaught error or rejection fails the run, unless it is one of storage or a listener cancels it. A programming error also ends it. */
export function reportErrors(loop: NodeLoop, window: object, events: EventTarget, classes: EventClasses): void {
  const report = (error: unknown, failure: unknown): void => {
    if (programmingErrorIn(error) !== undefined || error instanceof ConfigError) loop.fail(failure);
    else if (!loop.storageErrors.explain(error)) recordError(loop, error);
  };
  loop.process.listeners.on('uncaughtException', (error: unknown) => {
    const message = `Uncaught ${String(error)}`;
    const isCancelled = !events.dispatchEvent(new classes.ErrorEvent('error', { cancelable: true, message, error }));
    const isHandled = Reflect.get(window, 'onerror')?.(message, '', 0, 0, error) === true;
    if (!isCancelled && !isHandled) report(error, error);
  });
  loop.process.listeners.on('unhandledRejection', (reason: unknown, promise: unknown) => {
    const event = new classes.PromiseRejectionEvent('unhandledrejection', { cancelable: true, reason, promise });
    if (events.dispatchEvent(event)) report(reason, unhandled(reason));
  });
}
