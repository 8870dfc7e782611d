/** Finds the transactions, locks and connections that programs have left behind. */
import type { Incarnation } from '../os/machine/incarnation.ts';
import type { ConnectionUsage } from '../os/network/usage.ts';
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

/** Connections keep growing if some were abandoned in this many different seconds, and this many are recent. */
const GROWTH = { seconds: 8, recent: 3 };
const SUBSCRIPTION = /subscribe\r\n|listen |upgrade:|text\/event-stream/i;

/** A connected client may hold an advisory lock for as long as it likes, as a leader does. */
function leakedSessions(run: EndedRun, server: Incarnation): readonly Problem[] {
  if (!isRunning(run, server.name)) return [];
  return (idleSessions.get(server)?.() ?? []).flatMap(({ name, idleFor, transaction, isBlocking }) => {
    const [client = '', port] = name.split(':');
    if (idleFor < run.within || (transaction === undefined && !isBlocking)) return [];
    const where = { at: run.view.now, nodes: [client, server.name] };
    if (outgoingOf(run, client).some((one) => one.port === Number(port) && one.peer === server.address)) {
      const sentence = `${client} left a transaction open on ${server.name}, after: ${transaction}`;
      return transaction === undefined ? [] : { ...where, kind: 'open transaction', sentence };
    }
    const sentence = `a lost connection of ${client} still holds a lock on ${server.name} for which another session waits`;
    const isEnding = [...server.machine.network.tcp.connections].some(
      (one) => one.peerPort === Number(port) && one.detectsDeadPeer,
    );
    const isClosing = [...(run.cluster.running.get(client)?.machine.network.tcp.connections ?? [])].some(
      (one) => one.port === Number(port),
    );
    return isBlocking && !isEnding && !isClosing ? { ...where, kind: 'held lock', sentence } : [];
  });
}

/** A pool opens a connection only while its others are busy, so it abandons none before it opens the next. */
function keepsGrowing({ view, within }: EndedRun, all: readonly ConnectionUsage[]): boolean {
  const recent = view.now - within;
  const abandoned = all.filter(
    ({ isWaiting, usedAt, request }, i) =>
      !isWaiting && usedAt < Math.min(recent, all[i + 1]?.openedAt ?? 0) && !SUBSCRIPTION.test(request),
  );
  const seconds = new Set(abandoned.map(({ openedAt }) => Math.floor(openedAt / 1e6)));
  return seconds.size >= GROWTH.seconds && all.filter(({ openedAt }) => openedAt >= recent).length >= GROWTH.recent;
}

function leakedConnections(run: EndedRun, { name, machine }: Incarnation): readonly Problem[] {
  const outgoing = outgoingOf(run, name);
  return [...new Set(outgoing.map(({ peer }) => peer))].flatMap((address) => {
    if (
      !keepsGrowing(
        run,
        outgoing.flatMap(({ peer, usage }) => (peer === address ? usage : [])),
      )
    )
      return [];
    const peer = machine.network.nameOf(address) ?? address;
    const sentence = `${name} keeps opening connections to ${peer}, and neither reuses nor closes the earlier ones`;
    return { sentence, kind: 'growing connections', at: run.view.now, nodes: [name, peer] };
  });
}

export function findLeak(run: EndedRun): Finding {
  if (!hasSettled(run)) return undefined;
  return (
    [...run.cluster.running.values()].flatMap((server) => leakedSessions(run, server))[0] ??
    programsOf(run).flatMap((life) => leakedConnections(run, life))[0] ??
    'found no abandoned PostgreSQL transaction or lock, and no growing number of connections'
  );
}
