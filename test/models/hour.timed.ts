/** Reports the CPU time of one virtual hour of a group, without recording and on one core. The budget is 20 s. */
import { describe, expect, test } from '@jest/globals';
import { s, World } from '../../sim/internal.ts';
import {
  fixedTimeout,
  gossipMembership,
  swim,
  type GossipProtocol,
  type GossipState,
  type SwimProtocol,
  type SwimState,
} from '../../models/index.ts';
import { raftGroup } from '../../scenarios/worlds/raft-group.ts';
import type { RaftState } from '../../models/index.ts';
import { drive } from '../support/bare-world.ts';
import { cpuTime, pace } from '../support/pace.ts';
import { reportTiming } from '../support/report-timing.ts';

const HOUR = s(3600);
const MAX_SECONDS = 20;

/** Reports CPU seconds, adjusted for the machine's current speed. */
function runForAnHour(name: string, world: World): void {
  const slower = pace();
  const before = cpuTime();
  drive(world, HOUR);
  const seconds = (cpuTime() - before) / 1_000;
  reportTiming(`a virtual hour of ${name}`, seconds / slower, 's of CPU', { max: MAX_SECONDS });
}

describe('a virtual hour', () => {
  test('of 100 nodes that gossip heartbeats once per second, each with a failure detector', () => {
    const world = new World({ seed: 'hour' });
    const nodes = world.refs<GossipProtocol>('n', 100);
    const actor = gossipMembership({ nodes, detector: fixedTimeout({ timeout: '30s' }) });
    for (const node of nodes) world.node(node, { actor });
    runForAnHour('100 nodes, gossip', world);
    const states = world.nodes.map((node) => node.state as GossipState<unknown>);
    expect(Math.min(...states.map(({ heartbeat }) => heartbeat))).toBeGreaterThanOrEqual(3599);
    expect(states.every(({ members }) => [...members.values()].every(({ status }) => status === 'alive'))).toBe(true);
  });

  test('of 100 members of a SWIM group, with periods of a second', () => {
    const world = new World({ seed: 'hour' });
    const nodes = world.refs<SwimProtocol>('n', 100);
    const actor = swim({ nodes, syncEvery: 30 });
    for (const node of nodes) world.node(node, { actor });
    runForAnHour('100 nodes, SWIM', world);
    expect(world.nodes.every((node) => (node.state as SwimState).period >= 3599)).toBe(true);
  });

  test('of 5 Raft servers with two clients that read and write', () => {
    const world = new World({ seed: 'hour' });
    raftGroup({ world, nodes: 5, clients: 2, duration: HOUR });
    runForAnHour('5 Raft servers', world);
    const states = world.nodes.flatMap((node) => (node.role === 'replica' ? [node.state as RaftState] : []));
    expect(states.filter(({ role }) => role === 'leader')).toHaveLength(1);
  });
});
