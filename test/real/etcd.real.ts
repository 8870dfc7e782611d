/** Compares the `etcd` preset with three members of a real etcd on loopback. */
import { expect } from '@jest/globals';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RAFT_STORE } from '../../design/components/raft-store.ts';
import { ms } from '../../sim/index.ts';
import { makeFolder } from '../support/folders.ts';
import { failoverOf, median } from './etcd-failover.ts';
import { realTest, succeeds } from './recording.ts';

const NEEDS = { etcd: succeeds('etcd', '--version') };
const ROUNDS = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];

async function freeUrls(length) {
  const servers = Array.from({ length }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const urls = servers.map((server) => `http://127.0.0.1:${server.address().port}`);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return urls;
}

/** Returns undefined if the request fails. */
const post = ({ url }, path, body = {}, timeout = 2_000) =>
  fetch(`${url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(timeout) })
    .then((response) => (response.ok ? response.json() : undefined))
    .catch(() => undefined);

async function poll(attempt) {
  for (const end = Date.now() + 60_000; Date.now() < end; await sleep(20)) {
    const value = await attempt();
    if (value) return value;
  }
  throw new Error('etcd did not respond');
}

const leaderOf = (members) =>
  poll(async () => {
    const states = await Promise.all(members.map((member) => post(member, 'maintenance/status')));
    return members.find((_, i) => states[i] && states[i].leader === states[i].header.member_id);
  });

async function clusterIn(folder) {
  const urls = await freeUrls(6);
  const peers = urls.splice(3);
  return urls.map((url, i) => {
    const flags = {
      name: `m${i}`,
      'data-dir': join(folder, `m${i}`),
      'listen-client-urls': url,
      'advertise-client-urls': url,
      'listen-peer-urls': peers[i],
      'initial-advertise-peer-urls': peers[i],
      'initial-cluster': peers.map((peer, n) => `m${n}=${peer}`).join(),
      // The default from version 3.5 on.
      'pre-vote': true,
    };
    const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    let child;
    return {
      url,
      start: () => (child = spawn('etcd', words, { stdio: 'ignore', env: { PATH: process.env.PATH } })),
      kill: () => child.kill('SIGKILL') && once(child, 'exit'),
    };
  });
}

realTest('the preset has the defaults of etcd', NEEDS, () => {
  const help = spawnSync('etcd', ['--help'], { encoding: 'utf8' }).output.join('');
  const [{ values }] = RAFT_STORE.presets;
  for (const { field, text, setting } of values)
    expect(field.type.parse(text)).toBe(ms(Number(new RegExp(`${setting} '(\\d+)'`).exec(help)[1])));
});

realTest('a killed leader is replaced as fast as in etcd, which keeps writes and needs a majority', NEEDS, async () => {
  const folder = makeFolder('etcd');
  const members = await clusterIn(folder);
  const key = btoa('key');
  const times = [];
  try {
    for (const member of members) member.start();
    for (const value of ROUNDS.map((round) => btoa(round))) {
      for (const member of members) await poll(() => post(member, 'kv/put', { key, value }));
      // A member that has just started advances its election clock.
      await sleep(500);
      const leader = await leaderOf(members);
      const killedAt = performance.now();
      await leader.kill();
      const next = await leaderOf(members.filter((member) => member !== leader));
      times.push(ms(performance.now() - killedAt));
      expect((await poll(() => post(next, 'kv/range', { key }))).kvs).toMatchObject([{ value }]);
      leader.start();
    }
    const alone = await leaderOf(members);
    await Promise.all(members.filter((member) => member !== alone).map((member) => member.kill()));
    expect(await post(alone, 'kv/range', { key })).toBeUndefined();
  } finally {
    await Promise.all(members.map((member) => member.kill()));
    rmSync(folder, { recursive: true });
  }
  // Both sample their timeouts from 1 s to 2 s, so the medians can differ by that factor.
  const ratio = median(ROUNDS.map((seed) => failoverOf('etcd', seed))) / median(times);
  expect(ratio).toBeGreaterThan(0.5);
  expect(ratio).toBeLessThan(2);
});
