/** The faults that a drill aims at one call between a program and its server. */
import type { Micros } from '../../base/time.ts';
import {
  clog,
  connectionClose,
  connectionReset,
  crash,
  diskFull,
  kill,
  linkDelay,
  partitionPartial,
  pause,
  splitWrites,
  terminate,
} from '../../faults/constructors/index.ts';
import type { Fault } from '../../faults/core/fault.ts';
import type { FaultFamily } from '../../faults/core/family.ts';

/**
 * The request is in flight, the response is in flight, the client has just read the response, or a program has just
 * changed a file. For a `write`, the program is both the client and the server.
 */
export type Moment = 'request' | 'response' | 'done' | 'write';

interface Aim {
  readonly client: string;
  readonly server: string;
  readonly at: Micros;
  readonly length: Micros;
}

export interface CallMove {
  readonly family: FaultFamily;
  /** The end that goes down. If absent, the fault is on the link. */
  readonly downs?: 'client' | 'server';
  readonly moments: readonly Moment[];
  /** Whether it starts a while after the step, when TCP has no unacknowledged data that would reveal a dead peer. */
  readonly isDelayed?: true;
  /** Whether calls continue during it, so that the next stage need not wait for its end. */
  readonly overlaps?: true;
  /** Whether it prefers a write in an open transaction. */
  readonly seeksTransaction?: true;
  make(aim: Aim): Fault;
}

/** It keeps several calls in flight, and lets new ones start during a handshake. */
const SLOW_LINK: Micros = 300_000;

const onServer = ({ server, at, length }: Aim) => ({ node: server, at, for: length });
const onClient = ({ client, at, length }: Aim) => ({ node: client, at, for: length });
const toServer = ({ client, server, at, length }: Aim) => ({ from: [client], to: [server], at, for: length });
const toClient = ({ client, server, at, length }: Aim) => ({ from: [server], to: [client], at, for: length });
const reset = ({ client, server, at }: Aim): Fault => connectionReset({ from: [client], to: [server], at });
const close = ({ client, server, at }: Aim): Fault => connectionClose({ from: [client], to: [server], at });

export const CALL_MOVES = {
  loseRequest: { family: 'loss', moments: ['request'], make: reset },
  loseResponse: { family: 'loss', moments: ['response'], make: reset },
  resetIdle: { family: 'loss', moments: ['done'], isDelayed: true, make: reset },
  closeSession: {
    family: 'loss',
    moments: ['response'],
    seeksTransaction: true,
    make: close,
  },
  closeOnRequest: { family: 'loss', moments: ['done', 'request'], make: close },
  breakResponse: {
    family: 'loss',
    overlaps: true,
    moments: ['response'],
    make: (aim) => splitWrites({ ...toClient(aim), reset: true }),
  },
  holdRequest: { family: 'clog', moments: ['request'], make: (aim) => clog(toServer(aim)) },
  holdResponse: { family: 'clog', moments: ['response'], seeksTransaction: true, make: (aim) => clog(toClient(aim)) },
  slowResponses: {
    family: 'delay',
    overlaps: true,
    moments: ['request', 'response', 'done'],
    make: (aim) => linkDelay({ ...toClient(aim), extra: SLOW_LINK }),
  },
  cut: {
    family: 'partition',
    moments: ['request', 'response'],
    make: ({ client, server, at, length }) => partitionPartial({ pairs: [[client, server]], at, for: length }),
  },
  stopServer: {
    family: 'crash',
    downs: 'server',
    moments: ['request', 'done'],
    make: (aim) => terminate(onServer(aim)),
  },
  killServer: { family: 'crash', downs: 'server', moments: ['request', 'write'], make: (aim) => kill(onServer(aim)) },
  crashServer: {
    family: 'crash',
    downs: 'server',
    moments: ['request', 'done'],
    isDelayed: true,
    make: (aim) => crash(onServer(aim)),
  },
  pauseServer: { family: 'pause', downs: 'server', moments: ['request'], make: (aim) => pause(onServer(aim)) },
  killClient: { family: 'crash', downs: 'client', moments: ['response', 'write'], make: (aim) => kill(onClient(aim)) },
  pauseWork: {
    family: 'pause',
    downs: 'client',
    moments: ['done'],
    isDelayed: true,
    make: (aim) => pause(onClient(aim)),
  },
  pauseClient: { family: 'pause', downs: 'client', moments: ['response', 'done'], make: (aim) => pause(onClient(aim)) },
  crashWriter: { family: 'crash', downs: 'client', moments: ['write', 'done'], make: (aim) => crash(onClient(aim)) },
  fillDisk: { family: 'disk', downs: 'client', moments: ['write'], make: (aim) => diskFull(onClient(aim)) },
} as const satisfies Readonly<Record<string, CallMove>>;
