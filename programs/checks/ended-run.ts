/** The machines at the end of a run, as the default checks read them. */
import type { Micros, Operation, RunView, Witness, World } from '../../sim/internal.ts';
import type { Incarnation, ProgramWorld } from '../os/machine/incarnation.ts';
import type { Connection } from '../os/network/connection.ts';
import type { Client } from './clients.ts';
import { sessionLogsOf } from '../clients/sessions/exchange.ts';

export interface EndedRun {
  readonly world: World;
  readonly cluster: ProgramWorld;
  readonly view: RunView;
  readonly within: Micros;
  readonly clients: () => ReadonlyMap<string, Client>;
  /** Repeats the run without faults. */
  readonly faultless: () =>
    | { readonly operations: readonly Operation[]; readonly world?: object | undefined }
    | undefined;
}

export interface Problem extends Pick<Witness, 'subject' | 'source'> {
  /** It has no times or ports, so that a search lists an accepted problem only once. */
  readonly sentence: string;
  /** Distinguishes the findings of one check. */
  readonly kind: string;
  /** The broader name by which known findings of 0.5.0 refer to it. */
  readonly formerly?: Pick<Problem, 'kind' | 'subject'>;
  readonly at: Micros;
  readonly nodes: readonly string[];
  readonly operations?: readonly number[];
}

/** The violations, the message of a check that held, or undefined if the run shows neither. */
export type Finding = Problem | readonly Problem[] | string | undefined;

/** Returns the machines that run the user's programs, as opposed to services and load generators. */
export const programsOf = ({ cluster }: EndedRun): readonly Incarnation[] =>
  [...cluster.running.values()].filter(({ name }) => cluster.programs[name]?.builtIn === undefined);

export const isRunning = ({ world }: EndedRun, name: string): boolean =>
  world.named(name).status === 'up' && !world.named(name).hasExited;

/** Returns the connections to other machines that a running program has opened and not closed, oldest first. */
export function outgoingOf(run: EndedRun, name: string): readonly Connection[] {
  const life = run.cluster.running.get(name);
  if (life === undefined || !isRunning(run, name)) return [];
  return [...life.machine.network.tcp.connections].filter((one) => one.usage.isClient && !one.isLocal && one.isInUse);
}

/** Whether the faults healed at least `within` before the end. */
export const hasSettled = ({ view, within }: EndedRun): boolean => view.now - (view.healedAt ?? Infinity) >= within;

export const hasSessions = ({ world }: Pick<EndedRun, 'world'>): boolean => sessionLogsOf(world).length > 0;

/** The name is the same for all instances and ports. */
export const linkName = (from: string, to: string): string =>
  [from, to].map((name) => name.replace(/(-\d+)?(:\d+)?$/, '')).join(' → ');

/**
 * Attributes a problem to a program's use of a server. Other scenarios than those with sessions keep their findings
 * apart by their faults, as stored signatures do.
 */
export function onLink(run: EndedRun, from: string, to: string, key?: string): Pick<Problem, 'subject' | 'source'> {
  const link = { from, to, ...(key !== undefined && { key }) };
  return hasSessions(run) ? { subject: linkName(from, to), source: { link } } : {};
}
