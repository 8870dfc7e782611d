/** The same code gives the same result in a node and on the host, for the APIs that a run replaces. */
import crypto from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { format, promisify } from 'node:util';
import { createGunzip, createGzip, gunzip, gzip } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { notesOf, play, sleep } from './play.ts';

const ignore = () => {};
const EMPTY_MODULE = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
const outcome = (work) => (async () => work())().catch(({ name, code }) => ({ name, code }));

/** Returns the values that `work` has noted after a few turns. */
const noted = (work) => async () => {
  const notes = [];
  await work((value) => void notes.push(value));
  for (let i = 0; i < 8; i++) await sleep(1);
  return notes;
};

async function readIntoBuffers(stream) {
  const reader = stream.getReader({ mode: 'byob' });
  const bytes = [];
  for (;;) {
    const { done, value } = await reader.read(new Uint8Array(2));
    if (done) return bytes;
    bytes.push(...value);
  }
}

const filledPlaces = (array) => [...array].map((value) => value !== 0);

const CASES = {
  'a timer with a callback that is no function': () => setTimeout('code'),
  'the references of timers': async () => {
    const timer = setTimeout(ignore);
    const immediate = setImmediate(ignore);
    const before = [timer.hasRef(), timer.unref().hasRef(), timer.ref().hasRef(), immediate.hasRef()];
    await sleep(2);
    return [before, timer.hasRef(), immediate.hasRef()];
  },
  'a timer that is cleared by its number': noted((note) => {
    clearTimeout(Number(setTimeout(note, 1, 'number')));
    clearTimeout(String(Number(setTimeout(note, 1, 'string'))));
    const id = Number(setInterval(() => (note('interval'), clearInterval(id)), 1));
  }),
  'an interval that takes its number in its callback': noted((note) => {
    const timer = setInterval(() => (note('interval'), clearInterval(Number(timer))), 1);
  }),
  'a format with a given date': () => new Intl.DateTimeFormat('en-US', { timeZone: 'UTC' }).format(0),
  'a file that is opened for reading': () =>
    [undefined, 'r', 0].map((flags) => fs.closeSync(fs.openSync(new URL(import.meta.url), flags))),
  'a write to a standard descriptor': () => [1, 2].map((descriptor) => fs.writeSync(descriptor, '')),
  'a cleared timer that is refreshed': noted((note) => setTimeout(note, 1, 'fired').close().refresh()),
  'a refreshed timer fires once': noted((note) => setTimeout(note, 1, 'fired').refresh()),
  'a negative timeout of a signal': () => AbortSignal.timeout(-1),
  'a fractional timeout of a signal': () => AbortSignal.timeout(1.5),
  'an invalid earlier time of hrtime': () => process.hrtime([1]),
  'the methods of an invalid date': () => [String(new Date(NaN)), new Date(NaN).getTimezoneOffset()],
  'two-digit years': () =>
    [-1, 0, 99, 100].map((year) => ((date) => (date.setYear(year), date.getYear()))(new Date(1e10))),
  'null as a locale': () => (1).toLocaleString(null),
  'null as the options of a date': () => new Date(0).toLocaleString('en-US', null),
  'a given locale and time zone': () => new Date(0).toLocaleString('de-DE', { timeZone: 'Asia/Tokyo' }),
  'a part of an array is filled': () => filledPlaces(crypto.randomFillSync(new BigUint64Array(4), 1, 2)),
  'a buffer is filled': () => filledPlaces(new BigUint64Array(crypto.randomFillSync(new ArrayBuffer(24), 8))),
  'a range of one integer': () => [crypto.randomInt(1), crypto.randomInt(-5, -4)],
  'an empty range of integers': () => crypto.randomInt(3, 3),
  'random values with a callback': async () => [
    (await promisify(crypto.randomBytes)(3)).length,
    await promisify(crypto.randomInt)(7, 8),
    filledPlaces(await promisify(crypto.randomFill)(new BigUint64Array(3), 1, 1)),
  ],
  'the form of a UUID': () =>
    /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/.test(crypto.randomUUID()),
  'WebAssembly from bytes and from a module': async () => [
    Object.keys(await WebAssembly.instantiate(EMPTY_MODULE)).sort(),
    (await WebAssembly.instantiate(await WebAssembly.compile(EMPTY_MODULE))) instanceof WebAssembly.Instance,
  ],
  'the stream of a blob': () =>
    Promise.all([[], ['ab', 'c']].map((parts) => readIntoBuffers(new Blob(parts).stream()))),
  'compressed data and back': async () => String(await promisify(gunzip)(await promisify(gzip)('text'.repeat(9_000)))),
  'data that is not compressed': () => promisify(gunzip)('plain text'),
  'a zlib stream that is destroyed during a write': async () => {
    const streams = [createGzip(), createGunzip()].map((stream) => (stream.on('error', ignore).write('x'), stream));
    await Promise.all(streams.map((stream) => once(stream.destroy(), 'close')));
    await sleep(5);
    return streams.map(({ closed }) => closed);
  },
  'a port delivers what was posted before its close': noted(async (note) => {
    const { port1, port2 } = new MessageChannel();
    for (const n of [1, 2]) port1.postMessage(n);
    port1.close();
    await once(port2.on('message', note), 'close');
    note('closed');
  }),
  'a port keeps messages until it has a listener': noted(async (note) => {
    const { port1, port2 } = new MessageChannel();
    port1.postMessage(1);
    await sleep(2);
    note(await once(port2, 'message'));
    await new Promise((resolve) => port2.close(resolve));
    port1.postMessage(2);
  }),
  'a port delivers each later message to its listener, and none after its close': noted(async (note) => {
    const { port1, port2 } = new MessageChannel();
    port2.on('message', note);
    await sleep(2);
    for (const n of [1, 2, 3]) port1.postMessage(n);
    for (let i = 0; i < 8; i++) await sleep(1);
    note('idle');
    port1.close();
    port1.postMessage(4);
  }),
  'a late listener of a port gets all the messages that wait': noted(async (note) => {
    const { port1, port2 } = new MessageChannel();
    for (const n of [1, 2, 3]) port1.postMessage(n);
    await sleep(2);
    await new Promise((resolve) => port2.on('message', (n) => (note(n), n === 3 && resolve())));
    port1.close();
  }),
  'the listeners of the process': noted((note) => {
    note(process.once('orrery-test', note) === process);
    note(process.listenerCount('orrery-test'));
    note([process.emit('orrery-test', 'first'), process.emit('orrery-test', 'second')]);
  }),
  'the signal 0': () => process.kill(process.pid, 0),
};

test.each(Object.keys(CASES))('%s', async (name) => {
  const simulated = await notesOf(async (_, note) => note(await outcome(CASES[name])));
  expect(simulated).toEqual([await outcome(CASES[name])]);
});

test('the errors of computations have the class and the code that they have on the host @slow', async () => {
  const work = () =>
    Promise.all(
      [
        () => crypto.pbkdf2('a', 'b', 0, 1, 'sha1', ignore),
        () => crypto.pbkdf2(1, 'b', 1, 1, 'sha1', ignore),
        () => crypto.subtle.digest('none', new Uint8Array()),
        () => promisify(crypto.pbkdf2)('a', 'b', 1, 4, 'sha1'),
        () => new Promise((resolve) => crypto.checkPrime(7n, (...results) => resolve(results[1]))),
        () => new Promise((resolve) => crypto.hkdf('sha1', 'a', 'b', 'c', 1, resolve)),
      ].map(outcome),
    );
  expect(await notesOf(async (_, note) => note(await work()))).toEqual([await work()]);
});

test('the console formats primitive values as Node does', async () => {
  const values = ['1.5x', '2', 2.5, -0, 3n, true, null, undefined, Symbol('s')];
  const calls = [
    ...['%s', '%d', '%i', '%f', '%o', '%O', '%c'].flatMap((mark) => values.map((value) => [`<${mark}>`, value])),
    ['%j %j', 'text', undefined],
    ['%% %s %s', 1],
    ['%% %s'],
    ['%s', 1, 2],
    [1, '%s', 2],
  ];
  const { output } = await play(() => calls.forEach((args) => console.log(...args)));
  expect(output.lines.map(({ text }) => text)).toEqual(calls.map((args) => format(...args)));
});

test('the environment of a node behaves like an object of strings', async () => {
  const main = (_, note) => {
    process.env.ORRERY_TEST_ID = 1;
    delete process.env.PATH;
    const { env } = process;
    note([
      env.ORRERY_TEST_ID,
      'ORRERY_TEST_ID' in env,
      Object.hasOwn(env, 'PATH'),
      Reflect.ownKeys(env).includes('PATH'),
    ]);
    const child = Object.assign(Object.create(env), { ORRERY_TEST_ID: 2 });
    note([child.ORRERY_TEST_ID, env.ORRERY_TEST_ID]);
    process.env = { REPLACED: 'yes' };
    note({ ...process.env });
  };
  expect(await notesOf(main)).toEqual([['1', true, false, false], [2, '1'], { REPLACED: 'yes' }]);
  expect(process.env.REPLACED).toBeUndefined();
});

test.each([
  ['SIGTERM', ['sent', 'SIGTERM']],
  ['SIGINT', ['exit 0']],
  ['SIGKILL', ['exit 0']],
])('a node that sends itself %s, and listens for SIGTERM, notes %j', async (signal, expected) => {
  const main = (_, note) => {
    process.on('SIGTERM', note).on('SIGKILL', note);
    process.on('exit', (code) => (note(`exit ${code}`), process.exit()));
    note(process.kill(process.pid, signal) && 'sent');
  };
  expect(await notesOf(main, { options: { onExit: 'stop' } })).toEqual(expected);
});

test('an exception in a listener for uncaught exceptions fails the run', async () => {
  const main = () => {
    process.on('uncaughtException', () => JSON.parse('second'));
    setTimeout(() => JSON.parse('first'), 1);
  };
  expect((await play(main)).error).toMatch(/second/);
});

test('a write to stdout takes text or bytes, reports no back-pressure, and calls back', async () => {
  const notes = [];
  const main = () => {
    notes.push(process.stdout.write('text\n'));
    process.stdout.write(Buffer.from('bytes\n'), 'utf8', () => notes.push('written'));
  };
  const { output, status } = await play(main);
  expect([status, notes, output.lines.map(({ text }) => text)]).toEqual(['held', [true, 'written'], ['text', 'bytes']]);
});
