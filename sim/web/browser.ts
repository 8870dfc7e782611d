/** The globals of a node that is one browser tab. A boot loads the page, and a crash closes the tab without any event. */
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { DATA } from '../async/overlay.ts';
import type { FurtherGlobals } from '../async/own-globals.ts';
import { s } from '../base/time.ts';
import { broadcastChannelClass } from './browser-channels.ts';
import { eventClasses, handlerProperties, reportErrors } from './browser-events.ts';
import { ConnectionLimit, HttpCache } from './browser-http.ts';
import { createLocks } from './browser-locks.ts';
import { followIsolation } from './browser-online.ts';
import { followVisibility } from './browser-visibility.ts';
import { createIndexedDb, INDEXED_DB_GLOBALS } from './indexed-db.ts';
import { fire } from './socket.ts';
import type { WebNode } from './web-node.ts';
import { createStorages } from './web-storage.ts';

const PAGE = 'http://localhost/';
/** Chromium's interval of TCP keep-alive probes. */
const KEEP_ALIVE = s(45);
const FRAME_MS = 16;
const IDLE_PERIOD_MS = 50;
const URL_PARTS = ['href', 'origin', 'protocol', 'host', 'hostname', 'port', 'pathname', 'search', 'hash'] as const;
const WINDOW_EVENTS = ['online', 'offline', 'load', 'unhandledrejection', 'blur', 'focus'];

/** Libraries detect Node by these. `global` stays, because bundlers define it. */
const ONLY_IN_NODE = ['process', 'Buffer', 'setImmediate', 'clearImmediate', 'Navigator'];

type Callback = (...args: unknown[]) => void;

/** A browser's timers are numbers. */
function createTimers(): object {
  const after = (callback: Callback, ...rest: [number?]): number => Number(setTimeout(callback, ...rest));
  const cancel = (id: number): void => clearTimeout(id);
  const idleDeadline = (end: number): object => ({
    didTimeout: false,
    timeRemaining: () => Math.max(0, end - performance.now()),
  });
  return {
    setTimeout: after,
    setInterval: (callback: Callback, ...rest: [number?]) => Number(setInterval(callback, ...rest)),
    requestAnimationFrame: (callback: Callback) => after(() => callback(performance.now()), FRAME_MS),
    cancelAnimationFrame: cancel,
    requestIdleCallback: (callback: Callback) =>
      after(() => callback(idleDeadline(performance.now() + IDLE_PERIOD_MS))),
    cancelIdleCallback: cancel,
  };
}

function createLocation(navigate: () => never): object {
  const url = new URL(PAGE);
  const location = { assign: navigate, replace: navigate, reload: navigate, toString: () => PAGE };
  for (const part of URL_PARTS)
    Object.defineProperty(location, part, { enumerable: true, get: () => url[part], set: navigate });
  return location;
}

/** As for a module script, the page finishes loading after the node's code has started. */
function createDocument(loop: NodeLoop, events: EventTarget): object {
  const document = Object.assign(new EventTarget(), { readyState: 'interactive', URL: PAGE, baseURI: PAGE });
  followVisibility(loop, document, events);
  Object.defineProperties(document, handlerProperties(document, ['visibilitychange']));
  loop.begin(new Delay(0), () => {
    for (const target of [document, events]) fire(target, 'DOMContentLoaded');
    document.readyState = 'complete';
    fire(events, 'load');
  });
  const set = (): never => loop.refuse('document.cookie cannot be simulated: send the value in a header');
  return Object.defineProperty(document, 'cookie', { get: () => '', set });
}

function createNavigator(web: WebNode, events: EventTarget): object {
  const { loop } = web;
  const navigator = { userAgent: 'Mozilla/5.0 Orrery', platform: '', language: 'en-US', languages: ['en-US'] };
  web.isOnline = followIsolation(loop, events);
  const onLine = { enumerable: true, get: web.isOnline };
  return Object.defineProperty({ ...navigator, locks: createLocks(loop) }, 'onLine', onLine);
}

function requestClass(web: WebNode): unknown {
  const resolved = (input: unknown): unknown => (input instanceof Request ? input : web.absolute(input));
  return new Proxy(Request, {
    construct: (real, [input, init], type) => Reflect.construct(real, [resolved(input), init], type),
  });
}

/** Returns a global that is created when it is first read. */
function lazy(create: () => unknown): PropertyDescriptor {
  let slot: { readonly value: unknown } | undefined;
  return {
    configurable: true,
    get: () => (slot ??= { value: create() }).value,
    set: (value: unknown) => void (slot = { value }),
  };
}

/** Makes the boot a browser tab. */
export const browserGlobals =
  (loop: NodeLoop): FurtherGlobals =>
  (window) => {
    const web = loop.web as WebNode;
    web.base = PAGE;
    web.keepAlive = KEEP_ALIVE;
    web.window = window;
    web.cache = new HttpCache(loop);
    web.connectionLimit = new ConnectionLimit(loop);
    const events = new EventTarget();
    const classes = eventClasses();
    reportErrors(loop, window, events, classes);
    const navigate = (): never =>
      loop.refuse('a navigation cannot be simulated: leave location unchanged. A crash of the node reloads the page');
    const location = createLocation(navigate);
    const document = createDocument(loop, events);
    const locationProperty = { configurable: true, enumerable: true, get: () => location, set: navigate };
    const values = {
      ...Object.fromEntries(ONLY_IN_NODE.map((name) => [name, undefined])),
      window,
      self: window,
      origin: new URL(PAGE).origin,
      isSecureContext: true,
      addEventListener: events.addEventListener.bind(events),
      removeEventListener: events.removeEventListener.bind(events),
      dispatchEvent: events.dispatchEvent.bind(events),
      onerror: null,
      document: Object.defineProperty(document, 'location', locationProperty),
      navigator: createNavigator(web, events),
      BroadcastChannel: broadcastChannelClass(loop, new URL(PAGE).origin),
      ...classes,
      ...createTimers(),
      ...createStorages(loop),
    };
    let indexedDb: Readonly<Record<string, unknown>> | undefined;
    const ofIndexedDb = (name: string): unknown => (indexedDb ??= createIndexedDb(loop))[name];
    return {
      ...Object.fromEntries(Object.entries(values).map(([name, value]) => [name, { ...DATA, value }])),
      ...Object.fromEntries(INDEXED_DB_GLOBALS.map((name) => [name, lazy(() => ofIndexedDb(name))])),
      ...handlerProperties(events, WINDOW_EVENTS),
      location: locationProperty,
      Request: lazy(() => requestClass(web)),
    };
  };
