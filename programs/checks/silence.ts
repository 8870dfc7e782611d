/** Distinguishes a consumer that has stopped listening from one that has no work, or that may still recover. */
import type { Micros } from '../../sim/index.ts';
import { keyActivity } from '../hosting/key-activity.ts';
import type { Incarnation } from '../os/machine/incarnation.ts';
import type { Connection } from '../os/network/connection.ts';
import type { Call } from '../os/protocols/decoder.ts';
import { outgoingOf, programsOf, type EndedRun } from './ended-run.ts';
import { halfOpen } from './hangs.ts';
import { trackerOf } from './open-calls.ts';

const HANDSHAKE: Micros = 1_000_000;

const mayQueue = (call: Call | undefined): boolean => call?.access?.().mayQueue === true;
const isSupply = (connection: Connection): boolean => mayQueue(trackerOf(connection)?.lastAnswered());

/** Whether work may arrive without a further request: for an open call, after a subscription, or in another protocol. */
function isListening(run: EndedRun, life: Incarnation, connection: Connection): boolean {
  const server = run.cluster.running.get(life.machine.network.nameOf(connection.peer) ?? '');
  const tracker = trackerOf(connection);
  const calls = tracker?.calls();
  if (server === undefined || !keyActivity.has(server) || calls === undefined) return true;
  return !connection.usage.hasReceived || tracker?.hasSubscribed === true || !calls.every(mayQueue);
}

/** Whether the program still requests work, or TCP or a timer may make it do so. */
function mayResume(run: EndedRun, life: Incarnation, from: Micros): boolean {
  const { now, firstFaultAt = 0 } = run.view;
  const lost = new Set(halfOpen(run).map(({ connection }) => connection));
  const connections = outgoingOf(run, life.name);
  const isBusy = (one: Connection): boolean => {
    const { openedAt, usedAt } = one.usage;
    if (lost.has(one)) return one.detectsDeadPeer;
    if (isListening(run, life, one) || now - openedAt < run.within) return true;
    // A script on a program's only connection may be a poll.
    return usedAt >= Math.max(from, openedAt + HANDSHAKE) && !(isSupply(one) && connections.length > 1);
  };
  if (connections.some(isBusy) || [...life.machine.network.tcp.connections].some((one) => one.isConnecting))
    return true;
  const timer = life.machine.process?.timeoutOf?.({
    age: now - from,
    connectionAge: now,
    faultAge: now - firstFaultAt,
  });
  return timer !== 'none' && timer !== 'expired';
}

/** Whether work keeps arriving in the queues or channels of `consumer`, and no program is about to take it. */
export function ignoresWork(run: EndedRun, consumer: Incarnation, from: Micros): boolean {
  const recently = run.view.now - run.within;
  const producers = new Set(
    [...run.cluster.running.values()].flatMap(
      (server) => keyActivity.get(server)?.producersFor(consumer.address, recently) ?? [],
    ),
  );
  const established = ({ name }: Incarnation): readonly Connection[] =>
    outgoingOf(run, name).filter(({ usage }) => usage.openedAt <= recently && usage.usedAt > recently);
  const feedsConsumer = (one: Incarnation): boolean => producers.has(one.address) && established(one).length > 0;
  const supplies = (one: Incarnation): boolean => feedsConsumer(one) || established(one).some(isSupply);
  const programs = programsOf(run).filter(({ machine }) => machine.process?.exitCode === undefined);
  return (
    programs.some(feedsConsumer) &&
    !programs.some((one) => (one === consumer || !supplies(one)) && mayResume(run, one, from))
  );
}
