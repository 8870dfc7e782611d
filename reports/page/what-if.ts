/** What-if editing. It turns the user's edits into a plan, runs the plan and displays the result. */
import type { Repro } from '../../sim/run/repro.ts';
import type { TraceOptions } from '../../sim/trace/trace.ts';
import {
  describeEdits,
  faultsOf,
  parseFieldInput,
  withFaultField,
  withFaultSwitched,
  withWindow,
} from '../views/plan-edits.ts';
import { ConfigError } from '../../sim/base/errors.ts';
import { durationText, parseDuration } from '../../sim/base/time.ts';
import { necessityTitle } from '../../explain/facts/fault-role.ts';
import type { PageData } from '../html/page-data.ts';
import { type Plan, planOf } from '../views/plan.ts';
import { failureRow } from './controls.ts';
import { makeElement } from './elements.ts';
import type { Engine } from './engine-client.ts';
import type { EngineResponse, CheckOutcome, Outcome, ParamForm, DisplayData, RunKind } from './engine/messages.ts';
import { faultTable } from './fault-table.ts';
import { button, field } from './forms.ts';
import { findNecessity } from './necessity.ts';
import type { Panes } from './panes.ts';
import { writeSections } from './sections.ts';
import { describeChange, comparison } from './run-comparison.ts';
import { download } from './download.ts';

export interface WhatIfOptions {
  readonly engine: Engine;
  readonly panes: Panes;
  readonly repro: Repro;
  readonly record: TraceOptions;
  /** The outcome of replaying the original run in the browser. */
  readonly outcome: Outcome;
  /** The known outcomes of the original run without each fault. */
  readonly known: ReadonlyMap<string, CheckOutcome>;
  /** The step that each fault follows in the original run, where it matters. */
  readonly timings: ReadonlyMap<string, string>;
  /** Returns the original run for display. */
  readonly restore: () => Promise<DisplayData>;
  /** Updates the status line. */
  showStatus(text: string, className: string): void;
}

type Changed = EngineResponse<'run'>;

const HINT = 'What if? Disable a fault, or move it here or in the diagram, to rerun the simulation with that change.';

export class WhatIf {
  readonly #parts: WhatIfOptions;
  readonly #base: Plan;
  readonly #recorded: PageData;
  readonly #open = new Set<string>();
  #now: Plan;
  #forms: readonly ParamForm[] = [];
  #changed: Changed | undefined;
  #comparison: HTMLElement | undefined;
  #error: string | undefined;
  #without: ReadonlyMap<string, CheckOutcome> | undefined;
  #running = false;
  #next: Plan | undefined;

  constructor(parts: WhatIfOptions) {
    this.#parts = parts;
    this.#base = this.#now = planOf(parts.repro);
    this.#recorded = parts.panes.stage.page;
    parts.panes.onWindow((id, at, until) => this.#change(withWindow(this.#now, id, at, until)));
    void this.#begin();
  }

  async #begin(): Promise<void> {
    const { params } = await this.#parts.engine.ask<'describe'>({ name: 'describe', scenario: this.#base.scenario });
    this.#forms = params;
    this.draw();
    // The forms have changed the available space.
    this.#parts.panes.fit();
    const { engine, outcome, repro, known } = this.#parts;
    const { property } = this.#recorded;
    if (property === undefined || outcome.status !== 'violated' || outcome.digest !== repro.digest) return;
    const found = (without: ReadonlyMap<string, CheckOutcome>): void => {
      this.#without = new Map(without);
      // A new table would discard what the user is typing.
      if (!document.activeElement?.matches('#faults input[name]')) this.#drawFaults();
    };
    await findNecessity({ engine, plan: this.#base, property, events: outcome.events, known, found });
    this.#parts.panes.fit();
  }

  get #edits(): readonly string[] {
    const durations = this.#forms.filter(({ kind }) => kind === 'duration').map(({ name }) => name);
    return describeEdits(this.#base, this.#now, durations);
  }

  #change(plan: Plan): void {
    this.#now = plan;
    if (this.#edits.length === 0) {
      void this.#reset();
      return;
    }
    this.#next = plan;
    this.draw();
    if (!this.#running) void this.#run();
  }

  /** Runs the latest plan and skips any that it superseded. */
  async #run(): Promise<void> {
    const { engine, record, showStatus } = this.#parts;
    this.#running = true;
    while (this.#next !== undefined) {
      const plan = this.#next;
      this.#next = undefined;
      showStatus('Running with your changes …', 'quiet');
      this.draw();
      try {
        const changed = await engine.ask<'run'>({ name: 'run', which: 'changed', plan, record, show: true });
        const { divergence } = await engine.ask<'compare'>({ name: 'compare' });
        if (this.#next === undefined) this.#show(changed, divergence);
      } catch (error) {
        this.#fail((error as Error).message);
      }
    }
    this.#running = false;
    this.draw();
  }

  #show(changed: Changed, divergence: EngineResponse<'compare'>['divergence']): void {
    const { panes, outcome, showStatus } = this.#parts;
    this.#changed = changed;
    this.#error = undefined;
    const show = (row: number): void => panes.list.go(row);
    this.#comparison = comparison({
      recorded: outcome,
      changed: changed.outcome,
      edits: this.#edits,
      divergence,
      show,
    });
    const { store } = panes;
    const diverged = divergence?.second;
    const inView = diverged !== undefined && diverged.at >= store.view.from && diverged.at <= store.view.to;
    if (changed.shown !== undefined) this.#stage('changed', changed.shown, inView ? diverged.row : undefined);
    const { text, look } = describeChange(outcome, changed.outcome);
    showStatus(`Showing the run with your changes: ${text}`, `mark ${look}`);
  }

  /** Displays a run without moving the time window, so that the user can see what changed there. */
  #stage(which: RunKind, shown: DisplayData, row = failureRow(shown.page)): void {
    const { stage, store } = this.#parts.panes;
    stage.show(which, shown.page, shown.trace);
    writeSections(shown.parts);
    store.row = row;
    this.#parts.panes.renew();
  }

  #fail(message: string): void {
    this.#error = message;
    this.#parts.showStatus(
      'The run with your changes failed to execute. See the error below the faults.',
      'mark violated',
    );
  }

  async #reset(): Promise<void> {
    this.#now = this.#base;
    this.#next = undefined;
    this.#changed = this.#comparison = this.#error = undefined;
    this.#stage('recorded', await this.#parts.restore());
    this.draw();
  }

  /** Renders the fault table and the forms for the current edits. */
  draw(): void {
    this.#drawFaults();
    const root = document.getElementById('past');
    if (root === null) return;
    const focused = document.activeElement instanceof HTMLElement ? document.activeElement.getAttribute('name') : null;
    root.replaceChildren(...this.#pastChildren());
    if (focused !== null && focused !== '') document.getElementsByName(focused)[0]?.focus();
  }

  #drawFaults(): void {
    if (faultsOf(this.#base).length === 0) return;
    const frame = tableFrame();
    if (frame === undefined) return;
    const { page } = this.#parts.panes.stage;
    const focused = document.activeElement instanceof HTMLElement ? { ...document.activeElement.dataset } : {};
    const table = faultTable({
      base: this.#base,
      now: this.#now,
      outcomes: page.faults,
      recorded: this.#recorded.faults,
      ...(this.#recorded.failedAt === undefined ? {} : { partTitle: 'at the failure' }),
      ...(this.#without === undefined ? {} : { without: this.#without }),
      timings: this.#edits.length === 0 ? this.#parts.timings : new Map(),
      open: this.#open,
      toggle: (id) => {
        if (!this.#open.delete(id)) this.#open.add(id);
        this.draw();
      },
      switched: (id, on) => this.#change(withFaultSwitched(this.#now, this.#base, id, on)),
      changed: (id, name, value) => this.#change(withFaultField(this.#now, id, name, value)),
    });
    frame.replaceChildren(table);
    this.#title();
    for (const name of ['fault', 'edit'] as const) {
      const id = focused[name];
      if (id !== undefined) table.querySelector<HTMLElement>(`[data-${name}="${CSS.escape(id)}"]`)?.focus();
    }
  }

  /** Sets the heading to `Faults: 2 of 6 are needed …` once the outcome is known for every fault. */
  #title(): void {
    const title = document.getElementById('faults-title');
    const all = faultsOf(this.#base).length;
    if (title === null || this.#without?.size !== all) return;
    title.textContent = necessityTitle(
      [...this.#without.values()],
      title.dataset['withoutAll'] as CheckOutcome | undefined,
    );
  }

  #pastChildren(): HTMLElement[] {
    const children: HTMLElement[] = [];
    if (this.#error !== undefined) children.push(makeElement('p', 'warning', this.#error));
    if (this.#running) children.push(this.#under());
    else if (this.#comparison !== undefined) children.push(this.#comparison);
    if (this.#edits.length > 0) children.push(this.#buttons());
    else if (faultsOf(this.#base).length > 0) children.push(makeElement('p', 'quiet hint', HINT));
    children.push(this.#details());
    return children;
  }

  #under(): HTMLElement {
    const line = makeElement('p', 'quiet', 'Running … ');
    line.append(button('Stop', () => void this.#stop()));
    return line;
  }

  /** Cancels the run. This discards the worker's results, so the original run is replayed for later requests. */
  async #stop(): Promise<void> {
    const { engine, record } = this.#parts;
    this.#next = undefined;
    engine.stop();
    await engine.ask<'run'>({ name: 'run', which: 'recorded', plan: this.#base, record, show: false });
  }

  #buttons(): HTMLElement {
    const bar = makeElement('div', 'tools');
    bar.append(button('Reset to the recorded run', () => void this.#reset()));
    const { repro } = this.#changed ?? {};
    if (repro !== undefined && !this.#running) {
      const { file, code } = this.#parts.repro;
      const whole = { ...repro, ...(file === undefined ? {} : { file }), ...(code === undefined ? {} : { code }) };
      const name = `${repro.scenario}-changed.repro.json`;
      bar.append(button('Download as a repro file', () => download(name, `${JSON.stringify(whole, null, 2)}\n`)));
    }
    return bar;
  }

  /** Renders the form for the seed and the parameters. */
  #details(): HTMLElement {
    const details = makeElement('details', 'seed-and-parameters');
    details.open = document.querySelector<HTMLDetailsElement>('.seed-and-parameters')?.open === true;
    details.append(makeElement('summary', '', 'Seed and parameters'));
    const frame = makeElement('div', 'form');
    frame.append(
      field({
        label: 'seed',
        name: 'past.seed',
        value: this.#now.seed,
        kind: 'text',
        changed: (seed) => this.#change({ ...this.#now, seed }),
      }),
      ...this.#forms.map((form) => this.#paramField(form)),
    );
    details.append(frame);
    return details;
  }

  #paramField({ name, kind, doc, choices }: ParamForm): HTMLElement {
    const value = this.#now.params[name];
    const text = kind === 'duration' && typeof value === 'number' ? durationText(value) : String(value);
    const read = (word: string): unknown =>
      kind === 'duration'
        ? durationOf(word)
        : kind === 'text' || kind === 'choice'
          ? word
          : parseFieldInput(word, this.#base.params[name]);
    return field({
      label: name,
      name: `past.${name}`,
      value: text,
      kind: kind === 'flag' ? 'flag' : choices === undefined ? 'text' : 'choice',
      ...(choices === undefined ? {} : { choices }),
      doc,
      changed: (word) => this.#change({ ...this.#now, params: { ...this.#now.params, [name]: read(word) } }),
    });
  }
}

/** Parses a duration into µs. Invalid input is passed on unchanged, so that the simulator reports the error. */
function durationOf(word: string): unknown {
  try {
    return parseDuration(/^\d+(\.\d+)?$/.test(word.trim()) ? `${word.trim()}s` : word, 'duration');
  } catch (error) {
    if (error instanceof ConfigError) return word;
    throw error;
  }
}

/** Returns the container of the fault table. It is created if the displayed run has no faults. */
function tableFrame(): Element | undefined {
  const section = document.getElementById('faults');
  const found = section?.querySelector('.table-frame');
  if (section === null || found instanceof Element) return found ?? undefined;
  const frame = makeElement('div', 'table-frame');
  section.querySelector('p')?.remove();
  section.append(frame);
  return frame;
}
