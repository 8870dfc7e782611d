/** With PATCH set, changes shared objects while loading and in a later callback. Then it prints what it sees. */
const { createHook } = require('node:async_hooks');
const channels = require('node:diagnostics_channel');
const EventEmitter = require('node:events');
const querystring = require('node:querystring');
const stream = require('node:stream');
const util = require('node:util');

const root = globalThis;
const KEY = Symbol.for('registry');
const DISPATCHER = Symbol.for('undici.globalDispatcher.1');
let hooked = 0;

function patchEarly() {
  const arrays = Array.prototype;
  arrays.early = true;
  const strings = querystring;
  strings.escape = () => 'patched';
  Object.freeze(Object.prototype);
  require('node:vm').runInThisContext('var declared = true');
  require('node:domain');
}

function patchLate() {
  root.owner = 'patcher';
  root[KEY] = true;
  Object.defineProperty(root, DISPATCHER, { value: {} });
  root.Promise = class Patched extends Promise {};
  root.Buffer = class extends Uint8Array {};
  delete root.escape;
  delete globalThis.fetch;
  Object.defineProperty(root, 'fixed', { value: true });
  Object.defineProperty(Reflect, 'metadata', { value: true });
  Object.assign(String.prototype, { assigned: true });
  BigInt.prototype.toJSON = () => 'big';
  Date.now = () => 7;
  Error.stackTraceLimit = 3;
  Error.prepareStackTrace = () => 'prepared';
  EventEmitter.defaultMaxListeners = 99;
  EventEmitter.prototype.extra = true;
  stream.setDefaultHighWaterMark(true, 3);
  Object.assign(util.inspect.defaultOptions, { depth: 9 });
  channels.subscribe('orders', () => {});
  createHook({ init: () => hooked++ }).enable();
}

function report() {
  const names = [];
  for (const name in root) names.push(name);
  const before = hooked;
  process.nextTick(() => {});
  const changes = {
    early: 'early' in [],
    module: querystring.escape('a') === 'patched',
    declared: root.declared === true,
    domain: EventEmitter.usingDomains,
    in: 'owner' in root,
    forIn: names.includes('owner'),
    typeof: typeof owner === 'string',
    symbol: Object.getOwnPropertySymbols(root).includes(KEY),
    dispatcher: root[DISPATCHER] !== undefined,
    overwritten: Promise.name === 'Patched',
    lazy: Buffer.alloc === undefined,
    deleted: !('escape' in root),
    deletedOfNode: !('fetch' in root),
    fixed: 'fixed' in root,
    reflect: 'metadata' in Reflect,
    assigned: 'assigned' in String.prototype,
    bigint: 'toJSON' in BigInt.prototype,
    now: Date.now() === 7,
    limit: Error.stackTraceLimit === 3,
    prepare: new Error().stack === 'prepared',
    listeners: EventEmitter.defaultMaxListeners === 99,
    emitter: 'extra' in process,
    mark: stream.getDefaultHighWaterMark(true) === 3,
    inspect: util.inspect.defaultOptions.depth === 9,
    channel: channels.hasSubscribers('orders'),
    hook: hooked > before,
  };
  console.log(JSON.stringify(changes));
}

// A successor of the patching process finds this file.
const fs = require('node:fs');
if (process.env.PATCH && !fs.existsSync('patched')) {
  fs.writeFileSync('patched', '');
  patchEarly();
  setTimeout(patchLate, 100);
}
setTimeout(report, 200);
setInterval(() => {}, 1000);
