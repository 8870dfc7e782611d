/** Runs the probes against MinIO and moto, which conda-forge has as `minio-server` and `moto`. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { makeFolder } from '../support/folders.ts';
import { expectRecorded, parseObservations, realTest, succeeds } from './recording.ts';

/** Starts a server on a free loopback port, in an empty folder, and returns the observations of a probe. */
async function observe(probe, command, argsFor, healthPath, env = {}) {
  const placeholder = createServer().listen(0, '127.0.0.1');
  await once(placeholder, 'listening');
  const { port } = placeholder.address();
  await once(placeholder.close(), 'close');
  const cwd = makeFolder('aws');
  const endpoint = `http://127.0.0.1:${port}`;
  const server = spawn(command, argsFor(port), {
    cwd,
    stdio: 'ignore',
    env: { PATH: process.env.PATH, HOME: cwd, ...env },
  });
  const exited = once(server, 'exit');
  try {
    for (let tries = 0; !(await fetch(endpoint + healthPath).catch(() => {}))?.ok; tries++) {
      if (tries === 400 || server.exitCode !== null) throw new Error(`${command} did not start`);
      await sleep(200);
    }
    const args = [`test/real/probes/${probe}.mjs`, endpoint];
    return parseObservations(execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 90_000 }));
  } finally {
    server.kill('SIGKILL');
    await exited;
    rmSync(cwd, { recursive: true });
  }
}

realTest('MinIO behaves as recorded', { minio: succeeds('minio', '--version') }, async () => {
  const env = {
    MINIO_ROOT_USER: 'probe',
    MINIO_ROOT_PASSWORD: 'probe-secret',
    MINIO_UPDATE: 'off',
    MINIO_BROWSER: 'off',
    MINIO_CALLHOME_ENABLE: 'off',
  };
  const args = (port) => ['server', '--quiet', '--address', `127.0.0.1:${port}`, 'data'];
  expectRecorded('s3', 'MinIO 2025-01-20', await observe('s3', 'minio', args, '/minio/health/cluster', env));
});

realTest('the SQS of moto behaves as recorded', { moto_server: succeeds('moto_server', '--help') }, async () => {
  const args = (port) => ['--host', '127.0.0.1', '--port', `${port}`];
  const env = { AWS_EC2_METADATA_DISABLED: 'true' };
  expectRecorded('sqs', 'moto 5.1.22', await observe('sqs', 'moto_server', args, '/moto-api/', env));
});
