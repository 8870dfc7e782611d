/** The rows of the benchmark, in the order of the table. */
import type { Row } from './base/row.ts';
import { asyncRows } from './workloads/async-nodes.ts';
import { boots } from './workloads/boot.ts';
import { classPeers } from './workloads/class-peers.ts';
import { commands } from './workloads/commands.ts';
import { designGrowth } from './workloads/design-growth.ts';
import { digest } from './workloads/digest.ts';
import { flows } from './workloads/flows.ts';
import { gossip } from './workloads/gossip.ts';
import { group } from './workloads/group.ts';
import { growths } from './workloads/growth.ts';
import { heartbeats } from './workloads/heartbeats.ts';
import { linearizability } from './workloads/linearizability.ts';
import { maelstromNodes } from './workloads/maelstrom.ts';
import { memory } from './workloads/memory.ts';
import { mm1 } from './workloads/mm1.ts';
import { postgres } from './workloads/postgres.ts';
import { programs } from './workloads/programs.ts';
import { races } from './workloads/races.ts';
import { recordings } from './workloads/recording.ts';
import { peers } from './workloads/peers.ts';
import { rings } from './workloads/ring.ts';
import { schedules } from './workloads/schedules.ts';
import { searches } from './workloads/searches.ts';
import { service } from './workloads/service.ts';
import { setup } from './workloads/setup.ts';
import { tiers } from './workloads/tiers.ts';
import { timers } from './workloads/timers.ts';

export const ROWS: readonly Row[] = [
  timers,
  ...heartbeats,
  ...rings,
  mm1,
  flows,
  service,
  group,
  digest,
  ...recordings,
  gossip,
  memory,
  setup,
  ...boots,
  linearizability,
  ...growths,
  designGrowth,
  ...schedules,
  searches,
  ...commands,
  ...asyncRows,
  classPeers,
  programs,
  postgres,
  races,
  ...maelstromNodes,
  ...tiers,
  ...peers,
];
