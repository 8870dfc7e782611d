/** The events, constants and storage of a tab, as the standards and the manual describe them. */
import { expect, test } from '@jest/globals';
import { asyncNodes, crash, diskSlow, isolate, partition, partitionOneWay, pause } from '../../sim/index.ts';
import { addServer, browserTabs } from './tabs.ts';

const { notesOf, visit } = browserTabs();

const THROWN = 'const thrown = (work) => { try { work(); } catch (error) { return error.name; } };';

test('a tab is visible, focused and secure, and its globals can be listed and replaced', async () => {
  const body = `note([document.hidden, document.hasFocus(), isSecureContext, navigator.onLine, { ...navigator }.onLine]);
    note([{ ...location }.host, Object.keys(document).includes('location'), Object.keys(window).includes('ononline')]);
    note(['location', 'ononline', 'IDBCursor'].map((name) => Object.getOwnPropertyDescriptor(window, name).configurable));
    window.indexedDB = 'polyfill';
    note([indexedDB, new Request(new Request('/a', { method: 'PUT' })).method]);
    requestIdleCallback(({ didTimeout }) => note(didTimeout));`;
  expect(await notesOf(body)).toEqual([
    [false, true, true, true, true],
    ['localhost', true, true],
    [true, true, true],
    ['polyfill', 'PUT'],
    false,
  ]);
});

test('the classes of events have the names and defaults of the standard', async () => {
  const body = `const { code, reason, wasClean } = new CloseEvent('close');
    note([code, reason, wasClean, new ErrorEvent('error').lineno, CloseEvent.name, ErrorEvent.name]);
    note([new Event('close'), { wasClean: true }].map((event) => event instanceof CloseEvent));`;
  expect(await notesOf(body)).toEqual([
    [0, '', false, 0, 'CloseEvent', 'ErrorEvent'],
    [false, false],
  ]);
});

test('a handler property takes only a function', async () => {
  const body = `window.onload = () => note('replaced');
    window.onload = 'text';
    note(window.onload);`;
  expect(await notesOf(body)).toEqual([null]);
});

test.each([
  ['true', 'held'],
  ['1', 'violated'],
])('a programming error for which onerror returns %s leaves the run %s', async (value, status) => {
  const body = `window.onerror = () => ${value}; setTimeout(() => missing());`;
  expect((await visit(body)).status).toBe(status);
});

test('a rejection that is no Error fails the run too', async () => {
  const { status, verdicts } = await visit("Promise.reject('plain text');");
  expect([status, verdicts.at(-1).message]).toEqual(['violated', expect.stringContaining('plain text')]);
});

test('a closed channel cannot post, and each receiver has its own copy', async () => {
  const body = `${THROWN}
    const [sender, ...receivers] = [1, 2, 3].map(() => new BroadcastChannel('x'));
    for (const receiver of receivers) receiver.onmessage = ({ data }) => note(data.n++);
    sender.postMessage({ n: 1 });
    sender.close();
    note(thrown(() => sender.postMessage(2)));`;
  expect(await notesOf(body)).toEqual(['InvalidStateError', 1, 1]);
});

test.each([["navigator.locks.request('x', { ifAvailable: true }, () => {})"], ['navigator.locks.query()']])(
  'a loop of %s lets the clock advance',
  async (call) => {
    expect(await notesOf(`for (let n = 0; n < 50; n++) await ${call}; note(now() > 0);`)).toEqual([true]);
  },
);

test('a request with an aborted signal does not wait for the lock', async () => {
  const body = `navigator.locks.request('x', () => sleep(900));
    await navigator.locks.request('x', { signal: AbortSignal.abort() }, note).catch(() => note(now()));`;
  expect(await notesOf(body)).toEqual([0]);
});

test('the handshake of a WebSocket has the origin of the page', async () => {
  const serve = (node) => node.serve({ websocket: (socket, { headers }) => socket.send(headers.origin) });
  const around = (world) => asyncNodes(world, 'server', ['server'], serve);
  const body = "new WebSocket('ws://server/').onmessage = ({ data }) => note(data);";
  expect(await notesOf(body, { around })).toEqual(['http://localhost']);
});

test('only the faults that take a tab offline count as having had an effect', async () => {
  const during = { at: '1s', for: '1s' };
  const faults = [partition({ groups: [['b'], ['c']], ...during }), isolate({ node: 'a', ...during })];
  const around = (world) => asyncNodes(world, 'other', ['b', 'c'], () => {});
  expect((await visit('', { around, faults })).faults.map(({ effects }) => effects > 0)).toEqual([false, true]);
});

test('both one-way partitions that together take a tab offline have had an effect', async () => {
  const faults = [
    partitionOneWay({ from: ['a'], to: ['server'], at: '1s', for: '1s' }),
    partitionOneWay({ from: ['server'], to: ['a'], at: '1s', for: '1s' }),
  ];
  const result = await visit('', { around: addServer, faults });
  expect(result.faults.map(({ effects }) => effects > 0)).toEqual([true, true]);
});

test('each of two tabs notices its isolation, and none notices one that is over within its pause', async () => {
  const body = 'window.onoffline = window.ononline = ({ type }) => note(`${node.id} ${type}`);';
  const faults = ['a', 'b'].map((node, i) => isolate({ node, at: `${2 * i + 1}s`, for: '1s' }));
  faults.push(pause({ node: 'a', at: '4200ms', for: '500ms' }), isolate({ node: 'a', at: '4400ms', for: '100ms' }));
  const notes = await notesOf(body, { ids: ['a', 'b'], around: addServer, faults });
  expect(notes).toEqual(['a offline', 'a online', 'b offline', 'b online']);
});

const STORE = `${THROWN} const db = await openDatabase();
  const own = db.transaction('s', 'readwrite');
  const store = own.objectStore('s');`;

test('a slow disk delays only the transactions that write', async () => {
  const timeOf = async (work) => {
    const body = `const db = await openDatabase();
      await sleep(2000 - now());
      const own = db.transaction('s', 'readwrite');
      own.objectStore('s').${work};
      await outcome(own);
      note(now() - 2000);`;
    const { notes, faults } = await visit(body, {
      faults: [diskSlow({ node: 'a', at: '1s', for: '3s', factor: 100 })],
    });
    return [notes[0] >= 20, faults[0].effects > 0];
  };
  expect([await timeOf('put(1, 1)'), await timeOf('get(1)')]).toEqual([
    [true, true],
    [false, false],
  ]);
});

test('a transaction that is committing takes no further request', async () => {
  const body = `${STORE}
    await result(store.put(1, 1));
    await navigator.locks.query();
    note(thrown(() => store.put(2, 2)));
    note(await outcome(own));`;
  expect(await notesOf(body)).toEqual(['TransactionInactiveError', 'complete']);
});

test('a listener of IndexedDB stays unless it has once, and is removed only with its own phase', async () => {
  const body = `${STORE}
    const listeners = [undefined, null, {}, { once: true }, true, { capture: true }].map((options, i) => {
      const listener = () => note(i);
      (i < 4 ? db : own).addEventListener(i < 4 ? 'error' : 'success', listener, options ?? undefined);
      return listener;
    });
    own.removeEventListener('success', listeners[4]);
    own.removeEventListener('other', listeners[4], true);
    own.removeEventListener('success', listeners[5], { capture: true });
    for (const _ of [1, 2, 3]) store.add(1, 1).onerror = (event) => event.preventDefault();`;
  expect(await notesOf(body)).toEqual([4, 0, 1, 2, 3, 0, 1, 2]);
});

test('an exception in a listener of a transaction does not stop the next one', async () => {
  const body = `${STORE}
    addEventListener('error', (event) => (note(event.error.message), event.preventDefault()));
    store.put(1, 1);
    own.addEventListener('complete', () => { throw new Error('a bug'); });
    note(await result(db.transaction('s').objectStore('s').count()));`;
  expect(await notesOf(body)).toEqual(['a bug', 1]);
});

test('clear and delete take effect in their own boot, and each store keeps its generator of keys', async () => {
  const body = `const request = indexedDB.open('keys');
    request.onupgradeneeded = () => ['s', 't'].forEach((name) => request.result.createObjectStore(name, { autoIncrement: true }));
    const db = await result(request);
    const own = db.transaction(['s', 't'], 'readwrite');
    const [s, t] = ['s', 't'].map((name) => own.objectStore(name));
    note([await result(s.add(0)), await result(t.add(0))]);
    s.clear();
    t.delete(IDBKeyRange.lowerBound(0));
    note([await result(s.count()), await result(t.count())]);`;
  expect(await notesOf(body, { faults: [crash({ node: 'a', at: '1s', for: '1s' })] })).toEqual([
    [1, 1],
    [0, 0],
    [2, 2],
    [0, 0],
  ]);
});

test('a store generates no key twice, even if the item was deleted before a crash', async () => {
  const body = `const request = indexedDB.open('keys');
    request.onupgradeneeded = () => request.result.createObjectStore('s', { autoIncrement: true });
    const db = await result(request);
    const write = (work) => result(work(db.transaction('s', 'readwrite').objectStore('s')));
    await write((store) => store.put(0, 'text'));
    const key = await write((store) => store.add(0));
    note(key);
    await write((store) => store.delete(key));
    await result(Object.assign(indexedDB.open('keys', (db.close(), db.version + 1)), { onupgradeneeded() {} }));`;
  expect(await notesOf(body, { faults: [crash({ node: 'a', at: '1s', for: '1s' })] })).toEqual([1, 2]);
});

test('a storage returns null for a missing item or index', async () => {
  const body = `note([localStorage.getItem('absent') === null, localStorage.key(0) === null]);`;
  expect(await notesOf(body)).toEqual([[true, true]]);
});

const THROWS = "setTimeout(() => { throw new Error('unexpected 1'); });";
const WRAPS = "Promise.reject(new Error('failed', { cause: new ReferenceError('a bug') }));";

test('an uncaught error is reported with the line that has created it', async () => {
  const { verdicts } = await visit(THROWS);
  expect(verdicts.find(({ type }) => type === 'page-error').message).toMatch(/page\.ts:\d+/);
});

test.each([
  ['its own key', 'page-error peer (Error: unexpected #)', '', 'held'],
  [
    'its own key, beside another error',
    'page-error peer (Error: unexpected #)',
    "Promise.reject('other');",
    'violated',
  ],
  ['the key of its role', 'page-error peer', '', 'held'],
  ['the key of its role, beside a wrapped bug', 'page-error peer', WRAPS, 'violated'],
])('an uncaught error that is accepted by %s', async (_, key, more, status) => {
  const around = ({ exceptions }) => exceptions.set(key, 'accepted');
  expect((await visit(THROWS + more, { around })).status).toBe(status);
});

test('a storage keeps symbols as properties, and not as items', async () => {
  const body = `const [a, b] = [Symbol(), Symbol()];
    localStorage[a] = 1;
    Object.defineProperty(localStorage, b, { value: 2, configurable: true });
    note([localStorage.length, localStorage[a], localStorage[b], delete localStorage[b], b in localStorage]);`;
  expect(await notesOf(body)).toEqual([[0, 1, 2, true, false]]);
});

test('the trace has each change of the durable data, and no write that changes nothing', async () => {
  const body = `localStorage.a = localStorage.a = sessionStorage.a = 1;
    for (const _ of [1, 2]) localStorage.removeItem('a');
    ${STORE}
    store.put('x', 1);
    const second = db.transaction('s', 'readwrite');
    second.objectStore('s').put('y', 2);
    second.objectStore('s').delete(1);
    await outcome(second);
    db.close();
    indexedDB.deleteDatabase('app');`;
  const changes = [];
  // The tracer exists only when the nodes boot.
  const around = (world) =>
    asyncNodes(world, 'spy', ['spy'], () => void (world.trace.written = (_, { value }) => changes.push(value)));
  await visit(`await sleep(1); ${body}`, { around, record: true });
  const batch = [
    { op: 'put', key: 'IndexedDB s[2]', value: 'y' },
    { op: 'delete', key: 'IndexedDB s[1]' },
  ];
  expect(changes).toMatchObject([
    { op: 'put', key: 'localStorage.a', value: '1', isDurable: true },
    { op: 'delete', key: 'localStorage.a' },
    { op: 'put', key: expect.stringContaining('version'), value: 1 },
    { op: 'put', key: 'IndexedDB s[1]', value: 'x' },
    { op: 'batch', value: batch },
    { op: 'delete', key: 'IndexedDB app' },
  ]);
});

test('a step for going offline and online is in the trace', async () => {
  const faults = [isolate({ node: 'a', at: '1s', for: '1s' })];
  const { trace } = await visit('', { around: addServer, faults, record: true });
  const notes = trace.label.filter((_, row) => trace.kinds[trace.kind[row]] === 'note');
  expect(notes.map((label) => /\w+line/.exec(trace.strings[label])[0])).toEqual(['offline', 'online']);
});
