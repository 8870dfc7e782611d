/** What-if editing. It turns the user's edits into a plan, runs the plan and displays the result. */
import type { Repro } from '../../sim/run/repro.ts';
import type { TraceOptions } from '../../sim/trace/trace.ts';
import {
  describeEdits,
  editsBetween,
  faultsOf,
  parseFieldInput,
  withEdits,
  withFaultField,
  withFaultSwitched,
  withWindow,
  type Edits,
} from '../views/plan-edits.ts';
import { ConfigError } from '../../sim/base/errors.ts';
import { durationText, parseDuration } from '../../sim/base/time.ts';
import { necessityTitle } from '../../explain/facts/fault-role.ts';
import type { PageData } from '../html/page-data.ts';
import { type Plan, planOf } from '../views/plan.ts';
import { makeElement } from './elements.ts';
import type { Engine } from './engine-client.ts';
import type { EngineResponse, CheckOutcome, Outcome, ParamForm, DisplayData, RunKind } from './engine/messages.ts';
import { faultTable } from './fault-table.ts';
import { button, field, isTypingIn } from './forms.ts';
import { findNecessity } from './necessity.ts';
import type { Panes } from './panes.ts';
import { writeSections } from './sections.ts';
import { describeChange, comparison, showHeadline } from './run-comparison.ts';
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
  readonly restore: () => DisplayData;
  /** Updates the status line. Without arguments, it shows the result of replaying the original run. */
  showStatus(text?: string, className?: string): void;
}

type Changed = EngineResponse<'run'>;

const HINT = 'What if? Disable a fault, or move it here or in the diagram, to rerun the simulation with that change.';

const RUNNING = 'Running with your changes …';
const STOPPED = 'The run with your changes was stopped.';
const FAILED = 'The run with your changes failed to execute. See the error below the faults.';

/** The end of the run with the current edits. It has neither an outcome nor an error if the user stopped it. */
interface Attempt {
  readonly changed?: Changed;
  readonly comparison?: HTMLElement;
  readonly error?: string;
}

/**
 * The edits are stored once, in `store.edits`. Any change of them discards the attempt, so a verdict is never shown with
 * other inputs than its own.
 */
export class WhatIf {
  readonly #parts: WhatIfOptions;
  readonly #base: Plan;
  readonly #recorded: PageData;
  readonly #open = new Set<string>();
  /** The recorded plan, with the faults that the edited parameters give it. */
  #unedited: Plan;
  /** The edits that were last acted on. */
  #key = '';
  #attempt: Attempt | undefined;
  #forms: readonly ParamForm[] = [];
  #without: ReadonlyMap<string, CheckOutcome> | undefined;
  #isRunning = false;

  constructor(parts: WhatIfOptions) {
    const { panes } = parts;
    this.#parts = parts;
    this.#base = this.#unedited = planOf(parts.repro);
    this.#recorded = panes.stage.page;
    panes.onWindow((id, at, until) => this.#change(withWindow(this.#now, id, at, until)));
    panes.store.onChange(() => this.#follow());
    for (const remedy of document.querySelectorAll<HTMLElement>('#remedies button')) {
      const { param = '', value } = remedy.dataset;
      remedy.hidden = false;
      remedy.addEventListener('click', () =>
        this.#change({ ...this.#now, params: { ...this.#base.params, [param]: value } }),
      );
    }
    this.#follow();
    void this.#begin();
  }

  async #begin(): Promise<void> {
    const { params } = await this.#parts.engine.ask<'describe'>({ name: 'describe', scenario: this.#base.scenario });
    this.#forms = params;
    this.#draw();
    // The forms have changed the available space.
    this.#parts.panes.fit();
    const { engine, outcome, repro, known } = this.#parts;
    const { property } = this.#recorded;
    if (property === undefined || outcome.status !== 'violated' || outcome.digest !== repro.digest) return;
    const found = (without: ReadonlyMap<string, CheckOutcome>): void => {
      this.#without = new Map(without);
      this.#drawFaults();
    };
    await findNecessity({ engine, plan: this.#base, property, events: outcome.events, known, found });
    this.#parts.panes.fit();
  }

  get #now(): Plan {
    return withEdits(this.#unedited, parseEdits(this.#key));
  }

  get #edits(): readonly string[] {
    const durations = this.#forms.filter(({ kind }) => kind === 'duration').map(({ name }) => name);
    return describeEdits(this.#unedited, this.#now, durations);
  }

  #change(plan: Plan): void {
    const edits = JSON.stringify(editsBetween(this.#unedited, plan));
    this.#parts.panes.store.edit(edits === '{}' ? '' : edits);
    this.#follow();
  }

  /** Acts on the edits in the store, which the address can change too. */
  #follow(): void {
    const { edits } = this.#parts.panes.store;
    if (edits === this.#key) return;
    this.#key = edits;
    this.#attempt = undefined;
    if (edits === '') {
      this.#unedited = this.#base;
      this.#stage('recorded', this.#parts.restore());
    }
    void this.#run();
    this.#draw();
  }

  /** Runs the latest edits, and skips any that they have superseded. */
  async #run(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (this.#key !== '' && this.#attempt === undefined) {
      const key = this.#key;
      await this.#try(key).catch(({ message }: Error) => {
        if (key === this.#key) this.#attempt ??= { error: message };
        this.#draw();
      });
    }
    this.#isRunning = false;
  }

  async #try(key: string): Promise<void> {
    const { engine, record, outcome, panes } = this.#parts;
    const edits = parseEdits(key);
    const { params } = withEdits(this.#base, edits);
    const faults = edits.params && (await engine.ask<'schedule'>({ name: 'schedule', plan: this.#base, params }));
    const unedited = { ...this.#base, ...faults };
    const plan = withEdits(unedited, edits);
    const changed = await engine.ask<'run'>({ name: 'run', which: 'changed', plan, record, show: true });
    const { divergence } = await engine.ask<'compare'>({ name: 'compare' });
    if (key !== this.#key || this.#attempt !== undefined) return;
    this.#unedited = unedited;
    const show = (row: number): void => panes.list.go(row);
    const compared = { recorded: outcome, changed: changed.outcome, edits: this.#edits, divergence, show };
    this.#attempt = { changed, comparison: comparison(compared) };
    const { from, to } = panes.store.view;
    const diverged = divergence?.second;
    const inView = diverged !== undefined && diverged.at >= from && diverged.at <= to;
    this.#stage('changed', changed.shown as DisplayData, inView ? diverged.row : undefined);
    this.#draw();
  }

  /** Displays a run without moving the time window, so that the user can see what changed there. */
  #stage(which: RunKind, shown: DisplayData, row?: number): void {
    const { panes } = this.#parts;
    panes.stage.show(which, shown.page, shown.trace);
    writeSections(shown.parts);
    panes.store.setEnd(shown.page.end);
    if (!panes.store.restore(panes.stage.trace.at.length)) panes.store.start(shown.page, row);
    panes.renew();
  }

  /** Renders the verdict, the fault table and the forms for the current edits. */
  #draw(): void {
    const { outcome, showStatus } = this.#parts;
    const attempt = this.#attempt;
    const changed = attempt?.changed?.outcome;
    const label = changed && describeChange(outcome, changed);
    const reason = attempt === undefined ? RUNNING : attempt.error === undefined ? STOPPED : FAILED;
    document.body.dataset['run'] = this.#key === '' ? 'recorded' : changed === undefined ? 'outdated' : 'changed';
    if (this.#key === '') showHeadline(undefined);
    else showHeadline(label ?? { text: reason, look: 'undecided' }, changed, this.#edits);
    if (this.#key === '') showStatus();
    else if (label === undefined) showStatus(reason, 'quiet');
    else showStatus(`Showing the run with your changes: ${label.text}`, `mark ${label.look}`);
    this.#drawFaults();
    const root = document.getElementById('past');
    if (root === null) return;
    // A new form would discard what the user is typing.
    const form = isTypingIn(root) ? (root.lastElementChild as HTMLElement) : root.appendChild(this.#details());
    const open = root.querySelector('details')?.open === true;
    while (form.previousElementSibling !== null) form.previousElementSibling.remove();
    form.toggleAttribute('open', open);
    form.before(...this.#pastChildren());
  }

  #drawFaults(): void {
    const base = this.#unedited;
    const frame = faultsOf(base).length === 0 ? undefined : tableFrame();
    if (frame === undefined || isTypingIn(frame)) return;
    const isEdited = this.#key !== '';
    const table = faultTable({
      base,
      now: this.#now,
      outcomes: this.#parts.panes.stage.page.faults,
      recorded: this.#recorded.faults,
      ...(this.#recorded.failedAt === undefined ? {} : { partTitle: 'at the failure' }),
      ...(this.#without === undefined ? {} : { without: this.#without }),
      withoutTitle: isEdited ? 'recorded run without it' : 'without it',
      timings: isEdited ? new Map() : this.#parts.timings,
      open: this.#open,
      toggle: (id) => {
        if (!this.#open.delete(id)) this.#open.add(id);
        this.#drawFaults();
      },
      switched: (id, on) => this.#change(withFaultSwitched(this.#now, base, id, on)),
      changed: (id, name, value) => this.#change(withFaultField(this.#now, id, name, value)),
    });
    frame.replaceChildren(table);
    const title = document.getElementById('faults-title');
    if (title === null) return;
    if (isEdited) title.textContent = 'Faults';
    else if (this.#without?.size === faultsOf(base).length)
      title.textContent = necessityTitle(
        [...this.#without.values()],
        title.dataset['withoutAll'] as CheckOutcome | undefined,
      );
  }

  #pastChildren(): HTMLElement[] {
    if (this.#key === '') return faultsOf(this.#base).length > 0 ? [makeElement('p', 'quiet hint', HINT)] : [];
    const { changed, comparison: compared, error } = this.#attempt ?? {};
    const bar = makeElement('div', 'tools');
    if (this.#attempt === undefined) bar.append(button('Stop', () => this.#stop()));
    else if (changed === undefined && error === undefined) bar.append(button('Run again', () => this.#again()));
    bar.append(button('Reset to the recorded run', () => this.#change(this.#unedited)));
    if (changed !== undefined) bar.append(button('Download as a repro file', () => this.#download(changed.repro)));
    return [...(error === undefined ? [] : [makeElement('p', 'warning', error)]), ...(compared ? [compared] : []), bar];
  }

  /** Cancels the run. This discards the worker's results, so the original run is replayed for later requests. */
  #stop(): void {
    const { engine, record } = this.#parts;
    this.#attempt = {};
    engine.stop();
    // A further stop cancels this replay, and starts another.
    engine.ask<'run'>({ name: 'run', which: 'recorded', plan: this.#base, record, show: false }).catch(() => {});
    this.#draw();
  }

  #again(): void {
    this.#attempt = undefined;
    void this.#run();
    this.#draw();
  }

  #download(repro: Repro): void {
    const { file, code } = this.#parts.repro;
    const whole = { ...repro, ...(file === undefined ? {} : { file }), ...(code === undefined ? {} : { code }) };
    download(`${repro.scenario}-changed.repro.json`, `${JSON.stringify(whole, null, 2)}\n`);
  }

  /** Renders the form for the seed and the parameters. */
  #details(): HTMLElement {
    const details = makeElement('details', 'seed-and-parameters');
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

const parseEdits = (text: string): Edits => (text === '' ? {} : (JSON.parse(text) as Edits));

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
