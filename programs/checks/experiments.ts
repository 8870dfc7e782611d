/** Gives the verdict of a run that proves the finding of an experiment. */
import type { Verdict, World } from '../../sim/internal.ts';
import { EXPERIMENT_CHECKS, type Oracle } from '../../sim/world/clients/experiment.ts';
import { experimentRunOf, type ExperimentRun, type ExperimentSettings } from '../differential/engine.ts';
import type { ProofPlan } from '../differential/proof.ts';
import type { EndedRun } from './ended-run.ts';
import type { CheckSettings } from './options.ts';

const OPTIONS = { race: 'races', fault: 'partialWrites', cache: 'caches' } as const;

export function experimentSettingsFrom(settings: CheckSettings): ExperimentSettings {
  const all = Object.keys(OPTIONS) as Oracle[];
  return {
    oracles: all.filter((oracle) => settings[OPTIONS[oracle]] !== false),
    ignore: settings.ignore ?? [],
  };
}

/** `reference` repeats the run with the executions that the proof is compared with. */
export function proofVerdicts(world: World, reference: EndedRun['faultless']): Verdict[] {
  if (world.experiment?.stage !== 'proof') return [];
  const { case: one, cause } = world.experiment.plan as unknown as ProofPlan;
  const check = EXPERIMENT_CHECKS[one.oracle];
  const base = { check, id: check, kind: 'always' } as const;
  const { proof } = experimentRunOf(world);
  const undecided = (reason: string): Verdict[] => [
    { ...base, status: 'undecided', message: `the experiment has no verdict: ${reason}` },
  ];
  const failureOf = (run: ExperimentRun | undefined): string =>
    run?.report?.untested.at(-1)?.reason ?? 'the run did not complete it';
  if (proof === undefined) return undecided(failureOf(experimentRunOf(world)));
  let finding = proof.judge?.(proof.execution);
  if (proof.judge === undefined || (finding === undefined && one.at !== undefined)) {
    const source = reference()?.world as World | undefined;
    const run = source && experimentRunOf(source);
    if (run?.reference === undefined) return undecided(failureOf(run));
    const { judge, doubt } = run.reference;
    finding = judge?.(proof.execution);
    const passes = finding === undefined || finding.excuse !== undefined;
    if (passes && doubt !== undefined) return undecided(`${doubt}. Search again`);
  }
  if (finding === undefined) return [{ ...base, status: 'held', message: 'the experiment showed no difference' }];
  const { sentence, excuse, evidence } = finding;
  const operations = evidence.requests.map(({ operation }) => operation);
  const at = Math.max(...proof.execution.exchanges.map((exchange) => exchange?.end ?? 0), evidence.gate?.until ?? 0);
  if (excuse !== undefined) {
    const message = `${sentence}. Probably harmless: ${excuse.text}`;
    // A search turns these facts into a warning.
    const harmless = {
      code: excuse.code,
      message: `${sentence} (${excuse.text})`,
      data: finding.data,
      ignore: evidence.ignore,
    };
    return [{ ...base, status: 'held', message, witness: { sentence: message, at, operations, facts: { harmless } } }];
  }
  const facts = {
    kind: evidence.diagnosis,
    experiment: evidence,
    ...(finding.culprits && { culprits: finding.culprits }),
  };
  return [
    { ...base, status: 'violated', message: sentence, witness: { sentence, at, operations, subject: cause, facts } },
  ];
}
