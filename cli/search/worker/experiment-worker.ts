/** Makes one run of a search's experiments in a worker: a survey, a batch or a proof. */
import { culpritLines } from '../../../explain/proof/proof-source.ts';
import {
  ConfigError,
  reproOf,
  run,
  type Finding,
  type RunOptions,
  type RunResult,
  type Scenario,
  type Verdict,
} from '../../../sim/index.ts';
import { witnessTime } from '../../../sim/base/witness-time.ts';
import { isCheckNamed } from '../../../sim/check/core/check-id.ts';
import type { ExperimentOutcome, ExperimentRequest } from '../../../sim/search/results/experiment-log.ts';
import { subjectSignature } from '../../../sim/search/trials/signature.ts';
import { classifyViolation } from '../../../sim/search/trials/violation-kind.ts';
import {
  EXPERIMENT_CHECKS,
  type ExperimentCall,
  type ExperimentEvidence,
} from '../../../sim/world/clients/experiment.ts';
import { messageOf } from '../../../harness/host/error-location.ts';
import { recordedRun } from '../../../harness/pages/recordings.ts';
import type { Experimented, SearchSetting } from '../base/search-task.ts';

/** A proof is recorded, so that the same run provides its repro, its evidence and its report. */
export function runExperiment(
  scenario: Scenario,
  { seed, params, base }: SearchSetting,
  { seedSuffix, task, proves }: ExperimentRequest,
): Experimented {
  const options: RunOptions = { seed: `${seed}/${seedSuffix}`, params, faults: [], experiment: task };
  let result: RunResult;
  try {
    result = (proves === undefined ? run : recordedRun)(scenario, options);
  } catch (error) {
    if (error instanceof ConfigError || !(error instanceof Error)) throw error;
    return { outcome: { failure: `ended with an error: ${messageOf(error, base)}` } };
  }
  if (proves === undefined) return { outcome: reportOf(result) };
  const verdict = result.verdicts.find((one) => isCheckNamed(one, EXPERIMENT_CHECKS[proves.oracle]));
  if (verdict?.status === 'held') {
    const harmless = verdict.witness?.facts?.['harmless'] as ExperimentOutcome['harmless'];
    return { outcome: harmless === undefined ? {} : { harmless } };
  }
  if (verdict?.status !== 'violated')
    return { outcome: { failure: verdict === undefined ? 'had no verdict' : `was undecided: ${verdict.message}` } };
  const lines = culpritLines(result, (verdict.witness?.facts?.['culprits'] ?? []) as ExperimentCall[]);
  const source = lines && [proves.oracle, proves.violation?.code, lines].join(' ');
  return { outcome: { finding: findingOf(result, verdict, proves), ...(source && { source }) } };
}

function reportOf({ experimented, verdicts }: RunResult): ExperimentOutcome {
  if (experimented !== undefined) return { report: experimented };
  const problem = verdicts.find(({ status }) => status !== 'held');
  return { failure: `ended before its task was done${problem === undefined ? '' : `: ${problem.message}`}` };
}

function findingOf(result: RunResult, verdict: Verdict, proves: NonNullable<ExperimentRequest['proves']>): Finding {
  const { check: property, message, witness } = verdict;
  const { violation, ...origin } = proves;
  const evidence = witness?.facts?.['experiment'] as ExperimentEvidence | undefined;
  return {
    property,
    ...classifyViolation(result, property),
    ...(violation && { violation }),
    signature: subjectSignature(property, origin.cause),
    message,
    at: (witness && witnessTime(witness, result)) ?? result.engine.reached,
    experiment: { ...origin, ...(evidence && { diagnosis: evidence.diagnosis }) },
    count: 0,
    index: 0,
    seed: result.seed,
    drawn: [],
    schedule: [],
    causes: [],
    minimising: { runs: 0, steps: {}, ended: 'done' },
    necessity: [],
    repro: reproOf(result),
  };
}
