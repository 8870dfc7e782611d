/** Reports mistakes in a scenario's set-up, such as a missing table, that leave a part of the system untested. */
import { exceptionFor } from '../../base/diagnostics/exceptions.ts';
import { isGapOfPrograms } from '../../base/diagnostics/of-programs.ts';
import type { Micros } from '../../base/time.ts';
import { asWarning, distinctWarnings, type Warning } from '../../base/diagnostics/warning.ts';
import type { World } from '../../world/world.ts';
import { defaultChecksIn } from './default-checks.ts';
import { gapsIn } from './gaps.ts';
import { unmetPrecondition, withheld } from './not-evaluated.ts';
import type { Verdict } from './verdict.ts';

/** A component that has answered requests, but only with errors. */
interface OnlyErrors extends Pick<Verdict, 'setUp'> {
  readonly component: string;
  /** The time of the first error. */
  readonly since: Micros;
  readonly message: string;
  /** Whether it never even accepted a connection, so that the run tested nothing. */
  readonly isUnreachable?: boolean;
}

/** The mistakes in a scenario's set-up that one node has noticed. */
export interface SetUpProblems {
  readonly warnings?: readonly (Warning | string)[];
  readonly onlyErrors?: OnlyErrors | undefined;
}

/** The key under which the actors of programs and services report such mistakes. */
export const SET_UP_PROBLEMS: unique symbol = Symbol.for('orrery.setUpProblems');

/** An actor that reports mistakes in a scenario's set-up. */
export interface ReportsSetUp {
  /** Called when the run ends. */
  [SET_UP_PROBLEMS](): SetUpProblems | undefined;
}

/** A client needs some time to react to an error, for example by creating the missing table. */
const REACTION: Micros = 1_000_000;

const problemsIn = ({ nodes }: Pick<World, 'nodes'>): readonly SetUpProblems[] =>
  nodes.flatMap(({ actor }) => (actor.spec as Partial<ReportsSetUp>)[SET_UP_PROBLEMS]?.() ?? []);

/** Returns whether a verdict is about a gap in the set-up of programs that no other schedule can close, such as an unknown host. */
export const isSetUpGap = (verdict: Verdict): verdict is Verdict & { readonly type: string } =>
  verdict.status === 'undecided' && verdict.unjudged !== true && isGapOfPrograms(verdict.type);

/** Returns whether one of the nodes has responded only with errors, or has a gap that is not declared. */
export const hasSetUpGap = (nodes: World['nodes'], { exceptions }: World): boolean =>
  problemsIn({ nodes }).some(
    ({ onlyErrors, warnings = [] }) =>
      onlyErrors !== undefined ||
      warnings.map(asWarning).some((one) => isGapOfPrograms(one.code) && !exceptionFor(exceptions, one)),
  );

/** Returns the gaps and the advice about the set-up, the accepted problems of default checks, and the errors of pages. */
export const setUpWarnings = (world: World): readonly Warning[] =>
  distinctWarnings([
    ...[...problemsIn(world), ...defaultChecksIn(world)].flatMap(({ warnings = [] }) => warnings.map(asWarning)),
    ...world.pageErrors.values(),
  ]);

/**
 * Returns an undecided verdict for each component that answered only with errors. If a fault may be the cause, the
 * verdict counts as not evaluated, so that one such schedule does not make a whole search undecided. Errors that
 * begin with a gap are left to the gap's verdict.
 */
export function setUpVerdicts(world: World, firstFaultAt: Micros = Infinity): readonly Verdict[] {
  const firstGapAt = gapsIn(world)[0]?.at ?? Infinity;
  const all = problemsIn(world)
    .flatMap(({ onlyErrors }) => onlyErrors ?? [])
    .filter(({ since }) => since < firstGapAt);
  return all
    .filter(({ component }, i) => all.findIndex((one) => one.component === component) === i)
    .map(({ component, since, message, setUp }): Verdict => ({
      ...unmetPrecondition(component, 'serves requests', setUp ? 'unreachable' : 'only-errors', message),
      ...(setUp && { setUp }),
      ...(firstFaultAt < since + REACTION && { unjudged: true }),
    }));
}

/** Withholds the verdicts of a run whose service never came up: its exits are no findings, and its checks saw no load. */
export function undecidedIfUnreachable(
  verdicts: readonly Verdict[],
  world: World,
  firstFaultAt: Micros = Infinity,
): readonly Verdict[] {
  const loads = world.nodes.filter(({ actor }) => actor.spec.role === 'client');
  const problems = problemsIn({ nodes: loads }).map(({ onlyErrors }) => onlyErrors);
  const down = problems.filter((one) => one?.isUnreachable === true && one.since + REACTION <= firstFaultAt);
  if (down.length === 0) return verdicts;
  const names = down.map((one) => one?.component);
  const isDown = (node: string): boolean => names.includes(node) || names.includes(node.replace(/-\d+$/, ''));
  const why = `${names.join(', ')} never accepted a connection`;
  return verdicts.map((verdict): Verdict => {
    // The verdicts about other services, which had their own load, remain.
    if (down.length < loads.length && verdict.witness?.nodes?.some(isDown) !== true) return verdict;
    return withheld(verdict, why, 'unreachable');
  });
}
