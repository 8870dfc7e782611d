/** Fault families: the groups of faults that swarm testing enables or disables together, and that limits refer to. */

/**
 * The fault families that the nemesis can generate.
 *
 * - `crash`: a node loses its volatile state and restarts (once, in a loop, or with a torn last write); a program
 *   may also be killed or shut down, and a service with a standby may fail over
 * - `pause`: a node is suspended for a while
 * - `slow`: a node works slowly
 * - `partition`: nodes cannot reach each other (uniform, one isolated, by size, one-way, partial or flapping)
 * - `clog`: messages are held back, node by node, and released in another order
 * - `delay`: extra latency or jitter
 * - `loss`, `duplicate`, `reorder`: datagrams are dropped, duplicated or reordered
 * - `bandwidth`: links are throttled
 * - `clock`: offset, step, drift, freeze or NTP loss
 * - `disk`: a slow disk, a full disk or a failing fsync
 * - `zone`: the nodes of one zone or region, or with a common cause, fail together
 * - `load`: traffic spikes, hot keys and brown-outs
 * - `release`: a bad version returns errors, runs slowly or crashes
 * - `corruption`: lost writes, bit rot or a wiped disk (only if liveness is not required)
 * - `permanent`: a node never comes back (only if liveness is not required)
 * - `shutdown`: a program gets SIGTERM, alone or in a rolling restart
 */
export const FAULT_FAMILIES = [
  'crash',
  'pause',
  'slow',
  'partition',
  'clog',
  'delay',
  'loss',
  'duplicate',
  'reorder',
  'bandwidth',
  'clock',
  'disk',
  'zone',
  'load',
  'release',
  'corruption',
  'permanent',
  'shutdown',
] as const;

/**
 * The name of a fault family: `crash`, `pause`, `slow`, `partition`, `clog`, `delay`, `loss`, `duplicate`, `reorder`,
 * `bandwidth`, `clock`, `disk`, `zone`, `load`, `release`, `corruption`, `permanent` or `shutdown`.
 */
export type FaultFamily = (typeof FAULT_FAMILIES)[number];

/** Families from which a design need not recover. Only unrestricted profiles generate them. */
export const UNRECOVERABLE: readonly FaultFamily[] = ['corruption', 'permanent'];

/** Families that `mixed` and `safety` do not include, so that their schedules stay the same for a given seed. */
export const LATER_FAMILIES: readonly FaultFamily[] = ['release', 'shutdown'];

/** The minimum number of nodes with which a role keeps a quorum when one fails. */
export const KEEPS_QUORUM_FROM = 3;
