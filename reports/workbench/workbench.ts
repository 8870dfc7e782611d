/** The workbench. The YAML text is the single source of truth, and all other panes show the result of running it. */
import { html } from '../base/markup.ts';
import { summaryTable } from '../summary/table-markup.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { Design, Problem } from '../../design/core/design.ts';
import type { MapData } from '../map/map-data.ts';
import { Editor, type Lines } from './editor/editor.ts';
import { setHtml, setText, byId } from './elements.ts';
import { FieldsPane } from './fields-pane.ts';
import { RemediesPane } from './remedies-pane.ts';
import { RunStatus } from './run-status.ts';
import { SearchPane } from './search-pane.ts';
import { faultDurationFor, MapStage, type MapSelection } from './map-stage.ts';
import type { Control, NamedDocument, Outcome, WorkerMessage } from './messages.ts';
import { checksMarkup, variantsMarkup, verdictText, verdictTone, warningsMarkup } from './checks-table.ts';
import { encodeShareLink } from './share.ts';
import { designSchema, Simulator } from './simulator.ts';
import { narrationAt } from './narration.ts';
import { TimePane } from './time-pane.ts';
import { headlineMarkup, leadingCheck, openingTime } from './violation.ts';
import { clock } from './format.ts';
import { withFault, withFinding, type Edit } from './write-fault.ts';
import { withField } from './write-field.ts';

/** The debounce delay after a keystroke, in milliseconds. */
const PAUSE = 350;
/** A run that takes longer than this, in milliseconds, shows its progress and replaces the earlier map with its own. */
const SLOW = 400;

interface Shown {
  readonly text: string;
  readonly design: Design;
  readonly variants: number;
  readonly outcomes: readonly Outcome[];
  /** The reason why the design's fix could not run. */
  readonly fixError?: string;
}

export class Workbench {
  readonly #simulator = new Simulator();
  readonly #editor = new Editor(byId('editor'), () => this.#edited(), designSchema);
  readonly #status = new RunStatus({
    goTo: (problem) => this.#editor.goTo(problem),
    stop: () => {
      this.#cancel();
      this.#status.say('The run was stopped. Edit the design to run it again.');
      if (!this.#isFresh) setText(byId('fare'), 'The run was stopped.');
    },
  });
  readonly #map = new MapStage({
    select: (chosen) => this.#select(chosen),
    redraw: () => this.#draw(),
    strike: (fault) => {
      if (this.#shown === undefined) return;
      const { text, design } = this.#shown;
      const lasts = faultDurationFor(design.run);
      const at = Math.min(Math.round(this.#at / 1e5) * 1e5, design.run - lasts);
      this.#write(withFault(text, design, { ...fault, at, for: lasts }), at + lasts / 2);
    },
  });
  readonly #time = new TimePane({
    moveTo: (at) => {
      this.#at = at;
      this.#draw();
    },
    select: (name) => this.#select(name === undefined ? undefined : { name }),
  });
  readonly #hunt = new SearchPane({
    document: () => (this.#isFresh ? this.#document : undefined),
    use: (faults, seed) => {
      const [first] = faults;
      if (this.#shown === undefined || first === undefined) return;
      this.#write(withFinding(this.#shown.text, this.#shown.design, faults, seed), first.at + first.for / 2);
    },
  });
  readonly #remedies = new RemediesPane({
    document: () => (this.#isFresh ? this.#document : undefined),
    apply: (edit) => this.#write(edit, this.#at),
  });
  readonly #fields = new FieldsPane((control, value) => {
    const edit = withField(this.#editor.text, control, value);
    if (edit === undefined) return this.#status.say(`\`${control.key}\` cannot be set here. Change it in the editor.`);
    this.#editor.replace(edit.from, edit.until, edit.text);
    this.#run();
  });
  /** The controls of the last valid design. They stay after an invalid value, so that the user can correct it. */
  #controls: readonly Control[] = [];
  #file: Omit<NamedDocument, 'text'> = { file: 'design.yaml', name: 'design' };
  #shown: Shown | undefined;
  /** The map of a design whose run has not finished. */
  #sketch: MapData | undefined;
  #variant = 0;
  /** The violated check that the user chose for the headline and the first chart. */
  #check: string | undefined;
  #at: Micros = 0;
  #chosen: MapSelection | undefined;
  #waiting: ReturnType<typeof setTimeout> | undefined;
  #slow: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    byId('promises').addEventListener('click', ({ target }) => {
      const { at, check } = (target as HTMLElement).closest<HTMLElement>('[data-at]')?.dataset ?? {};
      if (at === undefined) return;
      this.#check = check;
      this.#moveTo(Number(at));
    });
    byId('variants').addEventListener('click', ({ target }) => {
      const variant = (target as HTMLElement).closest<HTMLElement>('[data-variant]')?.dataset['variant'];
      if (variant === undefined) return;
      this.#variant = Number(variant);
      this.#draw();
    });
    byId('share').addEventListener('click', () => void this.#share());
    byId('save').addEventListener('click', () => this.#save());
    byId('undo').addEventListener('click', () => this.#editor.undo());
  }

  get #document(): NamedDocument {
    return { ...this.#file, text: this.#editor.text };
  }

  /** True if the displayed result matches the current text. */
  get #isFresh(): boolean {
    return this.#shown?.text === this.#editor.text;
  }

  open({ file, name, text }: NamedDocument): void {
    this.#file = { file, name };
    this.#shown = undefined;
    this.#sketch = undefined;
    this.#variant = 0;
    this.#check = undefined;
    this.#select(undefined);
    this.#map.reset();
    document.body.classList.add('no-result');
    for (const id of ['verdict', 'clock', 'struck', 'why', 'stale-reads']) setText(byId(id), '');
    setHtml(byId('headline'), '');
    setText(byId('question'), file);
    setText(byId('fare'), 'Starting the simulator …');
    byId('now').className = '';
    this.#time.stop();
    this.#hunt.clear();
    this.#editor.open(text);
    const label = document.getElementById('file');
    if (label !== null) setText(label, file);
    this.#run();
  }

  #edited(): void {
    this.#cancel();
    this.#hunt.clear();
    this.#remedies.clear();
    this.#waiting = setTimeout(() => this.#run(), PAUSE);
  }

  #cancel(): void {
    clearTimeout(this.#waiting);
    clearTimeout(this.#slow);
    this.#simulator.stop();
    this.#status.showProgress(false);
  }

  /** Applies an edit, runs the design immediately, and moves to a time at which the change is visible. */
  #write({ from, until, text }: Edit, at: Micros): void {
    if (!this.#isFresh) return;
    this.#time.stop();
    this.#editor.replace(from, until, text);
    this.#at = at;
    this.#run();
  }

  #run(): void {
    this.#cancel();
    this.#remedies.clear();
    const began = performance.now();
    const document = this.#document;
    let next: Shown | undefined;
    let warnings: readonly Problem[] = [];
    this.#status.say('Running …');
    const receive = (message: WorkerMessage): void => {
      if (message.kind === 'read') {
        next = { text: document.text, design: message.design, variants: message.variants, outcomes: [] };
        warnings = message.warnings;
        this.#parsed(message);
      }
      if (message.kind === 'progress') this.#status.setProgress(message.fraction, message.variant, next?.variants ?? 1);
      if (message.kind === 'failed') this.#fail(message.message);
      if (message.kind === 'invalid fix' && next !== undefined) this.#show({ ...next, fixError: message.message });
      if (message.kind === 'outcome' && next !== undefined) {
        next = { ...next, outcomes: [...next.outcomes, message.outcome] };
        this.#show(next);
        const took = ((performance.now() - began) / 1_000).toFixed(1);
        const [{ seed, digest, map }] = next.outcomes as [Outcome];
        this.#status.say(`${clock(map.end, map.end)} simulated in ${took} s. Seed ${seed}, digest ${digest}`, warnings);
      }
      if (message.kind !== 'done') return;
      this.#cancel();
      window.document.documentElement.dataset['ready'] = 'true';
    };
    void this.#simulator.ask({ kind: 'run', document }, receive);
  }

  /** Shows the errors of the design, or its map if the result does not follow soon. */
  #parsed({
    design,
    problems,
    warnings,
    sketch,
    variants,
    controls,
  }: Extract<WorkerMessage, { readonly kind: 'read' }>): void {
    this.#editor.showProblems(problems, warnings);
    if (sketch === undefined) {
      this.#fail('');
      this.#status.listProblems(problems);
      return;
    }
    this.#controls = controls;
    this.#fields.show(controls, this.#chosen?.name);
    const earlier = this.#shown;
    const showSketch = (): void => {
      document.body.classList.remove('stale');
      this.#sketch = sketch;
      setText(byId('question'), design.question);
      if (earlier === undefined) setText(byId('fare'), 'Running …');
      this.#draw();
    };
    if (earlier === undefined) showSketch();
    this.#status.setProgress(0, 0, variants);
    this.#slow = setTimeout(() => {
      this.#status.showProgress(true);
      if (this.#shown === earlier) showSketch();
    }, SLOW);
  }

  #show(shown: Shown): void {
    const [first] = shown.outcomes;
    if (this.#shown === undefined && first !== undefined) this.#at = openingTime(first, shown.design);
    this.#remedies.offer(first?.promises.some(({ status }) => status !== 'held') === true);
    this.#shown = shown;
    this.#sketch = undefined;
    document.body.classList.remove('stale', 'no-result');
    this.#draw();
  }

  #fail(message: string): void {
    document.body.classList.add('stale');
    this.#status.say(message);
    if (this.#shown === undefined)
      setText(byId('fare'), 'This design cannot run yet. See the errors below the editor.');
  }

  #moveTo(at: Micros): void {
    this.#time.stop();
    this.#at = at;
    this.#draw();
  }

  #select(chosen: MapSelection | undefined): void {
    this.#chosen = chosen;
    this.#fields.show(this.#controls, chosen?.name);
    this.#time.select(chosen?.name);
    this.#draw();
    const lines = this.#chosenLines;
    if (lines !== undefined) this.#editor.reveal(lines.line);
  }

  get #chosenLines(): Lines | undefined {
    return this.#chosen && this.#isFresh ? this.#shown?.design.places[`parts.${this.#chosen.name}`] : undefined;
  }

  #draw(): void {
    document.body.classList.toggle('sketched', this.#sketch !== undefined);
    if (this.#sketch !== undefined) return this.#map.draw(this.#sketch, 0, undefined);
    if (this.#shown === undefined) return;
    const { design, outcomes, variants, text, fixError } = this.#shown;
    // The selected variant of an edited design may still be running.
    const variant = Math.min(this.#variant, outcomes.length - 1);
    const outcome = outcomes[variant] as Outcome;
    const { map } = outcome;
    const at = Math.min(this.#at, map.end);
    const story = narrationAt(outcome, design, at);
    setText(byId('question'), design.question);
    setText(byId('verdict'), verdictText(outcome, variant === 0));
    const leading = leadingCheck(outcome, this.#check);
    setHtml(byId('headline'), headlineMarkup(outcome, leading).text);
    for (const id of ['verdict', 'headline']) byId(id).className = verdictTone(outcome);
    setText(byId('clock'), clock(at, map.end));
    setText(byId('struck'), story.struck);
    setText(byId('fare'), story.fare);
    setText(byId('why'), story.why);
    setText(byId('stale-reads'), [...outcome.staleReads, ...outcome.imbalances.map((one) => one.text)].join('. '));
    byId('now').className = `is-${story.tone}`;
    setHtml(byId('variants'), variantsMarkup(outcomes, variant, variants, fixError).text);
    setHtml(byId('promises'), checksMarkup(outcomes, variant, design, text).text);
    setHtml(byId('warnings'), warningsMarkup(outcome).text);
    setHtml(byId('tables'), html`${outcome.tables.map(summaryTable)}`.text);
    this.#time.draw(outcomes, variant, leading, { at, spoken: `${story.struck} ${story.fare}` });
    // The map takes the height that the charts leave.
    this.#map.draw(map, at, this.#chosen);
    if (this.#isFresh) this.#editor.mark({ part: this.#chosenLines, faults: faultLines(design, at) });
  }

  async #share(): Promise<void> {
    const address = await encodeShareLink(this.#document);
    history.replaceState(undefined, '', address);
    const copied = await navigator.clipboard?.writeText(location.href).then(
      () => true,
      () => false,
    );
    setText(byId('share'), copied === true ? 'Copied' : 'Copy it from the address bar');
    setTimeout(() => setText(byId('share'), 'Copy link'), 2_500);
  }

  #save(): void {
    const address = URL.createObjectURL(new Blob([this.#editor.text], { type: 'application/yaml' }));
    const link = document.createElement('a');
    link.href = address;
    link.download = this.#file.file;
    link.click();
    setTimeout(() => URL.revokeObjectURL(address), 10_000);
  }
}

/** Returns the lines of the faults that are active at `at`. The design does not say when those with a step are. */
function faultLines({ faults, places }: Design, at: Micros): readonly Lines[] {
  return faults.flatMap(({ values }, i) => {
    const { at: begins, for: lasts = Infinity } = values as { readonly at: Micros; readonly for?: Micros };
    const place = places[`faults.${i}`];
    return place !== undefined && !('until' in values) && begins <= at && at < begins + lasts ? [place] : [];
  });
}
