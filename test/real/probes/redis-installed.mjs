/** Observes every case with the installed redis-server. The working directory must be a small file system, which it fills. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { CASES, observe } from './redis-cases.mjs';

const AOF = 'data/appendonlydir/appendonly.aof.1.incr.aof';

/** Waits until the server is ready or has exited, and returns a function that stops it. */
async function start(config) {
  const settings = { ...config, dir: 'data', port: '0', unixsocket: 'socket' };
  const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, ...value.split(' ')]);
  const child = spawn('redis-server', args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  let log = '';
  const ready = new Promise((done) =>
    child.stdout.on('data', (chunk) => /ready to accept/i.test((log += chunk)) && done()),
  );
  await Promise.race([ready, exited]);
  return (signal) => (child.kill(signal), exited);
}

for (const [name, { config }] of Object.entries(CASES)) {
  fs.mkdirSync('data');
  let stop = await start(config);
  await observe(name, { path: 'data/socket' }, async (event) => {
    if (event === 'fill') await fs.promises.writeFile('data/filler', Buffer.alloc(2 ** 21)).catch(() => {});
    else if (event === 'free') fs.rmSync('data/filler');
    else if (event !== 'none') {
      await stop(event === 'terminate' ? 'SIGTERM' : 'SIGKILL');
      if (event === 'tear') fs.truncateSync(AOF, fs.statSync(AOF).size - 20);
      stop = await start(config);
    }
  });
  await stop('SIGKILL');
  fs.rmSync('data', { recursive: true });
}
