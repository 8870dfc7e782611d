/** Records the call log of a run, if `withCallLog` has asked for it. */
import type { RunResult, World } from '../../sim/internal.ts';
import type { CallLog } from '../../sim/trace/call-log.ts';
import { callLogRequests } from '../os/base/explained.ts';
import type { Addresses } from '../os/machine/host.ts';
import type { ProgramWorld } from '../os/machine/incarnation.ts';
import { CallBook } from './call-book.ts';
import { ConnectionLog } from './connection-log.ts';
import { MachineLog } from './machine-log.ts';

class RunLog {
  readonly book = new CallBook();
  readonly boots: { readonly at: number; readonly machine: MachineLog }[] = [];

  finish(result: RunResult): CallLog {
    const nextBoots = new Map<string, number>();
    for (const { at: bootedAt, machine } of this.boots.toReversed()) {
      const { id, status } = machine.node;
      const until = nextBoots.get(id) ?? (status === 'up' || status === 'paused' ? undefined : machine.now);
      nextBoots.set(id, bootedAt);
      if (until === undefined) continue;
      // A machine does not notice its own crash. It is the fault whose end is nearest to the next boot.
      const [crash] = result.faults
        .filter(({ nodes, at }) => nodes.includes(id) && at >= bootedAt && at <= until)
        .toSorted((a, b) => Math.abs((a.until ?? machine.now) - until) - Math.abs((b.until ?? machine.now) - until));
      for (const call of machine.open)
        machine.end(call, 'abandoned', 'crash', Math.max(call.data.at, crash?.at ?? until));
    }
    return this.book.finish(result);
  }
}

export function callLogWatchers(world: World, addresses: Addresses): ProgramWorld['watcherOf'] | undefined {
  const request = callLogRequests.get(world);
  if (request === undefined) return undefined;
  const { book, boots } = (request.log ??= new RunLog()) as RunLog;
  book.focus = request.focus;
  const names = new Map(Object.entries(addresses).map(([name, address]) => [address, name]));
  /** The connections that their servers have not seen yet, by the client's machine and tag. */
  const opening = new Map<string, ConnectionLog>();
  return (name, out) => {
    const machine = new MachineLog(world.named(name), book, out);
    boots.push({ at: world.now, machine });
    return {
      observer: machine,
      datagram() {},
      tap(end) {
        const peer = names.get(end.peer);
        if (peer === undefined) return undefined;
        if (end.peerTag !== undefined) {
          const connection = opening.get(`${peer} ${end.peerTag}`);
          opening.delete(`${peer} ${end.peerTag}`);
          return connection?.serverTap(machine);
        }
        if (machine.isService) return undefined;
        const connection = new ConnectionLog(machine, world.named(peer), end);
        opening.set(`${name} ${end.tag}`, connection);
        return connection.clientTap();
      },
    };
  };
}
