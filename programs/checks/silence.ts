/** Tells a consumer that has stopped listening from one that has no work, or that may still recover. */
import type { Micros } from '../../sim/index.ts';
import type { Incarnation } from '../os/machine/incarnation.ts';
import type { Connection } from '../os/network/connection.ts';
import { outgoingOf, programsOf, type EndedRun } from './ended-run.ts';
import { halfOpen } from './hangs.ts';

/** The Redis commands that hand work to a consumer. Queue libraries wrap them in scripts. */
const SUPPLY = /^\*\d+\r\n\$\d+\r\n(?:s?publish|[lr]push|[xz]add|eval(?:sha)?)\r\n/i;
/** After a subscription, or in another protocol, work may arrive without a request. */
const LISTENS = /^(?!\*)|subscribe\r\n/i;
const HANDSHAKE: Micros = 1_000_000;

const isSupply = ({ usage }: Connection): boolean => SUPPLY.test(usage.answered);

/** Whether the program still asks for work, or TCP or a timer may make it do so. */
function mayResume(run: EndedRun, life: Incarnation, from: Micros): boolean {
  const { now, firstFaultAt = 0 } = run.view;
  const lost = new Set(halfOpen(run).map(({ connection }) => connection));
  const connections = outgoingOf(run, life.name);
  const isBusy = (one: Connection): boolean => {
    const { openedAt, usedAt, isWaiting, request } = one.usage;
    if (lost.has(one)) return one.detectsDeadPeer;
    if ((isWaiting && !SUPPLY.test(request)) || LISTENS.test(request) || now - openedAt < run.within) return true;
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

/** Whether work has kept arriving since `from`, and neither `consumer` nor a program before it is about to take it. */
export function ignoresWork(run: EndedRun, consumer: Incarnation, from: Micros): boolean {
  const recently = run.view.now - run.within;
  const supplies = ({ name }: Incarnation): boolean =>
    outgoingOf(run, name)
      .filter(isSupply)
      .some(({ usage }) => usage.openedAt <= recently && usage.answeredAt > recently);
  const programs = programsOf(run).filter(({ machine }) => machine.process?.exitCode === undefined);
  return (
    programs.some(supplies) &&
    !programs.some((one) => (one === consumer || !supplies(one)) && mayResume(run, one, from))
  );
}
