/** Keeps a failure to record a run, or to render its HTML report, from changing the run's status. */
import { join } from 'node:path';
import { findDivergence } from '../../explain/reruns/divergence.ts';
import { lacksSteps } from '../../explain/reruns/recorded-steps.ts';
import type { RunEntry } from '../../reports/index.ts';
import type { RunResult } from '../../sim/index.ts';
import type { PageKind } from '../../harness/pages/write-reports.ts';
import { messageOf } from '../../harness/host/error-location.ts';
import { isUsageError } from '../../harness/host/files.ts';
import type { JobContext } from '../host/job-context.ts';
import { isDebugged } from '../../harness/host/debugger.ts';
import type * as Pages from '../../harness/pages/write-reports.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';

export interface ReportPlan {
  /** The folder for HTML reports. If undefined, none are written. */
  readonly pages: string | undefined;
  readonly kind: PageKind;
  /** The reason why an earlier attempt at the report has lost its thread. The job then does not try again. */
  readonly reportError?: string;
}

export class ReportAttempt {
  readonly #one: LoadedScenario;
  readonly #plan: ReportPlan;
  readonly #context: JobContext;
  #pages: typeof Pages | undefined;
  #error: string | undefined;

  private constructor(one: LoadedScenario, plan: ReportPlan, context: JobContext) {
    this.#one = one;
    this.#plan = plan;
    this.#context = context;
    this.#error = plan.reportError;
  }

  /** Loads the code for HTML only if the plan asks for a report. */
  static async begin(one: LoadedScenario, plan: ReportPlan, context: JobContext): Promise<ReportAttempt> {
    const attempt = new ReportAttempt(one, plan, context);
    if (plan.pages !== undefined) attempt.#pages = await import('../../harness/pages/write-reports.ts');
    return attempt;
  }

  /** Does a step towards the report. Returns undefined if none is wanted, or if this step or an earlier one has failed. */
  step<T>(work: (pages: typeof Pages) => T): T | undefined {
    if (this.#pages === undefined || this.#error !== undefined) return undefined;
    try {
      return work(this.#pages);
    } catch (error) {
      if (isUsageError(error)) throw error;
      this.#error = messageOf(error as Error);
      return undefined;
    }
  }

  /** Repeats a run with the recording that its report needs. */
  record(result: RunResult): RunResult | undefined {
    return this.step((pages) => {
      this.#context.onRecording?.();
      const recorded = pages.repeatForPage(this.#one, result, this.#plan.kind);
      if (recorded.digest !== result.digest) throw new Error('the recorded run differs from the original');
      return recorded;
    });
  }

  /** Writes the report, and adds its path or its error to the entry. If a repetition has failed, it tests for determinism. */
  finish(entry: RunEntry, place: Pages.PagePlace, hasSteps = true): RunEntry {
    const { pages: folder = '', kind } = this.#plan;
    const { write } = this.#context;
    const { result } = entry;
    const page = this.step((pages) => pages.writeRunReport(folder, this.#one, entry, { ...place, kind, write }));
    if (page !== undefined) return { ...entry, page, ...(!result.expectation.met && { pagePath: join(folder, page) }) };
    const reportError = this.#error;
    const isSuspect = reportError !== this.#plan.reportError || (hasSteps && !isDebugged() && lacksSteps(result));
    const divergence = isSuspect ? findDivergence(result, this.#one.scenario) : undefined;
    return {
      ...entry,
      ...(reportError !== undefined && { reportError }),
      ...(divergence !== undefined && { divergence }),
    };
  }
}
