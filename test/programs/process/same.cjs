/** Prints what must be the same in plain Node and on a simulated machine. */
const { AsyncLocalStorage } = require('node:async_hooks');
const cluster = require('node:cluster');
const { once } = require('node:events');
const os = require('node:os');
const { createHistogram, PerformanceObserver } = require('node:perf_hooks');
const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const zlib = require('node:zlib');

const cases = {
  'environment values are strings'() {
    Object.assign(process.env, { COUNT: 3, NOTHING: undefined });
    return [process.env.COUNT, process.env.NOTHING, delete process.env.COUNT, 'COUNT' in process.env];
  },
  'an exit code must be an integer': () => (process.exitCode = 1.5),
  'chdir to a file': () => process.chdir(__filename),
  'chdir moves relative paths'() {
    process.chdir(__dirname);
    process.chdir('..');
    return require('node:fs').existsSync('process/same.cjs');
  },
  'umask returns the previous mask': () => [process.umask(0o77), process.umask()].at(-1),
  async 'a warning is an event'() {
    process.emitWarning('low on tea', { code: 'TEA' });
    const [{ name, code, message }] = await once(process, 'warning');
    return [name, code, message];
  },
  async 'a signal to itself runs the handler'() {
    const keepAlive = setTimeout(() => undefined, 5_000);
    const received = once(process, 'SIGUSR2');
    process.kill(process.pid, 'SIGUSR2');
    return received.finally(() => clearTimeout(keepAlive));
  },
  'SIGKILL cannot be handled': () => process.on('SIGKILL', () => undefined),
  async 'timers go on after one has thrown'() {
    const seen = [];
    process.setUncaughtExceptionCaptureCallback(({ message }) => seen.push(message));
    for (const schedule of [setImmediate, setTimeout]) {
      schedule(() => {
        throw new Error('thrown');
      });
      schedule(() => seen.push('next'));
      await sleep(20);
    }
    process.setUncaughtExceptionCaptureCallback(null);
    return seen;
  },
  'active timers are listed'() {
    const count = () => process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length;
    const [before, timer] = [count(), setTimeout(() => undefined, 1_000)];
    return [count() - before, timer.unref() && count() - before];
  },
  'zlib keeps the async context, also for an error'() {
    const storage = new AsyncLocalStorage();
    const inContext = (name) =>
      new Promise((done) => storage.run(name, zlib[name], 'tea', (error) => done([error?.code, storage.getStore()])));
    return Promise.all(['gzip', 'gunzip'].map(inContext));
  },
  'an observer sees a measure': () =>
    new Promise((done) => {
      new PerformanceObserver((list) => done(list.getEntries().map((entry) => [entry.name, entry.duration]))).observe({
        type: 'measure',
      });
      performance.measure('brew', { start: 1, end: 4 });
    }),
  'a histogram has percentiles'() {
    const histogram = createHistogram();
    for (let value = 1; value <= 100; value++) histogram.record(value);
    return [histogram.percentile(90), histogram.max];
  },
  'a signal aborts a stream operator'() {
    const controller = new AbortController();
    setTimeout(() => controller.abort(), 5);
    const { signal } = controller;
    return require('node:stream')
      .Readable.from([1, 2])
      .forEach(() => sleep(200), { signal });
  },
  'promisified timer': () => promisify(setTimeout)(1, 'late'),
  'cluster is a primary': () => [cluster.isPrimary, cluster.workers, cluster.on('exit', () => undefined) === cluster],
  'loopback interface': () =>
    Object.values(os.networkInterfaces())
      .flat()
      .some(({ cidr }) => cidr === '127.0.0.1/8'),
  'flags and report': () => [process.allowedNodeEnvironmentFlags.has('-r'), typeof process.report.getReport().header],
  'a character split between writes'() {
    for (const byte of Buffer.from('é\n')) process.stdout.write(Buffer.of(byte));
  },
};

async function main() {
  for (const [name, work] of Object.entries(cases))
    console.log(name, JSON.stringify(await (async () => work())().catch((error) => error.code)));
  // The loop does not begin another iteration for it.
  setImmediate(() => setImmediate(() => console.log('an unreferenced immediate has run')).unref());
}

process.on('beforeExit', (code) => console.log('beforeExit', code)).on('exit', (code) => console.log('exit', code));
process.exitCode = 3;
void main();
