/** Learns the distinct calls and file writes of programs from the steps of a run. A drill aims its faults at them. */
import type { Micros } from '../../base/time.ts';
import type { NemesisTopology } from '../../faults/nemesis/topology.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { Action } from '../../world/recording/steps.ts';
import type { Moment } from './call-moves.ts';
import { serviceOf } from './observed-calls.ts';

/** One moment of a distinct call, with the nodes of its latest occurrence. */
export interface Point {
  readonly moment: Moment;
  /** The client's group and the server. */
  readonly link: string;
  readonly isRead: boolean;
  readonly isInTransaction: boolean;
  readonly firstAt: Micros;
  lastAt: Micros;
  client: Node;
  server: Node;
  faults: number;
  /** Whether it has occurred on a connection that was no longer new. */
  isRoutine: boolean;
}

type Sighting = Pick<Point, 'moment' | 'client' | 'server'>;

/** Calls within this time belong to one burst, such as a handshake. */
export const HANDSHAKE_TIME: Micros = 50_000;

export class CallPoints {
  readonly all = new Map<string, Point>();
  private readonly topology: NemesisTopology;
  /** The links on which calls have been sent, as `client server`. */
  private readonly links = new Set<string>();
  /** The time of each connection's first call. */
  private readonly connections = new Map<object, Micros>();

  constructor(topology: NemesisTopology) {
    this.topology = topology;
  }

  /** Returns the point of which the action is an occurrence, if there is one. */
  observe(at: Micros, node: Node, action: Action): Point | undefined {
    const sighting = this.sightingOf(node, action);
    if (sighting === undefined) return undefined;
    const { moment, client, server } = sighting;
    const { verb, name, call, body } = action;
    // The size distinguishes a poll with results from an empty one.
    const size = moment === 'response' && typeof body === 'string' ? Math.clz32(body.length) : 0;
    const link = `${this.topology.nodes[client.index]?.group ?? client.id} ${moment === 'write' ? '' : server.id}`;
    const key = [link, verb, name, call?.detail, size].join(' ');
    const point = this.all.getOrInsertComputed(key, (): Point => ({
      ...sighting,
      link,
      isRead: call?.access?.().writes.length === 0,
      isInTransaction: call?.access?.().isPending === true,
      firstAt: at,
      lastAt: at,
      faults: 0,
      isRoutine: false,
    }));
    const openedAt = call?.connection === undefined ? 0 : this.connections.getOrInsert(call.connection, at);
    point.isRoutine ||= at - (moment === 'write' ? point.firstAt : openedAt) > HANDSHAKE_TIME;
    return Object.assign(point, { lastAt: at, client, server });
  }

  private sightingOf(node: Node, { verb, peer, call }: Action): Sighting | undefined {
    if (verb === 'writes' && serviceOf(node) === undefined) return { moment: 'write', client: node, server: node };
    if (peer === undefined || peer === node) return undefined;
    const isOutgoing = verb !== 'receives' && verb !== 'resumes';
    const [from, to] = isOutgoing ? [node, peer] : [peer, node];
    // A message that a server pushes counts as a response.
    const isResponse =
      call === undefined ? this.links.has(`${to.id} ${from.id}`) : verb !== 'sends' && verb !== 'receives';
    const [client, server] = isResponse ? [to, from] : [from, to];
    if (serviceOf(client) !== undefined || (!isResponse && !isOutgoing)) return undefined;
    if (!isResponse) this.links.add(`${client.id} ${server.id}`);
    return { moment: isResponse ? (isOutgoing ? 'response' : 'done') : 'request', client, server };
  }
}
