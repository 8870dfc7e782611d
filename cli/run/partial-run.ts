/** Describes a run that is stopped before its end. It lists only observations, because no check can hold for a part of a run. */
import { clipped, printable, untabbed } from '../../explain/base/printable.ts';
import { assertionsIn } from '../../sim/check/core/assertions.ts';
import { CheckRunner } from '../../sim/check/core/check-runner.ts';
import { undecidedAfterGaps } from '../../sim/check/core/gaps.ts';
import { judge } from '../../sim/run/judge.ts';
import { setUpVerdicts, setUpWarnings } from '../../sim/check/core/set-up-problems.ts';
import { startUpVerdicts } from '../../sim/check/core/start-up.ts';
import type { Operation, Scenario, Verdict, World } from '../../sim/internal.ts';
import { nodeOutcome } from '../../sim/run/outcomes.ts';
import { sessionsIn } from '../../sim/run/session-summary.ts';
import { exitsOf } from '../../explain/facts/program-exits.ts';
import { counted, grouped, instant, length } from '../../explain/base/quantity.ts';
import { startsMessage } from '../../explain/base/message-start.ts';

type Row = readonly [label: string, text: string];

const MAX_LINES = 8;
const MAX_ROUTES = 20;
const WIDTH = 300;

interface Followed {
  readonly name: string;
  readonly world: World;
  readonly end: number;
  /** The operations that a long run has dropped from its history. */
  readonly dropped: { total: number; ok: number };
  /** Set once the run has ended, when only its explanation is missing. */
  verdicts?: readonly Verdict[];
}

let followed: Followed | undefined;

/** Forgets the run of the previous job. */
export const forgetRun = (): void => (followed = undefined);

/** Returns a scenario whose run `partialLines` describes. That is not a pilot run before it, nor a repetition after it. */
export const describable = (scenario: Scenario): Scenario => ({
  ...scenario,
  build(context) {
    const hasEnded = followed !== undefined && (followed.verdicts !== undefined || followed.world.now >= followed.end);
    if (hasEnded) return scenario.build(context);
    const world = context.world as World;
    const dropped = { total: 0, ok: 0 };
    world.history.follow(({ outcome }) => {
      dropped.total++;
      if (outcome === 'ok') dropped.ok++;
    });
    followed = { name: scenario.name, world, end: context.duration, dropped };
    return scenario.build(context);
  },
});

export function noteVerdicts(verdicts: readonly Verdict[]): void {
  if (followed !== undefined) followed.verdicts = verdicts;
}

/** The run cannot continue after this call. */
export function partialLines(): readonly string[] {
  if (followed === undefined) return [];
  const { name, world, end, verdicts } = followed;
  const state = verdicts
    ? 'the run had ended, and was being repeated for its report'
    : `stopped at ${instant(world.now)} of ${length(end)}; the checks not listed have no verdict`;
  const rows = [
    ...operationRows(followed),
    ...problemRows(world, verdicts),
    ...exitsOf({ nodes: world.nodes.map(nodeOutcome) })
      .slice(0, MAX_LINES)
      .map(({ at, node, text }): Row => ['ended', `${node}  at ${instant(at)} with ${text}`]),
    ...(world.output.toJSON()?.lines ?? [])
      .filter(({ text }) => startsMessage(text))
      .slice(-MAX_LINES)
      .map(({ at, node, stream, text }): Row => [stream, `${instant(at).padStart(12)}  ${node}  ${untabbed(text)}`]),
  ];
  // Secrets are masked before lines are clipped, because a part of one would not be recognised.
  const masked = world.mask?.(rows) ?? rows;
  const lines = masked.map(
    ([label, text]) => `    ${label.padEnd(8)} ${label.startsWith('std') ? clipped(text, WIDTH) : text}`,
  );
  return [`? ${name}  ${state}`, ...lines].map(printable);
}

function operationRows({ world, dropped }: Followed): Row[] {
  const { history } = world;
  history.close();
  const kept: readonly Operation[] = history.isDropped ? [] : history.operations;
  const total = history.isDropped ? dropped.total : kept.length;
  const ok = history.isDropped ? dropped.ok : kept.filter(({ outcome }) => outcome === 'ok').length;
  const loads = (sessionsIn(world).sessions ?? []).map(({ load, routes }): Row => {
    const names = routes.filter(({ succeeded }) => succeeded > 0).map(({ route }) => route);
    const listed = [...names.slice(0, MAX_ROUTES), ...(names.length > MAX_ROUTES ? ['…'] : [])].join(', ');
    const reached = `${load}: ${names.length} of ${counted(routes.length, 'operation')} succeeded`;
    return ['so far', names.length === 0 ? reached : `${reached}: ${listed}`];
  });
  // The history of sessions counts a rejected request as completed, so their routes say more.
  if (loads.length > 0 || total === 0) return loads;
  return [['so far', `${grouped(ok)} of ${counted(total, 'operation')} succeeded`]];
}

function problemRows(world: World, final: readonly Verdict[] | undefined): Row[] {
  const runner = world.observers.find((observer) => observer instanceof CheckRunner);
  const judgement = judge([], setUpWarnings(world), world);
  const verdicts =
    final ??
    undecidedAfterGaps(
      [
        ...(runner?.violationsSoFar() ?? []),
        ...assertionsIn(world).verdicts.filter(({ status, kind }) => status === 'violated' && kind === 'always'),
        ...startUpVerdicts(world, runner?.view.firstFaultAt),
        ...setUpVerdicts(world, runner?.view.firstFaultAt),
        ...judgement.verdicts,
      ],
      world,
    );
  return [
    ...verdicts
      .filter(({ status, unjudged }) => status !== 'held' && unjudged !== true)
      .map(({ status, check, message }): Row => [status === 'violated' ? status : 'problem', `${check}: ${message}`]),
    ...judgement.warnings.map(({ message }): Row => ['warning', message]),
  ];
}
