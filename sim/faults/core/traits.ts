/** The facts about each kind of fault that generators, shrinkers and checks need. A new kind must state all of them. */
import type { FaultFamily } from './family.ts';
import type { Fault, FaultKind } from './fault.ts';

interface Traits {
  readonly family: FaultFamily;
  /** A targeted search counts the fault against `maxConcurrentDown`. */
  readonly takesDown: boolean;
  /** A targeted search or the shrinker may end the fault early. Others have a restart or a crash that depends on their end. */
  readonly canEndEarly: boolean;
  /** The effect depends on which writes are durable, so the shrinker describes the fault's time by the unsynced writes. */
  readonly losesWrites: boolean;
  /** The pattern `any delay` of a known finding matches the faults that this kind stands for. */
  readonly isDelay: boolean;
  /** The fault delays no message and no timer, so replicas must converge although it lasts. */
  readonly allowsConvergence: boolean;
}

const traits = (
  family: FaultFamily,
  takesDown: boolean,
  canEndEarly: boolean,
  losesWrites: boolean,
  isDelay: boolean,
  allowsConvergence: boolean,
): Traits => ({ family, takesDown, canEndEarly, losesWrites, isDelay, allowsConvergence });

const yes = true;
const no = false;

// oxfmt-ignore
export const FAULT_TRAITS: Readonly<Record<FaultKind, Traits>> = {
  //                          family        takesDown  canEndEarly  losesWrites  isDelay  allowsConvergence
  crash:               traits('crash',      yes,       yes,         yes,         no,      no),
  restart:             traits('crash',      no,        no,          yes,         no,      no),
  'crash-loop':        traits('crash',      no,        no,          yes,         no,      no),
  'torn-write':        traits('crash',      no,        no,          yes,         no,      no),
  breakdowns:          traits('crash',      no,        no,          no,          no,      no),
  failover:            traits('crash',      yes,       no,          no,          no,      no),
  kill:                traits('crash',      yes,       yes,         no,          no,      no),
  terminate:           traits('shutdown',   yes,       no,          no,          no,      no),
  'rolling-restart':   traits('shutdown',   no,        no,          no,          no,      no),
  pause:               traits('pause',      yes,       yes,         no,          yes,     no),
  stall:               traits('pause',      no,        no,          no,          no,      no),
  slow:                traits('slow',       no,        no,          no,          yes,     no),
  'noisy-neighbour':   traits('slow',       no,        no,          no,          no,      no),
  destroy:             traits('permanent',  yes,       no,          no,          no,      no),
  partition:           traits('partition',  no,        yes,         no,          no,      no),
  'partition-one-way': traits('partition',  no,        yes,         no,          no,      no),
  'partition-partial': traits('partition',  no,        no,          no,          no,      no),
  flapping:            traits('partition',  no,        no,          no,          no,      no),
  isolate:             traits('partition',  no,        yes,         no,          no,      no),
  clog:                traits('clog',       no,        yes,         no,          no,      no),
  'link-delay':        traits('delay',      no,        no,          no,          yes,     no),
  jitter:              traits('delay',      no,        no,          no,          no,      no),
  loss:                traits('loss',       no,        yes,         no,          no,      no),
  'connection-reset':  traits('loss',       no,        no,          no,          no,      no),
  'connection-close':  traits('loss',       no,        no,          no,          no,      no),
  'split-writes':      traits('loss',       no,        no,          no,          no,      no),
  duplicate:           traits('duplicate',  no,        no,          no,          no,      yes),
  reorder:             traits('reorder',    no,        no,          no,          yes,     no),
  bandwidth:           traits('bandwidth',  no,        no,          no,          no,      no),
  'node-bandwidth':    traits('bandwidth',  no,        no,          no,          no,      no),
  'clock-offset':      traits('clock',      no,        no,          no,          no,      yes),
  'clock-step':        traits('clock',      no,        no,          no,          no,      no),
  'clock-drift':       traits('clock',      no,        no,          no,          no,      no),
  'clock-freeze':      traits('clock',      no,        no,          no,          no,      no),
  'ntp-loss':          traits('clock',      no,        no,          no,          no,      yes),
  'disk-slow':         traits('disk',       no,        no,          no,          yes,     no),
  'disk-full':         traits('disk',       yes,       no,          no,          no,      no),
  'fsync-fail':        traits('disk',       yes,       no,          yes,         no,      no),
  wipe:                traits('corruption', yes,       no,          no,          no,      no),
  'lost-writes':       traits('corruption', yes,       no,          yes,         no,      no),
  'bit-rot':           traits('corruption', no,        no,          no,          no,      no),
  'zone-outage':       traits('zone',       no,        no,          no,          no,      no),
  'region-outage':     traits('zone',       no,        no,          no,          no,      no),
  correlated:          traits('zone',       no,        no,          no,          no,      no),
  'traffic-spike':     traits('load',       no,        no,          no,          no,      no),
  'hot-key':           traits('load',       no,        no,          no,          no,      no),
  'brown-out':         traits('load',       no,        no,          no,          no,      no),
  'fault-point':       traits('load',       no,        no,          no,          no,      no),
  'bad-version':       traits('release',    no,        no,          no,          no,      no),
};

export const familyOf = ({ kind }: Pick<Fault, 'kind'>): FaultFamily => FAULT_TRAITS[kind].family;

/** Returns the kind of fault that each affected node experiences: `crash` for a correlated crash or a zone outage. */
export function effectOf(fault: Fault): FaultKind {
  if (fault.kind === 'correlated') return fault.mode;
  return fault.kind === 'zone-outage' || fault.kind === 'region-outage' ? fault.mode : fault.kind;
}
