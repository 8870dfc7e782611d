/** Reports the traffic between machines as steps, while `world.steps` is set. Watching never changes a run. */
import type { World } from '../../sim/internal.ts';
import type { Addresses } from '../os/machine/host.ts';
import type { ProgramWorld } from '../os/machine/incarnation.ts';
import { Conversation, type Action } from './conversation.ts';

/** The ports from this one on are usually chosen by the kernel. */
const EPHEMERAL = 32_768;

export function trafficWatchers(world: World, addresses: Addresses): ProgramWorld['watcherOf'] {
  /** The connections that their servers have not seen yet, by the client's machine and tag. */
  const opening = new Map<string, Conversation>();
  return (machine, out) => {
    if (world.steps === undefined) return undefined;
    const node = world.named(machine);
    const nodes = new Map(Object.entries(addresses).map(([name, address]) => [address, world.named(name)]));
    const report = (action: Action): void => out(() => world.steps?.report(node, action));
    return {
      tap({ peer, peerPort, tag, peerTag }) {
        const other = nodes.get(peer);
        if (other === undefined) return undefined;
        if (peerTag === undefined) {
          const conversation = new Conversation(node, other, peerPort);
          opening.set(`${machine} ${tag}`, conversation);
          return conversation.tap(true, report);
        }
        const key = `${other.id} ${peerTag}`;
        const conversation = opening.get(key);
        opening.delete(key);
        return conversation?.tap(false, report);
      },
      datagram(verb, address, { from, to, isUnreachable }) {
        const peer = nodes.get(address);
        if (peer === undefined || peer === node || isUnreachable === true) return;
        const port = [to, from].find((one) => one < EPHEMERAL);
        report({ verb, name: port === undefined ? 'UDP' : `UDP ${port}`, peer });
      },
    };
  };
}
