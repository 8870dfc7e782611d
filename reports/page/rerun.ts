/** Replays the recorded run in the browser, reports whether the digest matches, and then enables what-if editing. */
import type { Repro } from '../../sim/run/repro.ts';
import type { Inevitability } from '../../sim/search/results/inevitability.ts';
import type { NecessityRow } from '../../sim/search/shrinking/necessity.ts';
import type { TraceOptions } from '../../sim/trace/trace.ts';
import type { PageData } from '../html/page-data.ts';
import type { Sections } from '../html/sections.ts';
import { planOf } from '../views/plan.ts';
import { length } from '../../explain/base/quantity.ts';
import type { PageTrace } from '../packing/trace-columns.ts';
import { element } from './elements.ts';
import { embedded } from './embedded.ts';
import { showEmbeddedStates } from './embedded-states.ts';
import type { Engine } from './engine-client.ts';
import type { Outcome, DisplayData } from './engine/messages.ts';
import { InevitabilityPane } from './inevitability.ts';
import type { Panes } from './panes.ts';
import { WhatIf } from './what-if.ts';
import { StatePane } from './state-pane.ts';
import { writeSections } from './sections.ts';

export interface RerunParts {
  readonly engine: Engine;
  readonly panes: Panes;
  /** The sections as they were originally written. */
  readonly parts: Sections;
  /** The embedded trace, or undefined if the replay has to record it. */
  readonly trace: PageTrace | undefined;
}

export async function rerun({ engine, panes, parts, trace }: RerunParts): Promise<void> {
  const repro = embedded<Repro>('orrery-repro');
  if (repro === undefined) return;
  const record = embedded<TraceOptions>('engine-record') ?? {};
  const page = panes.stage.page;
  showStatus('Replaying in the browser …', 'quiet');
  try {
    const show = trace === undefined;
    const plan = planOf(repro);
    const steps = page.stepRows && page.steps.map((step, i) => ({ ...step, row: page.stepRows?.[i] ?? 0 }));
    const { outcome, shown } = await engine.ask<'run'>({
      name: 'run',
      which: 'recorded',
      plan,
      record,
      show,
      ...(steps && { steps }),
      ...(page.property !== undefined && { leadingCheck: page.property }),
    });
    const equal = notify(outcome, repro);
    const findings = embedded<Findings>('findings') ?? {};
    const whole = equal && shown !== undefined ? completed(parts, shown.parts, findings) : parts;
    if (trace === undefined && equal && shown !== undefined) {
      writeSections(whole);
      showMade(panes, shown);
    }
    if (equal) new StatePane(engine, panes);
    else await showEmbeddedStates(panes);
    const restore = (): DisplayData => recordedRun(page, shown?.page, whole, trace ?? shown?.trace);
    const say = (text?: string, className = ''): void =>
      text === undefined ? void notify(outcome, repro) : showStatus(text, className);
    const { necessity = [], inevitability } = findings;
    const known = new Map(necessity.map(({ id, without }) => [id, without]));
    const timings = new Map([...necessity, ...page.faults].flatMap(({ id, timing }) => (timing ? [[id, timing]] : [])));
    new WhatIf({ engine, panes, repro, record, outcome, known, timings, restore, showStatus: say });
    const jump = (at: number): void => panes.store.reveal(at);
    if (equal) new InevitabilityPane({ engine, plan, page: shown?.page ?? page, found: inevitability, jump });
  } catch (error) {
    showStatus(`The run cannot be replayed in the browser: ${(error as Error).message}`, 'mark violated');
    panes.store.edits = '';
    document.body.dataset['run'] = 'recorded';
    await showEmbeddedStates(panes);
  }
}

/** The analysis results that are embedded in the report. */
interface Findings {
  readonly necessity?: readonly NecessityRow[];
  readonly inevitability?: Inevitability;
}

const recordedRun = (
  page: PageData,
  made: PageData | undefined,
  parts: Sections,
  trace: PageTrace | undefined,
): DisplayData => ({ page: made ?? page, parts, ...(trace === undefined ? {} : { trace }) });

/**
 * Prefers the sections from the replay, which may be more detailed. Keeps the original fault table if it has a search's
 * necessity results.
 */
const completed = (written: Sections, made: Sections, { necessity }: Findings): Sections =>
  necessity === undefined ? made : { ...made, faults: written.faults };

/** Displays the replay's trace in a report that has none embedded. */
function showMade(panes: Panes, { page, trace }: DisplayData): void {
  const { stage, store } = panes;
  stage.show('recorded', page, trace);
  // The row of an address with edits belongs to the edited run.
  if (store.edits !== '' || !store.restore(stage.trace.at.length)) {
    store.start(page);
    store.instant = page.map?.opening;
    store.show(page.opening[0], page.opening[1]);
  }
  panes.renew();
}

function notify({ digest, elapsedMs }: Outcome, recorded: Repro): boolean {
  const took = length(Math.round(elapsedMs * 1000));
  if (digest === recorded.digest) {
    showStatus(`✓ Replayed in the browser: digest matches (${took})`, 'mark held');
    return true;
  }
  const differs = `the replay in the browser has digest ${digest}, but the recording has ${recorded.digest}`;
  showStatus(`✗ NOT REPRODUCED: ${differs}`, 'mark violated');
  return false;
}

function showStatus(text: string, className: string): void {
  const statusLine = element('rerun-said', HTMLElement);
  if (statusLine === undefined) return;
  statusLine.textContent = text;
  statusLine.className = className;
}
