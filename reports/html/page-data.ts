/** The data that a report's script needs in addition to the trace. It is embedded in the report as JSON. */
import type { Micros } from '../../sim/base/time.ts';
import type { FaultOutcome, RunResult } from '../../sim/run/result.ts';
import { type Charts, chartsOf } from '../views/charts.ts';
import { isService } from '../../explain/facts/report-focus.ts';
import { type DashboardData, dashboardOf } from '../dashboard/dashboard-data.ts';
import { faultEnd, withEnd } from '../../explain/facts/fault-window.ts';
import { faultRole } from '../../explain/facts/fault-role.ts';
import { type Headline } from '../../explain/facts/headline.ts';
import { datedHeadline } from '../../explain/trace/dated-headline.ts';
import { bandNodes, type Lane, lanesOf } from '../views/lanes.ts';
import { idleOptionalNodes } from '../../explain/facts/maelstrom-run.ts';
import { type MapData, mapOf } from '../map/map-data.ts';
import { pastEnds } from '../../explain/facts/past-ends.ts';
import { recordedWindowOf } from '../../explain/facts/recording.ts';
import { type Step, stepsOf } from '../../explain/trace/steps.ts';
import { witnessOperations } from '../../explain/facts/witness-operations.ts';
import { readerOf } from '../../explain/facts/trace-reader.ts';
import { hasPrograms } from '../../explain/base/programs.ts';
import { openingWindow } from './opening-window.ts';

export interface PageFault extends Pick<FaultOutcome, 'id' | 'text' | 'whole' | 'timing' | 'at' | 'effects'> {
  readonly until: Micros;
  /** The nodes on which the fault's band is drawn. */
  readonly nodes: readonly string[];
  readonly effective: boolean;
  /** The fault's role in the failure, such as `active` or `ended`. Empty if the run did not fail. */
  readonly part: string;
  readonly inForce: boolean;
  /** The index of the fault's colour. */
  readonly hue: number;
}

export interface PageData {
  readonly nodes: readonly string[];
  readonly lanes: readonly Lane[];
  readonly lanesOmitted: number;
  readonly end: Micros;
  /** The time window that the trace covers. Absent if it covers the whole run. */
  readonly recorded?: readonly [from: Micros, to: Micros];
  /** The time of the violation. Absent if all checks held. */
  readonly failedAt?: Micros;
  /** The initial time window of the diagram. */
  readonly opening: readonly [from: Micros, to: Micros];
  /** The row that is selected first, if it is not that of a step. */
  readonly focus?: number;
  readonly faults: readonly PageFault[];
  readonly steps: readonly Step[];
  /** The rows that the steps have in the replay, in a report without a trace whose steps come from a recorded run. */
  readonly stepRows?: readonly number[];
  /** The rows whose causal past is that of the violation. Absent without a violation or a trace, and for programs. */
  readonly pastEnds?: readonly number[];
  /** The ids of the operations in the violation. The last has the wrong response. */
  readonly contradiction: readonly number[];
  /** The rows that caused the steps. The diagram emphasises them. */
  readonly highlighted: readonly number[];
  readonly charts: Charts;
  /** Absent if traffic was not counted. */
  readonly map?: MapData;
  /** Absent unless the run is that of a service. */
  readonly dashboard?: DashboardData;
  /** The name of the leading check. Absent if all checks held. */
  readonly property?: string;
}

function faultOf(fault: FaultOutcome, i: number, result: RunResult, reported: Headline): PageFault {
  const { inForce, text: part } = faultRole(withEnd(fault, result), reported);
  return {
    id: fault.id,
    text: fault.text,
    ...(fault.whole === undefined ? {} : { whole: fault.whole }),
    ...(fault.timing === undefined ? {} : { timing: fault.timing }),
    at: fault.at,
    until: faultEnd(fault, result),
    nodes: bandNodes(fault, result),
    effective: fault.effects > 0,
    effects: fault.effects,
    part,
    inForce,
    hue: i % FAULT_HUES,
  };
}

/** The number of fault colours in the style sheet. */
export const FAULT_HUES = 6;

export function pageData(result: RunResult): PageData {
  // The report of an experiment has no map and no dashboard, because most of its run is a wait.
  if (result.experiment !== undefined) return { ...unmeasuredData(result), charts: chartsOf(result) };
  const map = mapOf(result);
  const dashboard = isService(result) ? dashboardOf(result) : undefined;
  return {
    ...unmeasuredData(result),
    charts: chartsOf(result, { requests: dashboard === undefined }),
    ...(map === undefined ? {} : { map }),
    ...(dashboard === undefined ? {} : { dashboard }),
  };
}

/** Returns the data that does not require a pass over all operations. */
export function unmeasuredData(result: RunResult): Omit<PageData, 'charts' | 'map' | 'dashboard'> {
  const reported = datedHeadline(result);
  const { verdict, at } = reported;
  const recorded = recordedWindowOf(result);
  const steps = stepsOf(result);
  const lanes = lanesOf(result, steps, at ?? result.engine.reached);
  return {
    nodes: result.trace?.nodes ?? result.nodes.map((node) => node.id),
    lanes,
    lanesOmitted: result.nodes.length - lanes.length - idleOptionalNodes(result).length,
    end: result.engine.reached,
    ...(recorded === undefined ? {} : { recorded }),
    ...(at === undefined ? {} : { failedAt: at }),
    opening: openingWindow(result, steps),
    faults: result.faults.map((fault, i) => faultOf(fault, i, result, reported)),
    steps,
    ...(result.trace &&
      verdict &&
      at !== undefined &&
      !hasPrograms(result) && { pastEnds: pastEnds(result.trace, verdict, at) }),
    contradiction: witnessOperations(verdict, result.operations).map((op) => op.id),
    highlighted: highlightedRows(result, steps),
    ...(verdict === undefined ? {} : { property: verdict.check }),
  };
}

/** Returns the last causes of each step. Those of an operation go back to its invocation. */
function highlightedRows(result: RunResult, steps: readonly Step[]): readonly number[] {
  if (result.trace === undefined) return [];
  const reader = readerOf(result.trace);
  const rows = new Set<number>();
  for (const step of steps) {
    if (step.row === 0 || !['operation', 'event', 'phase', 'violation'].includes(step.kind)) continue;
    const since = result.operations[step.operation ?? -1]?.invokedAt;
    const chain = reader.causes(step.row, since === undefined ? 4 : 40);
    for (const row of chain) if (since === undefined || reader.row(row).at >= since) rows.add(row);
  }
  return [...rows].sort((a, b) => a - b);
}
