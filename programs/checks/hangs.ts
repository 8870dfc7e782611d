/** Finds calls that wait on a half-open connection, where neither TCP nor a timer of the program will end the wait. */
import { durationText, type Micros, type Operation } from '../../sim/index.ts';
import type { TimeoutState } from '../os/base/timeout.ts';
import type { Incarnation } from '../os/machine/incarnation.ts';
import type { Connection } from '../os/network/connection.ts';
import { LINUX_KEEP_ALIVE } from '../os/network/keep-alive.ts';
import { hasSettled, onLink, outgoingOf, programsOf, type EndedRun, type Finding, type Problem } from './ended-run.ts';
import { trackerOf } from './open-calls.ts';

/** An operation accounts for a write that follows its invocation within this time. */
const NEAR: Micros = 100_000;

interface Outgoing {
  readonly life: Incarnation;
  readonly connection: Connection;
  readonly peer: string;
}

interface Waiting {
  /** Absent if the program may expect no response, as after a one-way message or in a stream. */
  readonly name?: string;
  readonly at: Micros;
}

const isClientHello = (bytes: string): boolean => bytes.startsWith('\x16\x03') && bytes[5] === '\x01';

const pendingOperation = (run: EndedRun, { name }: Incarnation, at: Micros): Operation | undefined =>
  run
    .clients()
    .get(name)
    ?.pending.find(({ invokedAt }) => invokedAt <= at && at - invokedAt <= NEAR);

function waitsOn(run: EndedRun, { life, connection, peer }: Outgoing): readonly Waiting[] {
  const { isWaiting, request, requestedAt: at, usedAt } = connection.usage;
  // The response may be among the data that the program has not read.
  if (connection.isReadable) return [{ at: usedAt }];
  if (isWaiting && isClientHello(request)) return [{ name: 'a TLS handshake', at }];
  const calls = trackerOf(connection)?.calls();
  if (calls === undefined) {
    const operation = isWaiting ? pendingOperation(run, life, at) : undefined;
    return [operation === undefined ? { at: usedAt } : { name: operation.f, at }];
  }
  if (calls.length > 0) return calls.map((call) => (call.isStream ? { at: usedAt } : call));
  // The decoders have no calls for a login, the preparation of a statement or a queued command.
  return isWaiting && /^(postgres|redis)$/.test(run.world.named(peer).role) ? [{ name: 'a request', at }] : [];
}

const allOutgoing = (run: EndedRun): readonly Outgoing[] =>
  programsOf(run).flatMap((life) =>
    outgoingOf(run, life.name).flatMap((connection) => {
      const peer = life.machine.network.nameOf(connection.peer);
      return peer === undefined ? [] : { life, connection, peer };
    }),
  );

/** Returns the connections that their server no longer has. */
export function halfOpen(run: EndedRun): readonly Outgoing[] {
  const ends = new Set<string>();
  for (const { name, machine } of run.cluster.running.values())
    if (run.world.named(name).status !== 'crashed')
      for (const { peer, peerTag } of machine.network.tcp.connections) ends.add(`${name} ${peer} ${peerTag}`);
  return allOutgoing(run).filter(
    ({ peer, connection }) => !ends.has(`${peer} ${connection.address} ${connection.tag}`),
  );
}

const lostWaits = (run: EndedRun): readonly (Outgoing & Waiting)[] =>
  halfOpen(run).flatMap((one) => waitsOn(run, one).map((wait) => ({ ...one, ...wait })));

function timersOf({ life, connection, at }: Outgoing & Waiting): readonly TimeoutState[] {
  const { openedAt, usedAt, hasReceived } = connection.usage;
  // A timeout can also start before connecting, and an idle timeout restarts with every byte.
  return [at, hasReceived ? usedAt : openedAt].map(
    (since) =>
      life.machine.process?.timeoutOf?.({ age: life.now() - since, connectionAge: life.now() - openedAt }) ?? 'unknown',
  );
}

function timeoutOf(run: EndedRun, wait: Outgoing & Waiting): TimeoutState {
  const { life, connection, at } = wait;
  if (connection.detectsDeadPeer) return 'pending';
  const states = timersOf(wait);
  if (states.includes('pending') || states.includes('unknown')) return 'pending';
  return states.includes('expired') && pendingOperation(run, life, at) === undefined ? 'expired' : 'none';
}

/** Whether a call that cannot be answered is still waiting for its timeout. */
export const awaitsTimeout = (run: EndedRun): boolean =>
  lostWaits(run).some(
    (one) => (one.name !== undefined || one.connection.usage.isWaiting) && timeoutOf(run, one) === 'pending',
  );

/** Says what would end the wait, given the settings that the program has. The terminal shortens long sentences. */
function adviceFor(wait: Outgoing & Waiting): string {
  const delay = wait.connection.keepAlive?.delay;
  if (delay !== undefined) {
    const time = delay === LINUX_KEEP_ALIVE.idle ? 'two hours' : durationText(delay);
    return `keep-alive is on, but first probes after ${time}: shorten its initial delay`;
  }
  if (timersOf(wait).includes('expired')) return 'a timer expired without ending it: its timeout must abort the call';
  return trackerOf(wait.connection)?.hasServerTimeout === true
    ? 'statement_timeout needs the server: add a client timeout or TCP keep-alive'
    : 'it needs a timeout or TCP keep-alive';
}

function problemOf(run: EndedRun, wait: Outgoing & Waiting): Problem {
  const { life, name, peer, connection } = wait;
  return {
    sentence: `${life.name} still waits for the response to ${name} on a half-open connection to ${peer}; ${adviceFor(wait)}`,
    kind: 'half-open connection',
    at: run.view.now,
    nodes: [life.name, peer],
    ...onLink(run, `${life.name}:${connection.port}`, peer),
  };
}

export function findHang(run: EndedRun): Finding {
  if (run.view.firstFaultAt === undefined || !hasSettled(run)) return undefined;
  const isOld = ({ at }: Waiting): boolean => run.view.now - at >= run.within;
  const lost = lostWaits(run);
  const calls = lost.filter((one) => one.name !== undefined && isOld(one));
  const stuck = calls.filter((one) => timeoutOf(run, one) === 'none');
  if (stuck.length > 0) return stuck.map((one) => problemOf(run, one));
  // On a live connection, a long poll looks like a request that the server has forgotten.
  const isUnclear = lost.length > 0 || allOutgoing(run).some((one) => waitsOn(run, one).some(isOld));
  return isUnclear ? undefined : 'no call waits on a half-open connection';
}
