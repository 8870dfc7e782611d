/** A Sentinel's periodic work: it keeps its links open, sends PING, INFO and hello messages, and detects failures. */
import { RedisError, Status, type Reply } from '../protocol/reply.ts';
import { checkReplica, superviseFailover } from './failover.ts';
import { PERIOD, type Group } from './group.ts';
import { Instance } from './instance.ts';
import { Link } from '../replication/link.ts';

export const HELLO_CHANNEL = '__sentinel__:hello';

/** In milliseconds. */
const TILT_TRIGGER = 2000;
const MIN_LINK_AGE = 15_000;

const MAX_PENDING = 100;

export function monitor(group: Group, previous: number = group.now): void {
  const { server, now } = group;
  if (now < previous || now - previous > TILT_TRIGGER) {
    group.tiltUntil = now + PERIOD.tilt;
    group.publish('+tilt', '#tilt mode entered');
  } else if (now >= (group.tiltUntil ?? Infinity)) {
    group.tiltUntil = undefined;
    group.publish('-tilt', '#tilt mode exited');
  }
  for (const instance of [group.primary, ...group.replicas, ...group.sentinels]) {
    reconnect(group, instance, now);
    poll(group, instance, now);
    if (group.tiltUntil === undefined) checkHealth(group, instance, now);
  }
  if (group.tiltUntil === undefined) superviseFailover(group);
  // Irregular ticks make it unlikely that two Sentinels ask for votes at the same time.
  server.after(1000 / (10 + Math.floor(10 * server.host.random())), () => monitor(group, now));
}

function reconnect(group: Group, instance: Instance, now: number): void {
  if (instance.link !== undefined || now - instance.lastConnect < PERIOD.ping) return;
  instance.lastConnect = now;
  const isServer = instance.role !== 'sentinel';
  const open = (onPush?: (reply: Reply) => void): Link => {
    const link = new Link(group.server, instance, onPush);
    if (isServer && group.setup.password !== '') link.send(['AUTH', group.setup.password]);
    return link;
  };
  if (instance.commands?.isClosed !== false) ping(group, instance, (instance.commands = open()), now);
  if (!isServer || instance.subscription?.isClosed === false) return;
  instance.subscription = open((reply) => {
    instance.lastPush = group.now;
    if (Array.isArray(reply)) receiveHello(group, String(reply[2]));
  });
  instance.subscription.send(['SUBSCRIBE', HELLO_CHANNEL]);
}

function poll(group: Group, instance: Instance, now: number): void {
  const { link, role } = instance;
  if (link === undefined || link.pending.length >= MAX_PENDING) return;
  const isUrgent =
    role === 'slave' && (group.isAgreedDown || group.failover !== undefined || instance.linkDownTime !== 0);
  if (role !== 'sentinel' && now - instance.infoAt > (isUrgent ? 1000 : PERIOD.info))
    link.send(
      ['INFO', 'server', 'replication'],
      (reply) => typeof reply === 'string' && receiveInfo(group, instance, reply),
    );
  const period = Math.min(group.downAfter, PERIOD.ping);
  if (now - instance.lastPong > period && now - instance.lastPingSent > period / 2) ping(group, instance, link, now);
  if (now - instance.lastHelloSent <= PERIOD.hello) return;
  const { setup, announced } = group;
  const sender = [setup.self.ip, setup.self.port, setup.self.runId, group.currentEpoch];
  link.send([
    'PUBLISH',
    HELLO_CHANNEL,
    [...sender, setup.name, announced.ip, announced.port, group.configEpoch].join(),
  ]);
  instance.lastHelloSent = now;
}

function ping(group: Group, instance: Instance, link: Link, now: number): void {
  instance.lastPingSent = now;
  instance.awaitedSince ??= now;
  link.send(['PING'], (reply) => {
    instance.lastPong = group.now;
    const isValid = reply instanceof Status || (reply instanceof RedisError && reply.message.startsWith('MASTERDOWN'));
    if (isValid) [instance.lastValidPong, instance.awaitedSince] = [group.now, undefined];
  });
}

function checkHealth(group: Group, instance: Instance, now: number): void {
  const { downAfter } = group;
  const { awaitedSince, commands, subscription } = instance;
  const silence = now - (awaitedSince ?? (instance.link === undefined ? instance.lastValidPong : now));
  const closeIfOld = (link: Link | undefined): unknown => link && now - link.openedAt > MIN_LINK_AGE && link.close();
  if (awaitedSince !== undefined && Math.min(silence, now - instance.lastPong) > downAfter / 2) closeIfOld(commands);
  if (now - instance.lastPush > 3 * PERIOD.hello) closeIfOld(subscription);
  const isDemoted = instance.role === 'master' && instance.reportedRole === 'slave';
  const isDown = silence > downAfter || (isDemoted && now - instance.roleReportedAt > downAfter + 2 * PERIOD.info);
  if (isDown === instance.isDown) return;
  instance.downSince = isDown ? (instance.lastMarkedDown = now) : undefined;
  group.event(isDown ? '+sdown' : '-sdown', instance);
}

function receiveInfo(group: Group, instance: Instance, text: string): void {
  const { now } = group;
  const info: Instance['info'] = Object.fromEntries([...text.matchAll(/^(\w+):(.*)$/gm)].map((line) => line.slice(1)));
  const { run_id: runId = '', role = '' } = info;
  if (instance.runId !== '' && instance.runId !== runId) group.event('+reboot', instance);
  if (['master_host', 'master_port'].some((field) => info[field] !== instance.info[field]))
    instance.primaryChangedAt = now;
  if (role !== instance.reportedRole) {
    instance.roleReportedAt = now;
    group.event(role === instance.role ? '+role-change' : '-role-change', instance, ` new reported role is ${role}`);
  }
  Object.assign(instance, { info, runId, infoAt: now, reportedRole: role });
  if (instance.role === 'slave') return group.tiltUntil === undefined ? checkReplica(group, instance) : undefined;
  for (const [, ip = '', port] of text.matchAll(/^slave\d+:ip=([^,]+),port=(\d+)/gm)) {
    const replica = new Instance('slave', { ip, port: Number(port) }, now);
    if (group.replicas.some((known) => known.isAt(replica))) continue;
    group.replicas.push(replica);
    group.event('+slave', replica);
    group.store();
  }
}

/** Adopts another Sentinel's configuration if it has a later epoch. */
export function receiveHello(group: Group, message: string): void {
  const [, , runId, currentEpoch, name, ip = '', port, configEpoch] = message.split(',');
  const sender = group.sentinels.find((sentinel) => sentinel.runId === runId);
  if (
    sender === undefined ||
    name !== group.setup.name ||
    !/^\d+,\d+,\d+$/.test([currentEpoch, port, configEpoch].join())
  )
    return;
  sender.lastHello = group.now;
  group.raiseEpoch(Number(currentEpoch));
  if (Number(configEpoch) <= group.configEpoch) return;
  group.configEpoch = Number(configEpoch);
  const primary = { ip, port: Number(port) };
  if (group.primary.isAt(primary)) return;
  group.event('+config-update-from', sender);
  group.switchTo(primary);
}
