/** Lists the caveats about the verdicts of a run. */
import { durationText } from '../base/time.ts';
import { asWarning, warning, type Warning } from '../base/warning.ts';
import { defaultChecksIn } from '../check/core/default-checks.ts';
import { setUpWarnings } from '../check/core/set-up-problems.ts';
import { MAX_READ_DELAY } from '../world/varied-timing.ts';
import type { World } from '../world/world.ts';
import type { RunResult } from './result.ts';
import type { Scenario } from './scenario.ts';
import { mergeActorWarnings } from '../world/guards/actor-warning.ts';
import { keepVacuity } from './vacuity.ts';
import { plural } from '../base/text.ts';

const VARIED_TIMING = warning(
  'varied-timing',
  '',
  `this seed varies the timing: some data is read up to ${durationText(MAX_READ_DELAY)} late, and load comes in bursts`,
);

const unknownTransport = (name: string): Warning =>
  warning(
    'unknown-transport',
    name,
    `links.transport '${name}' is unknown, so these links carry datagrams: use 'stream' for TCP or 'datagram' for UDP`,
  );

function linkWarnings({ unknownTransports, hasResets, hasStreams }: World['topology']): Warning[] {
  const warnings = [...unknownTransports].map(unknownTransport);
  if (hasResets && !hasStreams) {
    const message = "links.resetOnCrash has no effect, because datagrams have no connection: set transport to 'stream'";
    warnings.push(warning('ineffective-setting', 'links.resetOnCrash', message));
  }
  return warnings;
}

/** Returns the warnings about the scenario itself. */
export const scenarioWarnings = (
  scenario: Pick<Scenario, 'warnings'>,
  params: RunResult['params'],
): readonly Warning[] => scenario.warnings?.(params).map(asWarning) ?? [];

export function warningsOf(world: World): Warning[] {
  const warnings = linkWarnings(world.topology);
  const { count, first } = world.unhandled;
  if (count > 0)
    warnings.push(
      warning(
        'unhandled-failure',
        '',
        `${plural(count, 'background flow')} ended with an unhandled failure; the first was in ${first}`,
      ),
    );
  if (world.network.variedTiming !== undefined) warnings.push(VARIED_TIMING);
  return [...warnings, ...setUpWarnings(world), ...defaultChecksIn(world).flatMap((one) => one.workWarnings ?? [])];
}

/** The result must be complete, because finding a source line may call a handler. */
export function withActorWarnings(result: RunResult, world: World): RunResult {
  keepVacuity(result, world);
  const actorWarnings = world.guards.warnings();
  return actorWarnings.length === 0 ? result : { ...result, actorWarnings };
}

const TRACES = 2_000;

/**
 * Finds the source of a mistake that happened only once, by repeating the run with stack traces. The runs of a search that
 * have no digest are not repeated.
 */
export function withSources(result: RunResult, scenario: Scenario, rerun: (traced: Scenario) => RunResult): RunResult {
  const { actorWarnings = [], digest, order } = result;
  const lacksSource = actorWarnings.some(({ code, source }) => source === undefined && code !== 'shared-state');
  if (digest === '' || order !== undefined || !lacksSource) return result;
  const traced = rerun(tracing(scenario));
  return { ...result, actorWarnings: mergeActorWarnings([...actorWarnings, ...(traced.actorWarnings ?? [])]) };
}

/** Returns a scenario whose runs take stack traces. */
export const tracing = (scenario: Scenario): Scenario => ({
  ...scenario,
  build(context): unknown {
    (context.world as World).guards.traces = TRACES;
    return scenario.build(context);
  },
});
