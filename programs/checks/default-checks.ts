/** The checks that apply to all programs. They read the machines when the run has ended, and so never change it. */
import { DEFAULT_CHECKS, type HasDefaultChecks } from '../../sim/check/core/default-checks.ts';
import type { Verdict, World } from '../../sim/index.ts';
import type { ProgramWorld } from '../os/machine/incarnation.ts';
import { followClients } from './clients.ts';
import { findCrash } from './crashes.ts';
import type { Problem } from './ended-run.ts';
import { findHang } from './hangs.ts';
import { findLeak } from './leaks.ts';
import type { CheckSettings } from './options.ts';
import { findStall } from './progress.ts';

const CHECKS = [
  { option: 'crashes', check: 'no program dies of an uncaught error', kind: 'always', find: findCrash },
  { option: 'hangs', check: 'no call waits forever', kind: 'eventually', find: findHang },
  { option: 'leaks', check: 'nothing is left behind', kind: 'eventually', find: findLeak },
  { option: 'progress', check: 'progress resumes after the faults', kind: 'eventually', find: findStall },
] as const;

function outcomeOf(finding: Problem | string): Pick<Verdict, 'status' | 'message' | 'witness'> {
  if (typeof finding === 'string') return { status: 'held', message: finding };
  const { kind, ...witness } = finding;
  return { status: 'violated', message: witness.sentence, witness: { operations: [], ...witness, facts: { kind } } };
}

export function defaultChecks(world: World, cluster: ProgramWorld, settings: CheckSettings): HasDefaultChecks {
  const clients = followClients(world);
  const warnings: string[] = [];
  return {
    [DEFAULT_CHECKS]: {
      warnings,
      finish: (view, hasOwnChecks, faultless) =>
        CHECKS.flatMap(({ option, check, kind, find }): Verdict[] => {
          if (settings[option] === false) return [];
          const finding = find({ world, cluster, view, within: settings.within, faultless, clients });
          if (finding === undefined) return [];
          // A repro of 0.3.0 or earlier keeps its verdicts.
          if (settings[option] ?? !(hasOwnChecks || world.legacyTiming))
            return [{ check, id: check, kind, ...outcomeOf(finding) }];
          const advice = `in the options of machines(), defaultChecks: { ${option}: true } makes this a failure, and false hides it`;
          if (typeof finding !== 'string') warnings.push(`${finding.sentence} (${advice})`);
          return [];
        }),
    },
  };
}
