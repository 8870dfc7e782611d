/** What the service uses of its machines below their processes, because a managed service works at that level too. */
import { Directory } from '../../../programs/os/files/inode.ts';
import { Volume } from '../../../programs/os/files/volume.ts';
import type { Incarnation } from '../../../programs/os/machine/incarnation.ts';
import type { ServiceHost } from '../../../programs/hosting/host.ts';

export const machineOf = ({ thread }: ServiceHost): Incarnation => thread.machine as Incarnation;

/** Returns the IP address of a machine. DNS cannot give it, because the service's name follows the primary. */
export const addressOf = (host: ServiceHost, machine: string): string => machineOf(host).addresses[machine] as string;

/**
 * Sends a TCP reset to the clients of `server` in its name, as the load balancer of a managed service does when it moves
 * the endpoint. The resets leave from `sender`, so they arrive even if the server has crashed, and a partition stops them.
 */
export function resetClients(
  sender: ServiceHost,
  server: ServiceHost,
  from: number,
  spared: ReadonlySet<string>,
): void {
  for (const { address, port, peer, peerPort, tag, peerTag = 0, isLocal } of machineOf(server).machine.network.tcp
    .connections)
    if (port === from && !isLocal && !spared.has(peer))
      machineOf(sender).send(peer, { kind: 'reset', source: address, from, to: peerPort, tag, peerTag });
}

/** Returns a file in /data as the next boot would find it, without changing the disk. */
export function readDataFile(host: ServiceHost, name: string): string | undefined {
  const { root } = new Volume({ storage: machineOf(host).storage, project: host.thread.program, wall: () => 0 });
  const folder = root.get('data');
  const content = folder instanceof Directory ? folder.get(name)?.content : undefined;
  if (content === undefined) return undefined;
  const bytes = Buffer.alloc(content.size);
  content.read(bytes, 0);
  return bytes.toString('latin1');
}
