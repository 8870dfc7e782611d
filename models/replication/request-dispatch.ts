/**
 * Decides which node of a primary-replica group serves a component request. Writes go to the primary. A read is served
 * where its caller has routed it (replica-routing.ts). If the caller has not, as with a load balancer or a rate limiter,
 * the node that receives the read routes it in the same way.
 */
import { reject, type Flow } from '../../sim/index.ts';
import type { ComponentRequest, ComponentResponse } from '../base/component-request.ts';
import { PolicyChain, type PolicyStates } from '../resilience/chain.ts';
import type { CallScope, Policy, Route } from '../resilience/policy.ts';
import { leaderForwarder } from './forwarding.ts';
import { otherPrimary } from './primary-waits.ts';
import type { ReplicaSettings } from './replica-protocol.ts';
import { replicaRouting, type RoutedRequest } from './replica-routing.ts';
import type { ReplicaContext } from './replica-state.ts';
import { mustBeReadable } from './standby.ts';

/** The two ways in which a node serves a request itself. */
export interface LocalHandlers {
  asPrimary(request: ComponentRequest, ctx: ReplicaContext): Flow<ComponentResponse>;
  /** Returns the value of the request's key. */
  asReplica(request: ComponentRequest, ctx: ReplicaContext): Flow<unknown>;
}

type Handler = (request: RoutedRequest, ctx: ReplicaContext) => Flow<ComponentResponse>;

/** Creates the handler of `ask` for the nodes of a group. */
export function requestDispatcher(settings: ReplicaSettings, local: LocalHandlers): Handler {
  const { nodes, maxWait, readFrom } = settings;
  const forwarder = leaderForwarder(nodes, maxWait, otherPrimary);
  const onPrimary: Handler = (request, ctx) =>
    forwarder('ask', { ...request, passOn: true }, ctx, (own) => local.asPrimary(own, ctx));
  if (readFrom === undefined) return onPrimary;

  function* onThisNode(request: RoutedRequest, ctx: ReplicaContext): Flow<ComponentResponse> {
    if (ctx.state.role === 'primary') {
      if (request.servedBy === 'replica') throw reject('is-primary', `${ctx.self.id} is the primary`);
      return yield* local.asPrimary(request, ctx);
    }
    mustBeReadable(ctx.state, ctx);
    return { by: ctx.self.id, value: yield* local.asReplica(request, ctx) };
  }

  // The node does not know where the caller is, so it takes itself to be the nearest.
  const chains = nodes.map((self) => {
    const distances = readFrom === 'nearest' ? { distances: nodes.map((node) => Number(node !== self)) } : {};
    return new PolicyChain([replicaRouting({ nodes, readFrom, ...distances }) as Policy], 'readFrom');
  });

  function proxied(request: RoutedRequest, ctx: ReplicaContext): Flow<ComponentResponse> {
    const chain = chains[nodes.findIndex(({ id }) => id === ctx.self.id)] as PolicyChain;
    if (ctx.state.routing === undefined) ctx.update((state) => void (state.routing = chain.init()));
    function* attempt({ route }: CallScope): Flow<ComponentResponse> {
      const { target, fields } = route as Route;
      const routed = { ...request, ...fields };
      if (target.id === ctx.self.id) return yield* onThisNode(routed, ctx);
      return (yield* ctx.forward(target, 'ask', routed, { timeout: maxWait })) as ComponentResponse;
    }
    const scope = { expires: Infinity, attempt: 0, priority: 0, key: '', readOnly: true };
    return chain.run(attempt, scope, ctx, (state) => state.routing as PolicyStates);
  }

  return (request, ctx) => {
    const { op, servedBy, sinceWrite = Infinity } = request;
    if (sinceWrite < settings.primaryAfterWrite) return onPrimary(request, ctx);
    if (op !== 'read' || (servedBy ?? readFrom) === 'primary') return onPrimary(request, ctx);
    return servedBy === undefined ? proxied(request, ctx) : onThisNode(request, ctx);
  };
}
