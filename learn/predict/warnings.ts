/** The caveats of a prediction. */
import { durationText } from '../../sim/index.ts';
import type { Design } from '../../design/core/design.ts';
import { listed } from '../base/collections.ts';
import { isMinority } from './collapse.ts';
import type { PredictedRow, Prediction, PredictionWarning, Saturation } from './prediction.ts';
import { queuesTooMuch } from './saturation.ts';
import { isDisturbed, peakToMean } from './what-if.ts';

/** Above this utilisation, 5 % more work makes a queue at least a third longer. */
const NEAR_SATURATION = 0.8;
/** A run of this fraction of the length widens a range by 5 %. */
const MUCH_SHORTER = 0.9;

type Findings = Pick<Prediction, 'rows' | 'saturation' | 'collapse' | 'replications' | 'uncertain'>;

const percent = (share: number): string => `${Math.round(share * 100)} %`;

function saturationWarning({ component, utilisation }: Saturation, peak: number): PredictionWarning | [] {
  const { value, high } = utilisation;
  if (value >= 1) {
    const effect =
      'Latency grows without bound until requests time out or are rejected, so the metrics depend on the duration';
    return {
      code: 'saturated',
      message: `${component} is saturated: it needs ${percent(value)} of its capacity. ${effect}`,
    };
  }
  if (high > NEAR_SATURATION) {
    const state = `${value > NEAR_SATURATION ? 'is' : 'may be'} near saturation, at up to ${percent(high)} utilisation`;
    const beyond = high >= 1 ? ', and above 100 % latency grows without bound' : '';
    return {
      code: 'saturated',
      message: `${component} ${state}. Small errors in the design grow large there${beyond}`,
    };
  }
  if (high * peak <= NEAR_SATURATION) return [];
  const state = `reaches up to ${percent(high * peak)} utilisation at the peak rate`;
  return {
    code: 'saturated',
    message: `${component} ${state}, where small errors grow large. The table shows the mean`,
  };
}

function replayWarning(rows: readonly PredictedRow[]): readonly PredictionWarning[] {
  const names = rows.filter(({ disagrees }) => disagrees.length > 0).map(({ name }) => name);
  if (names.length === 0) return [];
  const slower = rows.filter(queuesTooMuch).map(({ name }) => name);
  const open =
    slower.length === 0
      ? ''
      : `. The replay of ${listed(slower)} is too slow, so it gives no upper bound of the capacity`;
  const message = `the design does not reproduce the recording of ${listed(names)}. The ranges of predictions include the difference${open}`;
  return [{ code: 'replay-disagrees', message }];
}

function collapseWarning({ collapse, replications }: Findings): readonly PredictionWarning[] {
  if (collapse === undefined || (collapse.collapsedRuns === 0 && !collapse.isPossible)) return [];
  const { collapsedRuns } = collapse;
  if (collapsedRuns === 0) {
    const message =
      'no run with the estimates collapsed, but some did at an end of the uncertain values. Set those values with --param to find out whether a retry storm is possible';
    return [{ code: 'collapse', message }];
  }
  const seen = `${collapsedRuns} of ${replications} runs collapsed into a retry storm, although the load is below saturation`;
  const effect =
    'The system is metastable: a burst starts a storm that sustains itself, so the mean error rate depends on the length of the run';
  const typical = isMinority(collapsedRuns, replications)
    ? '. The estimates are medians, and the ranges include the storms'
    : '';
  return [{ code: 'collapse', message: `${seen}. ${effect}${typical}` }];
}

/** Returns the parameters without an upper end, if only their lower end brings the component near saturation. */
function decisiveUnknowns({ component, utilisation }: Saturation, { uncertain }: Findings): readonly string[] {
  if (utilisation.value > NEAR_SATURATION || utilisation.high <= NEAR_SATURATION) return [];
  return uncertain
    .filter(({ param, optimistic }) => optimistic === 'unlimited' && param.startsWith(`${component}.`))
    .map(({ param }) => param);
}

function undeterminedWarning(findings: Findings): readonly PredictionWarning[] {
  const params = findings.saturation.flatMap((one) => decisiveUnknowns(one, findings));
  if (params.length === 0) return [];
  const message = [
    `the result at this load depends on limits that are not known: ${listed(params)}`,
    'A sample of the traces, or a recording without queues, cannot determine them, so the ranges extend to the smallest limits that are possible',
    `State each, as in --param ${params.at(-1)}=16, or with --cores and --threads of orrery learn`,
  ].join('. ');
  return [{ code: 'undetermined', message }];
}

/** `simulated` is `design` as it ran, which may be shorter. */
export function warningsOf(design: Design, simulated: Design, findings: Findings): readonly PredictionWarning[] {
  const { rows, saturation } = findings;
  const peak = peakToMean(design);
  const warnings = [
    ...undeterminedWarning(findings),
    ...collapseWarning(findings),
    ...saturation.flatMap((one) =>
      one.load.high === Infinity && decisiveUnknowns(one, findings).length > 0 ? [] : saturationWarning(one, peak),
    ),
    ...replayWarning(rows),
  ];
  if (simulated.run < MUCH_SHORTER * design.run) {
    const short = durationText(simulated.run);
    const full = durationText(design.run);
    const message = `each run lasts ${short} instead of ${full} to save time, which widens the ranges. For the full length, use orrery predict --param duration=${full}`;
    warnings.push({ code: 'undetermined', message });
  }
  if (isDisturbed(design)) {
    const message =
      'latency, errors and throughput include the faults and actions of the design. To leave them out, use orrery predict --param faults=none --param actions=none';
    warnings.push({ code: 'faults', message });
  }
  return warnings;
}
