/** The connections and the recorded bodies of HTTP load, with or without sessions. */
import { createHash } from 'node:crypto';
import type * as Http from 'node:http';
import type { Socket } from 'node:net';
import type { Thread } from '../../node/runtime/thread.ts';
import { bodyOf } from '../history/http-calls.ts';
import { routeTo, type Route } from './instances.ts';

export class HttpAgents {
  private readonly thread: Thread;
  private readonly options: object;
  private readonly agents: Record<string, Http.Agent> = {};

  constructor(thread: Thread, options: object) {
    this.thread = thread;
    this.options = options;
  }

  /** Selects an instance of the host, and returns a function that starts a request to it. */
  opener(url: URL, random: () => number): (method: string, headers: Http.OutgoingHttpHeaders) => Http.ClientRequest {
    const client = this.thread.library(url.protocol.slice(0, -1)) as unknown as typeof Http;
    const route = routeTo(this.thread, url.hostname, random);
    const agent = (this.agents[url.protocol + (route?.address ?? '')] ??= agentOf(client, { ...this.options }, route));
    return (method, headers) => client.request(url, { ...route?.options, agent, method, headers });
  }
}

/** Each instance has its own agent, which does not keep a connection that has fallen back to another instance. */
function agentOf(client: typeof Http, options: object, route: Route | undefined): Http.Agent {
  const agent = new client.Agent(options);
  if (route !== undefined) {
    const keep = agent.keepSocketAlive.bind(agent);
    agent.keepSocketAlive = (socket) => (socket as Socket).remoteAddress === route.address && keep(socket);
  }
  return agent;
}

/** The history keeps the hash of a longer body. */
const MAX_BODY_BYTES = 16_384;

export const valueOf = (body: Buffer): unknown =>
  body.length <= MAX_BODY_BYTES
    ? bodyOf(body.toString())
    : `${body.length} bytes, SHA-256 ${createHash('sha256').update(body).digest('hex')}`;
