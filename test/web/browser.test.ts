/** A node with `browser: true` has a browser's build and globals. test/real/web-storage.test.ts compares its storage with Chromium. */
import { describe, expect, test } from '@jest/globals';
import { asyncNodes, crash, flapping, isolate, partition, partitionOneWay, pause } from '../../sim/index.ts';
import { addServer, browserTabs } from './tabs.ts';

const { notesOf, pageOf, visit } = browserTabs();

const failureOf = async (page, setting) => (await visit(page, setting)).verdicts.map(({ message }) => message).join();

describe('the build', () => {
  const files = {
    'node_modules/one/package.json': JSON.stringify({ exports: { browser: './web.js', default: './node.js' } }),
    'node_modules/one/web.js': "export default 'web';",
    'node_modules/one/node.js': "export default 'node';",
    'node_modules/two/package.json': JSON.stringify({ browser: { fs: false } }),
    'node_modules/two/index.js': `let os = 'fallback';
      try { os = typeof require('os'); } catch {}
      if (typeof process !== 'undefined') require('node:path');
      module.exports = [typeof require('fs').readFileSync, os];`,
  };

  test('one file can be a browser and a process of Node in the same run', async () => {
    const imports = "import one from 'one'; import two from 'two';";
    const page = pageOf('note([one, ...two, typeof window, typeof process, typeof Buffer]);', { imports, files });
    const around = (world) => asyncNodes(world, 'other', ['b'], { ...page, browser: false });
    expect(await notesOf(page, { around })).toEqual([
      ['web', 'undefined', 'fallback', 'object', 'undefined', 'undefined'],
      ['node', 'function', 'object', 'undefined', 'object', 'function'],
    ]);
  });

  test('the constants of bundlers are those of a production build', async () => {
    const body = 'note([process.env.NODE_ENV, process.env.HOME, import.meta.env.PROD, import.meta.env.VITE_API]);';
    expect(await notesOf(body)).toEqual([['production', null, true, null]]);
  });

  test('an import of a module of Node is an error in the set-up', async () => {
    const page = pageOf('note(typeof readFileSync);', { imports: "import { readFileSync } from 'node:fs';" });
    await expect(visit(page)).rejects.toThrow(/page\.ts:1: got "node:fs".*the node is a browser/);
  });

  test('browser must be a boolean', async () => {
    await expect(visit({ ...pageOf(''), browser: 'yes' })).rejects.toThrow(/asyncNodes\.browser.*true or false/);
  });
});

describe('the globals', () => {
  test('each boot has its own window, classes and sessionStorage', async () => {
    const body = `note([window === self, window === globalThis, typeof mark, 'mark' in Storage.prototype, 'mark' in IDBRequest, sessionStorage.length]);
      window.mark = Storage.prototype.mark = IDBRequest.mark = sessionStorage.mark = 1;`;
    const notes = await notesOf(body, { ids: ['a', 'b'], faults: [crash({ node: 'a', at: '1s', for: '1s' })] });
    expect(notes).toEqual(Array(3).fill([true, true, 'undefined', false, false, 0]));
    expect([typeof window, 'mark' in globalThis]).toEqual(['undefined', false]);
  });

  test('the page loads after its code has started, and dispatches custom events', async () => {
    const body = `document.addEventListener('DOMContentLoaded', () => note(document.readyState));
      window.onload = () => note(document.readyState);
      addEventListener('own', (event) => note(event.detail));
      window.dispatchEvent(new CustomEvent('own', { detail: 1 }));`;
    expect(await notesOf(body)).toEqual([1, 'interactive', 'complete']);
  });

  test('timers are numbers, and can be cancelled', async () => {
    const body = `const timers = [[setTimeout, clearTimeout], [setInterval, clearInterval], [requestAnimationFrame, cancelAnimationFrame], [requestIdleCallback, cancelIdleCallback]];
      for (const [set, clear] of timers) { const id = set(() => note('cancelled')); note(typeof id); clear(id); }
      requestAnimationFrame((time) => note(time));
      requestIdleCallback((deadline) => note(deadline.timeRemaining()));
      window.setTimeout(note, 20, 'argument');`;
    expect(await notesOf(body)).toEqual([...Array(4).fill('number'), 50, 16, 'argument']);
  });

  test('relative URLs start at the location', async () => {
    const body = `note([location.origin, String(new URL('x', location)), new Request('/a') instanceof Request]);
      for (const input of ['/a', new Request('b?c')]) note((await (await fetch(input)).text()).trim());
      const closed = await new Promise((resolve) => (new WebSocket('/d').onclose = resolve));
      note([closed.reason, closed instanceof CloseEvent, new CloseEvent('close', { code: 4000 }).code]);
      const source = new EventSource('e');
      source.onmessage = ({ data }) => [note(data), source.close()];`;
    expect(await notesOf(body, { around: addServer, options: { hosts: { localhost: 'server' } } })).toEqual([
      ['http://localhost', 'http://localhost/x', true],
      'data: http://localhost/a',
      'data: http://localhost/b?c',
      ['/d', true, 4000],
      'http://localhost/e',
    ]);
  });

  test('the error for a relative URL without a host shows the option', async () => {
    await expect(visit("await fetch('/a');", { around: addServer })).rejects.toThrow("hosts: { 'localhost': '");
  });

  test('features that are not simulated are absent', async () => {
    const body =
      'note([typeof XMLHttpRequest, typeof Worker, typeof document.createElement, typeof navigator.serviceWorker]);';
    expect(await notesOf(body)).toEqual([Array(4).fill('undefined')]);
  });

  test.each([
    ["document.cookie = 'a=1'", 'document.cookie cannot be simulated'],
    ['location.reload()', 'a navigation cannot be simulated'],
    ["location.href = '/login'", 'a navigation cannot be simulated'],
    ["window.location = '/login'", 'a navigation cannot be simulated'],
    ["await navigator.locks.request('a', { steal: true }, note)", 'steal of navigator.locks cannot be simulated'],
  ])('%s is refused, even if it is caught', async (code, text) => {
    await expect(visit(`try { ${code}; } catch {}`)).rejects.toThrow(text);
  });

  test.each([
    ['error', (type) => `setTimeout(() => { throw new ${type}('a bug'); });`],
    ['unhandledrejection', (type) => `Promise.reject(new ${type}('a bug'));`],
  ])('an uncaught error fails the run, unless a listener cancels %s', async (type, code) => {
    const listening = (action, error) =>
      `addEventListener('${type}', (event) => { note(String(event.error ?? event.reason)); ${action} }); ${code(error)}`;
    expect(await failureOf(listening('', 'ReferenceError'))).toContain('a bug');
    expect(await visit(listening('', 'Error'))).toMatchObject({
      status: 'violated',
      verdicts: expect.arrayContaining([expect.objectContaining({ type: 'page-error', status: 'violated' })]),
    });
    expect(await notesOf(listening('event.preventDefault();', 'Error'))).toEqual(['Error: a bug']);
    expect(await notesOf(listening('event.preventDefault();', 'ReferenceError'))).toEqual(['ReferenceError: a bug']);
  });

  test('any error of the node’s own function fails the run', async () => {
    expect(await failureOf("await sleep(1); throw new Error('a bug');")).toContain('a bug');
  });

  test('a BroadcastChannel reaches the other open channels of its name and its node', async () => {
    const body = `const channels = ['x', 'x', 'x', 'y'].map((name) => new BroadcastChannel(name));
      channels.forEach((channel, i) => (channel.onmessage = ({ data }) => note([node.id, i, data])));
      const message = { n: 1 };
      if (node.id === 'a') channels[0].postMessage(message);
      message.n++;
      channels[2].close();`;
    expect(await notesOf(body, { ids: ['a', 'b'] })).toEqual([['a', 1, { n: 1 }]]);
  });

  test('locks are granted in the order of their requests', async () => {
    const body = `const hold = (id, options) => navigator.locks.request('x', options, (lock) => (note([id, now(), lock?.mode]), sleep(100)));
      hold(1, { mode: 'shared' }); hold(2, { mode: 'shared' });
      hold(3, { signal: AbortSignal.timeout(50) }).catch(({ name }) => note(name));
      hold(4, {}); hold(5, { mode: 'shared' }); hold(6, { ifAvailable: true });
      const { held, pending } = await navigator.locks.query();
      await navigator.locks.request('x', () => Promise.reject(1)).catch(() => hold(7, { ifAvailable: true }));
      note([held.length, pending.length]);`;
    const notes = await notesOf(body);
    expect(notes.slice(0, 3).sort()).toEqual([
      [1, 0, 'shared'],
      [2, 0, 'shared'],
      [6, 0, null],
    ]);
    expect(notes.slice(3)).toEqual([
      'TimeoutError',
      [4, 100, 'exclusive'],
      [5, 200, 'shared'],
      [7, 300, 'exclusive'],
      [2, 3],
    ]);
  });

  test('an idle WebSocket finds a crashed server after 45 s', async () => {
    const around = (world) => asyncNodes(world, 'server', ['server'], (node) => node.serve({ websocket() {} }));
    const faults = [crash({ node: 'server', at: '1s', for: '1s' })];
    const body = "new WebSocket('ws://server/').onclose = () => note(Math.floor(now() / 1000));";
    expect(await notesOf(body, { around, faults, duration: '100s' })).toEqual([45]);
  });

  test('a close without an answer ends after 20 s', async () => {
    const around = (world) => asyncNodes(world, 'server', ['server'], (node) => node.serve({ websocket() {} }));
    const faults = [pause({ node: 'server', at: '1s', for: '60s' })];
    const body = `const socket = new WebSocket('ws://server/');
      socket.onclose = ({ code }) => note([code, Math.floor(now() / 1000)]);
      setTimeout(() => socket.close(), 2000);`;
    expect(await notesOf(body, { around, faults, duration: '100s' })).toEqual([[1006, 22]]);
  });
});

describe('navigator.onLine', () => {
  const body = `const report = (event) => node.id === 'a' && note(\`\${now()} \${event?.type ?? 'boot'} \${navigator.onLine}\`);
    report();
    window.ononline = report;
    addEventListener('offline', report);`;
  const during = { at: '1s', for: '1s' };
  const cut = (to, span = during) => partition({ groups: [['a'], [to]], ...span });
  const both = ['1000 offline false', '2000 online true'];

  test.each([
    ['an isolation', [isolate({ node: 'a', ...during })], both],
    ['two partitions', [cut('b'), cut('c', { at: '500ms', for: '3s' })], both],
    ['a partition from one of two nodes', [cut('b')], []],
    ['the isolation of another node', [isolate({ node: 'b', ...during })], []],
    ['a one-way partition', [partitionOneWay({ from: ['a'], to: '*', ...during })], []],
    [
      'a flapping link',
      [flapping({ groups: [['a'], ['b', 'c']], at: '1s', for: '2500ms', down: '1s', up: '1s' })],
      [...both, '3000 offline false', '3500 online true'],
    ],
    [
      'a pause',
      [isolate({ node: 'a', ...during }), pause({ node: 'a', at: '500ms', for: '1s' })],
      ['1500 offline false', both[1]],
    ],
    [
      'a boot during an isolation',
      [isolate({ node: 'a', ...during }), crash({ node: 'a', at: '500ms', for: '1s' })],
      ['1600 boot false', both[1]],
    ],
  ])('follows %s', async (_, faults, expected) => {
    expect(await notesOf(body, { ids: ['a', 'b', 'c'], faults, record: true })).toEqual(['0 boot true', ...expected]);
  });

  test('a request fails at once while the browser is offline', async () => {
    const attempts = `for (const at of [1500, 2500]) {
      await sleep(at - now());
      note([await fetch('http://server/').then(({ status }) => status, ({ message }) => message), now() - at < 100]);
    }`;
    const faults = [isolate({ node: 'a', ...during })];
    expect(await notesOf(attempts, { around: addServer, faults })).toEqual([
      ['Failed to fetch', true],
      [200, true],
    ]);
  });

  test('an invalid URL and the reason of an abort keep their messages', async () => {
    const attempts = `const signal = AbortSignal.abort(new TypeError('left the page', { cause: 'navigation' }));
      note(await fetch('http://server/', { signal }).catch(({ message }) => message));
      note(await fetch('http://[').catch(({ message }) => message));`;
    expect(await notesOf(attempts, { around: addServer })).toEqual([
      'left the page',
      expect.stringContaining('http://['),
    ]);
  });

  test('the error event of a WebSocket has no details', async () => {
    const attempt = `await sleep(1500);
      new WebSocket('ws://server/').onerror = (event) => note(['error' in event, 'message' in event]);`;
    const faults = [isolate({ node: 'a', ...during })];
    expect(await notesOf(attempt, { around: addServer, faults })).toEqual([[false, false]]);
  });

  test('with two nodes, the isolation of the server also isolates the browser', async () => {
    const faults = [isolate({ node: 'server', ...during }), crash({ node: 'server', at: '3s', for: '1s' })];
    expect(await notesOf(body, { around: addServer, faults })).toEqual(['0 boot true', ...both]);
  });
});
