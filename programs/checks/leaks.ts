/** Finds the transactions, locks and connections that programs have left behind. */
import type { Micros } from '../../sim/index.ts';
import type { Incarnation } from '../os/machine/incarnation.ts';
import type { Connection } from '../os/network/connection.ts';
import { idleSessions } from '../hosting/idle-sessions.ts';
import { keyActivity, type KeyLock } from '../hosting/key-activity.ts';
import { listed } from '../os/protocols/decoder.ts';
import { maskedKey } from '../os/protocols/masks.ts';
import {
  hasSettled,
  isRunning,
  onLink,
  outgoingOf,
  programsOf,
  type EndedRun,
  type Finding,
  type Problem,
} from './ended-run.ts';
import { awaitsTimeout } from './hangs.ts';
import { trackerOf } from './open-calls.ts';

/** Connections keep growing if some were abandoned in this many different seconds, and this many are recent. */
const GROWTH = { seconds: 8, recent: 3 };
/** An abandoned Redis lock has been held this many times longer than ever before. */
const HOLD_FACTOR = 10;

/** Undefined stands for a leak that may still end by itself. */
type Leaks = readonly (Problem | undefined)[];

/** Whether the program has a pending timer that started when the connection was last used. */
const hasIdleTimer = (life: Incarnation | undefined, { usage }: Connection): boolean =>
  life?.machine.process?.timeoutOf?.({ age: life.now() - usage.usedAt }) === 'pending';

/** Whether the client may continue its transaction after a timer, or after TCP has retransmitted a delayed segment. */
function mayContinue(run: EndedRun, client: Incarnation, session: Connection): boolean {
  const isDelayed = (one: Connection): boolean => !one.isIdle && run.view.now - one.usage.usedAt >= run.within;
  const connections = [...run.cluster.running.values()].flatMap(({ name, machine }) =>
    isRunning(run, name)
      ? [...machine.network.tcp.connections].filter((one) => name === client.name || one.peer === client.address)
      : [],
  );
  return !session.isIdle || hasIdleTimer(client, session) || connections.some(isDelayed) || awaitsTimeout(run);
}

/** A connected client may hold an advisory lock for as long as it likes, as a leader does. */
function leakedSessions(run: EndedRun, server: Incarnation): Leaks {
  if (!isRunning(run, server.name)) return [];
  return (idleSessions.get(server)?.() ?? []).flatMap(({ name, idleFor, transaction, isBlocking }) => {
    const [client = '', port] = name.split(':');
    if (idleFor < run.within || (transaction === undefined && !isBlocking)) return [];
    const where = { at: run.view.now, nodes: [client, server.name], ...onLink(run, name, server.name) };
    const session = outgoingOf(run, client).find((one) => one.port === Number(port) && one.peer === server.address);
    if (session !== undefined) {
      if (transaction === undefined) return [];
      if (mayContinue(run, run.cluster.running.get(client) as Incarnation, session)) return undefined;
      const sentence = `${client} left a transaction open on ${server.name}, after: ${transaction}`;
      return { ...where, kind: 'open transaction', sentence };
    }
    const sentence = `a lost connection of ${client} still holds a lock on ${server.name} for which another session waits`;
    const isEnding = [...server.machine.network.tcp.connections].some(
      (one) => one.peerPort === Number(port) && one.detectsDeadPeer,
    );
    const isClosing = [...(run.cluster.running.get(client)?.machine.network.tcp.connections ?? [])].some(
      (one) => one.port === Number(port),
    );
    return isBlocking && !isEnding && !isClosing ? { ...where, kind: 'held lock', sentence } : undefined;
  });
}

const locksOn = (run: EndedRun, server: Incarnation): readonly KeyLock[] =>
  (isRunning(run, server.name) ? keyActivity.get(server)?.locks() : undefined) ?? [];

/** Whether the process that ran at `since` has ended, its last writes have arrived, and a successor has had time to clean up. */
function hasEnded(run: EndedRun, { name, startedAt, exits, machine }: Incarnation, since: Micros): boolean {
  const { hasExited, awaitsRestart } = run.world.named(name);
  if (
    awaitsRestart ||
    [...machine.network.tcp.connections].some((one) => !one.isInUse && !one.isIdle && one.usage.openedAt <= since)
  )
    return false;
  const endedAt = hasExited ? exits.lastAt : startedAt;
  return endedAt > since && run.view.now - endedAt >= run.within;
}

/** A holder that still runs may be at work for any time. */
function leakedKeys(run: EndedRun, server: Incarnation): Leaks {
  const { now } = run.view;
  return locksOn(run, server).flatMap(({ key, longestHold, hold }) => {
    if (hold === undefined) return [];
    const holder = programsOf(run).find(({ address }) => address === hold.client);
    if (holder === undefined) return undefined;
    if (now - hold.since <= longestHold && holder.startedAt <= hold.since && isRunning(run, holder.name)) return [];
    const isBlocking = hold.rejectedAt - hold.since >= Math.max(run.within, HOLD_FACTOR * longestHold);
    if (!isBlocking || hold.isInspected || !hasEnded(run, holder, hold.since)) return undefined;
    const sentence = `a process on ${holder.name} ended while it held the lock ${maskedKey(key)} on ${server.name}; the key has no TTL, and attempts to acquire it keep failing`;
    return {
      sentence,
      kind: 'held lock',
      at: now,
      nodes: [holder.name, server.name],
      ...onLink(run, holder.name, server.name, key),
    };
  });
}

/** Whether the connection has neither an open call nor a subscription. Undefined if its protocol is unknown. */
function isUnused(connection: Connection): boolean | undefined {
  const tracker = trackerOf(connection);
  const calls = tracker?.calls();
  return calls && (calls.length === 0 || connection.isReadable) && tracker?.hasSubscribed !== true;
}

const isGrowth = (connections: readonly Connection[]): boolean =>
  new Set(connections.map(({ usage }) => Math.floor(usage.openedAt / 1e6))).size >= GROWTH.seconds;

function leakedConnections(run: EndedRun, life: Incarnation): Leaks {
  const { name, machine } = life;
  const outgoing = outgoingOf(run, name);
  const recent = run.view.now - run.within;
  return [...new Set(outgoing.map(({ peer }) => peer))].flatMap((address) => {
    const all = outgoing.filter(({ peer }) => peer === address);
    if (all.filter(({ usage }) => usage.openedAt >= recent).length < GROWTH.recent) return [];
    // A pool opens a connection only while its others are busy, so it abandons none before it opens the next.
    const idle = all.filter(
      (one, i) => one.usage.usedAt < Math.min(recent, all[i + 1]?.usage.openedAt ?? 0) && isUnused(one) !== false,
    );
    if (!isGrowth(idle)) return [];
    const peer = machine.network.nameOf(address) ?? address;
    const ends = [life, run.cluster.running.get(peer)];
    if (!isGrowth(idle.filter((one) => isUnused(one) && !ends.some((end) => hasIdleTimer(end, one))))) return undefined;
    const sentence = `${name} keeps opening connections to ${peer}, and neither reuses nor closes the earlier ones`;
    return {
      sentence,
      kind: 'growing connections',
      at: run.view.now,
      nodes: [name, peer],
      ...onLink(run, `${name}:${idle.at(-1)?.port}`, peer),
    };
  });
}

export function findLeak(run: EndedRun): Finding {
  if (!hasSettled(run)) return undefined;
  const servers = [...run.cluster.running.values()];
  const leaks = [
    ...servers.flatMap((server) => [...leakedSessions(run, server), ...leakedKeys(run, server)]),
    ...programsOf(run).flatMap((life) => leakedConnections(run, life)),
  ];
  if (leaks.length > 0) return leaks.filter((one) => one !== undefined);
  const found = 'found no abandoned PostgreSQL transaction or lock, and no growing number of connections';
  if (!servers.some((server) => keyActivity.has(server))) return found;
  const keys = listed(servers.flatMap((server) => locksOn(run, server).map(({ key }) => maskedKey(key))));
  return `${found}; ${keys === '' ? 'recognised no Redis key as a lock' : `Redis locks checked: ${keys}`}`;
}
