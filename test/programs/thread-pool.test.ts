import { describe, expect, test } from '@jest/globals';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();
const PRELUDE = `import crypto from 'node:crypto';
import dns from 'node:dns';
import fs from 'node:fs';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
const { promises } = fs;
const hash = (iterations, done) => crypto.pbkdf2('a', 'b', iterations, 8, 'sha256', done);
`;

/** Returns a function that runs the sources, one on each machine. */
function programs(sources, extra = {}) {
  const entries = Object.entries(sources);
  const folder = project(Object.fromEntries(entries.map(([name, text]) => [`${name}.mjs`, PRELUDE + text])));
  const machines = Object.fromEntries(entries.map(([name]) => [name, { main: `${name}.mjs`, ...extra }]));
  return (options) => simulate(folder, machines, options);
}

/** Returns the distinct outputs of runs with the seeds 1 to `count`. */
async function outputs(run, count) {
  const seen = new Set();
  for (let seed = 1; seed <= count; seed++) seen.add((await run({ seed: String(seed) })).lines().join(' '));
  return [...seen].sort();
}

const REPLACE = `
  const replace = (text) => promises.writeFile(text, text).then(() => promises.rename(text, 'current'));
  await Promise.all([replace('older'), replace('newer')]);
  console.log(fs.readFileSync('current', 'utf8'));`;

describe('races', () => {
  test('either of two overlapping replacements of a file wins, even at start-up', async () => {
    expect(await outputs(programs({ app: REPLACE }), 8)).toEqual(['newer', 'older']);
  });

  test('a search of orders decides a race that the seed would fix', async () => {
    const app = `await sleep(1100); ${REPLACE}
      if (fs.readFileSync('current', 'utf8') === 'older') setTimeout(() => JSON.parse('lost'), 100);`;
    const { orders } = await programs({ app })({ randomOrders: 12, settings: { defaultChecks: { crashes: true } } });
    expect(orders.violated).toBeGreaterThan(0);
    expect(orders.violated).toBeLessThan(12);
  });

  test('the seed repeats a race, and observing does not change it', async () => {
    const run = programs({ app: REPLACE });
    expect((await run({ explain: true })).digest).toBe((await run()).digest);
  });

  test('overlapping writes of one file can mix their contents', async () => {
    const app = `
      for (let round = 0; round < 50; round++) {
        await Promise.all(['[1]', '[1,2,3]'].map((text) => promises.writeFile('list', text)));
        console.log(fs.readFileSync('list', 'utf8'));
      }`;
    expect(new Set((await programs({ app })()).lines())).toEqual(new Set(['[1]', '[1,2,3]', '[1]2,3]']));
  });

  test('two waiters can both take over a stale lock', async () => {
    const app = `
      const take = () => promises.mkdir('lock').then(() => 1, () => 0);
      const takeOver = () => promises.rmdir('lock').then(take, () => 0);
      let most = 0;
      for (let round = 0; round < 30; round++) {
        fs.mkdirSync('lock', { recursive: true });
        const [a, b] = await Promise.all([takeOver(), takeOver()]);
        most = Math.max(most, a + b);
      }
      console.log(most);`;
    expect(await outputs(programs({ app }), 3)).toContain('2');
  });

  test('in an I/O callback, an immediate precedes a new call', async () => {
    const app = `
      const seen = new Set();
      for (let round = 0; round < 200; round++) {
        await promises.stat('.');
        const calls = [promises.stat('.').then(() => 'stat'), new Promise((done) => setImmediate(done, 'immediate'))];
        seen.add(await Promise.race(calls));
        await Promise.all(calls);
      }
      console.log(...seen);`;
    expect(await outputs(programs({ app }), 3)).toEqual(['immediate']);
  });

  test('the timing takes no numbers from Math.random', async () => {
    const [busy, idle] = [`await promises.stat('.');`, ''].map((text) => `${text} console.log(Math.random());`);
    expect((await programs({ app: busy })()).lines()).toEqual((await programs({ app: idle })()).lines());
  });
});

describe('threads', () => {
  test('one thread runs jobs in call order, with lookups in a queue of their own', async () => {
    const app = `
      hash(50_000, () => console.log('hash'));
      for (const name of ['a', 'b']) dns.lookup('localhost', () => console.log(name));
      fs.stat('.', () => console.log('stat'));`;
    expect(await outputs(programs({ app }, { env: { UV_THREADPOOL_SIZE: '1' } }), 4)).toEqual(['hash a stat b']);
  });

  test('four slow flushes hold up a lookup', async () => {
    const app = (flushes) => `
      await sleep(1100);
      for (let i = 0; i < ${flushes}; i++) {
        fs.writeFileSync('file' + i, 'a');
        fs.fsync(fs.openSync('file' + i), () => console.log('flush'));
      }
      dns.lookup('localhost', () => console.log('lookup'));`;
    const faults = [{ kind: 'disk-slow', node: 'app', at: '1s', for: '2s', factor: 10_000 }];
    const first = async (flushes) => (await programs({ app: app(flushes) })({ faults, duration: '60s' })).lines()[0];
    expect([await first(3), await first(4)]).toEqual(['lookup', 'flush']);
  });

  test('stalls do not overload a long chain of calls @slow', async () => {
    const app = `
      for (let i = 0; i < 1000; i++) await promises.stat('.');
      console.log(performance.now() < 400);`;
    expect(await outputs(programs({ app }), 6)).toEqual(['true']);
  });

  test('a worker can use the pool while the main thread blocks with jobs in flight', async () => {
    const app = `
      import { Worker } from 'node:worker_threads';
      const flag = new Int32Array(new SharedArrayBuffer(4));
      const source = "require('fs').stat('.', () => Atomics.store(require('worker_threads').workerData, 0, 1))";
      setTimeout(() => {
        new Worker(source, { eval: true, workerData: flag });
        for (let i = 0; i < 8; i++) hash(1000, () => {});
        Atomics.wait(flag, 0, 0, 1000);
        console.log(flag[0] === 1);
      });`;
    expect((await programs({ app })()).lines()).toEqual(['true']);
  });
});

describe('the end of a process', () => {
  test.each([
    ['process.exit()', true],
    ['throw new Error()', true],
    ["process.kill(process.pid, 'SIGKILL')", false],
  ])('after %s, a queued call has taken effect: %s', async (end, hasEffect) => {
    const app = `
      if (fs.existsSync('started')) console.log('result', fs.existsSync('made'));
      else {
        fs.writeFileSync('started', '');
        await sleep(100);
        for (let i = 0; i < 4; i++) hash(1000, () => {});
        fs.mkdir('made', () => console.log('result of the callback'));
        ${end};
      }`;
    const { lines } = await programs({ app }, { node: { supervisor: { first: '100ms' } } })();
    expect(lines().find((line) => line.startsWith('result'))).toBe(`result ${hasEffect}`);
  });
});

describe('start-up', () => {
  const client = `net.connect(80, 'server').on('connect', () => console.log('connected')).on('error', ({ code }) => console.log(code));`;

  test('a server that reads files before it listens accepts the first connection', async () => {
    const server = `
      for (let i = 0; i < 20; i++) await promises.readFile('package.json');
      net.createServer().listen(80);`;
    expect(await outputs(programs({ server, client }), 4)).toEqual(['connected']);
  });

  test('a server that sleeps before it listens refuses it', async () => {
    const server = `await promises.stat('.'); await sleep(500); net.createServer().listen(80);`;
    expect(await outputs(programs({ server, client }), 2)).toEqual(['ECONNREFUSED']);
  });
});
