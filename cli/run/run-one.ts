/** One scenario of `orrery run`: runs it, and writes its repro and its page. */
import { join } from 'node:path';
import {
  ConfigError,
  reproOf,
  run,
  SimulationError,
  type Fault,
  type RunOptions,
  type RunResult,
} from '../../sim/index.ts';
import { inOwnTurn } from '../../programs/realm/own-turn.ts';
import type { ReportEntry, RunEntry } from '../../reports/index.ts';
import { summariseRun } from '../../reports/summary/run-summary.ts';
import { runWarnings } from '../../reports/summary/warnings.ts';
import { abridged } from './abridge.ts';
import { commandFor, replayCommandFor } from '../load/command-text.ts';
import type { PageKind } from '../args/shared-options.ts';
import { messageOf } from '../host/error-location.ts';
import type { writeWhole } from '../host/files.ts';
import { awayFromTheHost, withStrays } from '../host/host-guard.ts';
import { within } from '../host/timeout.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import type * as Pages from '../html/write-reports.ts';
import { nameOfRun } from '../html/file-names.ts';
import { sourceFor } from '../load/scenario-source.ts';

/** What all scenarios of a command have in common: plain data, so that it can cross threads. */
export interface RunPlan {
  /** Absent: each scenario's own. */
  readonly seed?: string | undefined;
  readonly params: Readonly<Record<string, unknown>>;
  readonly faults: readonly Fault[] | undefined;
  /** Folder for pages; absent: none are written. */
  readonly pages: string | undefined;
  readonly kind: PageKind;
  readonly out: string;
  /** Host time that one run may take with its page, ms. */
  readonly limit: number;
  /** There is one scenario, and no report of it but a line: what breaks it is thrown, not told in an entry. */
  readonly lone: boolean;
  /** No reporter is asked for but the list and the pages, for which abridged entries do. */
  readonly isBrief: boolean;
  /** A reporter shows the summary of each run. */
  readonly summary: boolean;
}

export type Write = typeof writeWhole;

/** `pages`: where they go and what makes them; undefined: none are written. */
function runOne(
  one: LoadedScenario,
  plan: RunPlan,
  write: Write,
  pages: (typeof Pages & { readonly folder: string }) | undefined,
): RunEntry {
  const { params, faults, kind, out } = plan;
  const seed = seedOf(one, plan);
  const options: RunOptions = { seed, params, ...(faults === undefined ? {} : { faults, baseline: true }) };
  // Tests hold the bundled ones to one digest, recorded or not; a user's own has to be run twice to know.
  const recorded = one.bundle === undefined ? pages?.runForPage(one, options, kind) : undefined;
  // The summary and the warnings need the traffic between nodes. Counting it does not change the run.
  const counted = recorded ?? run(one.scenario, { ...options, traffic: true });
  const result = unrecorded(counted);
  const name = nameOfRun(result, Object.keys(params).length > 0 || faults !== undefined);
  let replayCommand = commandOf(one, plan);
  if (!result.expectation.met || (result.status === 'violated' && pages !== undefined)) {
    const folder = pages?.folder ?? out;
    const file = join(folder, `${name}.repro.json`);
    const repro = `${JSON.stringify(reproOf(result, sourceFor(one, folder)), null, 2)}\n`;
    for (const path of [file, join(folder, 'last.repro.json')]) write(path, repro);
    replayCommand = replayCommandFor(file);
  }
  const summary = plan.summary ? { summary: summariseRun(counted) } : {};
  const entry: RunEntry = { result, replayCommand, ...summary, warnings: runWarnings(counted) };
  return pages === undefined
    ? entry
    : {
        ...entry,
        page: pages.writePage(pages.folder, one, entry, { name, kind, write, ...(recorded && { recorded }) }),
      };
}

/** As it would have come without a recording. */
const unrecorded = ({ trace: _trace, traffic: _traffic, ...result }: RunResult): RunResult => result;

const seedOf = ({ scenario }: LoadedScenario, { seed }: Pick<RunPlan, 'seed'>): string => seed ?? scenario.seed;

/** Runs it again, with the faults that were given in place of the scenario's own. */
const commandOf = (one: LoadedScenario, plan: RunPlan): string =>
  commandFor(one, {
    seed: seedOf(one, plan),
    params: plan.params,
    ...(plan.faults === undefined ? {} : { faults: JSON.stringify(plan.faults) }),
  });

/** Runs it so that the others run whatever becomes of it. Throws what is a fault of ours. */
export async function runForEntry(one: LoadedScenario, plan: RunPlan, write: Write): Promise<ReportEntry> {
  const pages =
    plan.pages === undefined ? undefined : { ...(await import('../html/write-reports.ts')), folder: plan.pages };
  const began = performance.now();
  const { result, stray } = await inOwnTurn(() =>
    withStrays(() =>
      unlessBroken(one, plan, () => awayFromTheHost(() => within(plan.limit, () => runOne(one, plan, write, pages)))),
    ),
  );
  const entry = unlessBroken(one, plan, () => {
    if (stray !== undefined) throw stray;
    return result;
  });
  return { ...(plan.isBrief ? abridged(entry) : entry), elapsedMs: performance.now() - began };
}

/** What `work` gives, or the entry that tells why it broke off. */
export function unlessBroken(one: LoadedScenario, plan: RunPlan, work: () => ReportEntry): ReportEntry {
  try {
    return work();
  } catch (error) {
    if (plan.lone || !(error instanceof ConfigError || error instanceof SimulationError)) throw error;
    const replayCommand = commandOf(one, plan);
    return { scenario: one.scenario.name, seed: seedOf(one, plan), error: messageOf(error), replayCommand };
  }
}
