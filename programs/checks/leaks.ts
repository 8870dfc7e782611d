/** Finds the transactions, locks and connections that programs have left behind. */
import type { Incarnation } from '../os/machine/incarnation.ts';
import type { Connection } from '../os/network/connection.ts';
import { idleSessions } from '../../services/base/idle-sessions.ts';
import {
  hasSettled,
  isRunning,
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
    const where = { at: run.view.now, nodes: [client, server.name] };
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
  const [outgoing, recent] = [outgoingOf(run, name), run.view.now - run.within];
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
    return { sentence, kind: 'growing connections', at: run.view.now, nodes: [name, peer] };
  });
}

export function findLeak(run: EndedRun): Finding {
  if (!hasSettled(run)) return undefined;
  const leaks = [
    ...[...run.cluster.running.values()].flatMap((server) => leakedSessions(run, server)),
    ...programsOf(run).flatMap((life) => leakedConnections(run, life)),
  ];
  if (leaks.length > 0) return leaks.find((one) => one !== undefined);
  return 'found no abandoned PostgreSQL transaction or lock, and no growing number of connections';
}
