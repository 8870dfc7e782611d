/** Every global of Node is classified, so that a new release cannot pass the host's time, place or memory to a run unnoticed. */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { refusedIo } from '../../sim/async/refused-io.ts';
import { wordList } from '../../sim/base/word-list.ts';
import { HOST_TABLE } from '../../sim/world/host/calls.ts';

/** Each of their members is classified too. */
const NAMESPACES = wordList('navigator performance crypto Intl Math Temporal Temporal.Now');

const ONLY_COMPUTE = wordList(`
  Object Function Array Number parseFloat parseInt Infinity NaN undefined Boolean String Symbol Promise RegExp Error AggregateError
  EvalError RangeError ReferenceError SyntaxError TypeError URIError SuppressedError globalThis global JSON ArrayBuffer Uint8Array
  Int8Array Uint16Array Int16Array Uint32Array Int32Array BigUint64Array BigInt64Array Uint8ClampedArray Float16Array Float32Array
  Float64Array DataView Map BigInt Set Iterator WeakMap WeakSet Proxy Reflect decodeURI decodeURIComponent encodeURI
  encodeURIComponent escape unescape eval isFinite isNaN Buffer URL URLSearchParams URLPattern DOMException QuotaExceededError
  AbortController EventTarget TextEncoder TextDecoder TransformStream TransformStreamDefaultController WritableStream
  WritableStreamDefaultController WritableStreamDefaultWriter ReadableStream ReadableStreamDefaultReader ReadableStreamBYOBReader
  ReadableStreamBYOBRequest ReadableByteStreamController ReadableStreamDefaultController ByteLengthQueuingStrategy
  CountQueuingStrategy TextEncoderStream TextDecoderStream structuredClone atob btoa FormData Headers Request Response
  DisposableStack AsyncDisposableStack SharedArrayBuffer Crypto CryptoKey SubtleCrypto Navigator Performance PerformanceEntry
  PerformanceMeasure PerformanceObserverEntryList PerformanceResourceTiming Storage Intl.getCanonicalLocales Intl.supportedValuesOf
  Intl.Locale navigator.userAgent
`);

/** An async node runs them on its event loop. In an actor, their callbacks are a gap. */
const ON_EVENT_LOOP = wordList(`
  Blob CompressionStream DecompressionStream MessageChannel MessagePort WebSocket EventSource crypto.subtle
`);

/** They inherit the simulated time of `Event`. */
const EVENTS = wordList('MessageEvent CloseEvent ErrorEvent');

/** A run gives them nothing to report. */
const SILENT = wordList(`
  PerformanceObserver performance.clearResourceTimings performance.setResourceTimingBufferSize performance.markResourceTiming
  performance.onresourcetimingbufferfull performance.addEventListener performance.removeEventListener performance.dispatchEvent
`);

/** They are memory of the process, like any other global. A page has its own. */
const OUTER_MEMORY = wordList('localStorage sessionStorage');

const LIST_GLOBALS = `
  const membersOf = (object) => object === null || object === Object.prototype ? [] :
    [...Object.getOwnPropertyNames(object), ...membersOf(Object.getPrototypeOf(object))].filter((name) => name !== 'constructor');
  const { builtinModules } = await import('node:module');
  const globals = Object.getOwnPropertyNames(globalThis).filter((name) => !builtinModules.includes(name) || /^(process|console|crypto)$/.test(name));
  const members = ${JSON.stringify(NAMESPACES)}.flatMap((path) => membersOf(eval(path)).map((name) => path + '.' + name));
  console.log(JSON.stringify([...globals, ...members]));
`;

test('each global of Node is simulated, refused, or known to need neither', () => {
  const names = JSON.parse(
    execFileSync(process.execPath, ['--input-type=module', '-e', LIST_GLOBALS], { encoding: 'utf8' }),
  );
  const replaced = [...HOST_TABLE, ...refusedIo()]
    .filter(({ root }) => root === undefined)
    .flatMap(({ path, replacements }) => Object.keys(replacements).map((key) => [...path, key].join('.')));
  const known = new Set([...NAMESPACES, ...ONLY_COMPUTE, ...ON_EVENT_LOOP, ...EVENTS, ...SILENT, ...OUTER_MEMORY]);
  const isClassified = (name) =>
    known.has(name) || /^Math\.(?!random)/.test(name) || replaced.some((path) => `${path}.`.startsWith(`${name}.`));
  expect(names.length).toBeGreaterThan(150);
  expect(names.filter((name) => !isClassified(name))).toEqual([]);
});
