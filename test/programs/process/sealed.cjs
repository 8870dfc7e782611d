/** Publishes what a simulated machine does differently from a real one. */
const { execFile, spawn, spawnSync } = require('node:child_process');
const { once } = require('node:events');
const os = require('node:os');
const { monitorEventLoopDelay } = require('node:perf_hooks');
const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const v8 = require('node:v8');

const codeOf = (work) => (async () => work())().catch((error) => error.code);

async function main() {
  const delay = monitorEventLoopDelay({ resolution: 20 });
  delay.enable();
  process.loadEnvFile();
  await sleep(2_000);
  globalThis.orrery.publish({
    user: [process.getuid(), os.userInfo().username, process.execPath, await codeOf(() => process.setuid(0))],
    heap: [v8.getHeapStatistics().heap_size_limit, process.memoryUsage().heapUsed],
    env: { ...process.env },
    maxHeaderSize: require('node:http').maxHeaderSize,
    delayMs: [delay.percentile(50), delay.max].map((nanoseconds) => Math.round(nanoseconds / 1e7) * 10),
    utilization: performance.eventLoopUtilization().utilization,
    refused: [
      await codeOf(() => v8.writeHeapSnapshot()),
      await codeOf(() => require('node:cluster').fork()),
      await codeOf(() => promisify(execFile)('git', ['status'])),
      (await once(spawn('git'), 'error'))[0].code,
      spawnSync('git').error.code,
    ],
  });
  try {
    process.exit(4);
  } catch {
    process.exitCode = 5;
    console.log('after the exit');
    globalThis.orrery.publish({ user: 'after the exit' });
  }
}

void main();
