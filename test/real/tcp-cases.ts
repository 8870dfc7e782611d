/** The fault of each case of probes/tcp-client.mjs, in the simulation and on real hosts. */
import type { ChildProcess } from 'node:child_process';
import { testAuthority } from '../../programs/os/tls/authority.ts';
import { crash, kill, loss, partitionOneWay, type Fault } from '../../sim/index.ts';
import type { TwoHosts } from './two-hosts.ts';

export const env = { IDENTITY: JSON.stringify(testAuthority().issue('server')) };

interface TcpCase {
  readonly simulated?: (at: number) => Fault;
  readonly real?: (hosts: TwoHosts, server: ChildProcess) => unknown;
}

const cut = (from: string, length: number) => (at: number) =>
  partitionOneWay({ from: [from], to: [from === 'client' ? 'server' : 'client'], at, for: length });

export const TCP_CASES: Record<string, TcpCase> = {
  closing: {},
  nagle: {},
  backlog: {},
  loss: { simulated: (at) => loss({ at, for: '15s', probability: 0.015 }), real: (hosts) => hosts.setLoss(0.015) },
  'lost burst': { simulated: cut('client', 3_000), real: (hosts) => hosts.dropNext(3, 'client') },
  'lost packet': { simulated: cut('client', 3_000), real: (hosts) => hosts.dropNext(1, 'client') },
  'lost retransmissions': { simulated: cut('client', 650_000), real: (hosts) => hosts.dropNext(3, 'client') },
  partition: { simulated: cut('client', 2_405_000), real: (hosts) => hosts.setLoss(1, 'client') },
  'keep-alive': { simulated: cut('server', 12_000_000), real: (hosts) => hosts.setLoss(1, 'server') },
  reboot: { simulated: (at) => crash({ node: 'server', at, for: '100ms' }), real: (hosts) => hosts.reboot('server') },
  kill: { simulated: (at) => kill({ node: 'server', at, for: '1s' }), real: (_, server) => server.kill('SIGKILL') },
};
