/** Finds calls that wait on a half-open connection, where neither TCP nor a timer of the program will end the wait. */
import type { Incarnation } from '../os/machine/incarnation.ts';
import type { Connection } from '../os/network/connection.ts';
import { HTTP_REQUEST } from '../os/protocols/http.ts';
import { maskedRoute } from '../os/protocols/masks.ts';
import { hasSettled, outgoingOf, programsOf, type EndedRun, type Finding } from './ended-run.ts';

/** A timer that was started within this many microseconds of a call may be its timeout. */
const NEAR = 1_000_000;

/** Names a write that needs a response. In an unknown protocol, a write can be a one-way message. */
function callName(bytes: string, role: string): string | undefined {
  const command = /^\*\d+\r\n\$\d+\r\n(\w+)/.exec(bytes)?.[1];
  if (command !== undefined) return command.toUpperCase();
  if (!HTTP_REQUEST.test(bytes)) return role === 'postgres' || role === 'redis' ? 'a request' : undefined;
  const [method, target = ''] = bytes.split(' ', 2);
  return `${method} ${maskedRoute(target)}`;
}

interface LostCall {
  readonly life: Incarnation;
  readonly connection: Connection;
  readonly peer: string;
  readonly call: string;
}

/** Returns the unanswered calls whose server no longer has the connection. */
function lostCalls(run: EndedRun): readonly LostCall[] {
  const ends = new Set<string>();
  for (const { name, machine } of run.cluster.running.values())
    if (run.world.named(name).status !== 'crashed')
      for (const { peer, peerTag } of machine.network.tcp.connections) ends.add(`${name} ${peer} ${peerTag}`);
  return programsOf(run).flatMap((life) =>
    outgoingOf(run, life.name).flatMap((connection) => {
      const { usage, address, tag } = connection;
      const peer = life.machine.network.nameOf(connection.peer);
      if (!usage.isWaiting || peer === undefined || ends.has(`${peer} ${address} ${tag}`)) return [];
      const call = callName(usage.request, run.world.named(peer).role);
      return call === undefined ? [] : { life, connection, peer, call };
    }),
  );
}

function mayTimeOut({ life, connection }: LostCall): boolean {
  if (connection.detectsDeadPeer) return true;
  const ages = life.machine.process?.timerAges?.();
  if (ages === undefined) return true;
  const { requestedAt, openedAt, hasReceived } = connection.usage;
  const [from, until] = [(hasReceived ? requestedAt : openedAt) - NEAR, requestedAt + NEAR];
  return ages.some((age) => life.now() - age >= from && life.now() - age <= until);
}

/** Whether a call that cannot be answered is still waiting for its timeout. */
export const awaitsTimeout = (run: EndedRun): boolean => lostCalls(run).some(mayTimeOut);

export function findHang(run: EndedRun): Finding {
  if (run.view.firstFaultAt === undefined || !hasSettled(run)) return undefined;
  const lost = lostCalls(run);
  const stuck = lost.find((one) => run.view.now - one.connection.usage.requestedAt >= run.within && !mayTimeOut(one));
  if (stuck === undefined) return lost.length === 0 ? 'no call waits on a half-open connection' : undefined;
  const { life, call, peer } = stuck;
  return {
    sentence: `${life.name} still waits for the response to ${call} on a half-open connection to ${peer}; it needs a timeout or TCP keep-alive`,
    kind: 'half-open connection',
    at: run.view.now,
    nodes: [life.name, peer],
  };
}
