/** Defines `WebSocket` and `EventSource` for the length of a run. refused-io.ts redirects `fetch`. */
import { builtIn } from '../async/host-process.ts';
import { override } from '../async/overlay.ts';
import { withRealHost } from '../world/host/calls.ts';
import { ClientSocket } from './client-socket.ts';
import { currentWebNode } from './web-node.ts';

/** Loads one of Orrery's dependencies. */
const load = <T>(name: string): T =>
  withRealHost(() => builtIn('node:module').createRequire(import.meta.url)(name) as T);

type SourceClass = new (url: URL, init: object) => EventTarget;

let eventSource: unknown;

function createEventSource(): unknown {
  const Source = load<{ EventSource: SourceClass }>('eventsource').EventSource;
  return class EventSource extends Source {
    constructor(url: string | URL, init?: object) {
      const web = currentWebNode('EventSource');
      super(web.parse(url), { fetch: (...args: unknown[]) => web.fetch(args, fetch as never), ...init });
    }
  };
}

const assignable = (name: string, get: () => unknown): PropertyDescriptor => ({
  get,
  set: (value: unknown) => Object.defineProperty(globalThis, name, { value, writable: true, configurable: true }),
});

const CLASSES: PropertyDescriptorMap = {
  WebSocket: assignable('WebSocket', () => ClientSocket),
  EventSource: assignable('EventSource', () => (eventSource ??= createEventSource())),
};

/** Node defines its classes by getters, and they convert their arguments with `webidl`. Any other value is the test's stub. */
function isReplaced(name: string): boolean {
  const value: unknown = Object.getOwnPropertyDescriptor(globalThis, name)?.value;
  return value === undefined || String(value).includes('webidl.');
}

/** Returns the function that restores the host's globals. */
export const defineGlobals = (): (() => void) =>
  override(globalThis, Object.fromEntries(Object.entries(CLASSES).filter(([name]) => isReplaced(name))));
