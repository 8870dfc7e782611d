/** Connects the bundled election class to an async node. */
import { Elector } from '../../scenarios/async/elector.ts';
import type { AsyncNode } from '../../sim/index.ts';

export default async function peer({ id, peers, call, storage, show, listen }: AsyncNode): Promise<void> {
  const elector = new Elector({ id, peers, request: call, storage, rechecksTerm: true });
  show(() => elector);
  await elector.load();
  listen({ vote: (ballot) => elector.vote(ballot), heartbeat: (ballot) => elector.heartbeat(ballot) });
  await elector.run();
}
