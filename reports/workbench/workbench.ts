/** The workbench. The YAML text is the single source of truth, and all other panes show the result of running it. */
import { download } from '../page/download.ts';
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
import { checksMarkup, variantsMarkup } from './checks-table.ts';
import { showNoVerdict, showVerdict } from './verdict-pane.ts';
import type { View } from './view.ts';
import { designSchema, Simulator } from './simulator.ts';
import { narrationAt } from './narration.ts';
import { TimePane } from './time-pane.ts';
import { leadingCheck, openingTime } from './violation.ts';
import { clock } from './format.ts';
import { withFault, withFinding, type Edit } from './write-fault.ts';
import { withField } from './write-field.ts';

/** The debounce delay after a keystroke, in milliseconds. */
const PAUSE = 350;
/** A run that takes longer than this, in milliseconds, shows its progress and replaces the earlier map with its own. */
const SLOW = 400;

/** YAML without errors, and its design. */
interface Parsed {
  readonly text: string;
  readonly design: Design;
}

interface Shown extends Parsed {
  readonly variants: number;
  readonly outcomes: readonly Outcome[];
  readonly warnings: readonly Problem[];
  /** The time that the outcomes took. */
  readonly seconds: number;
  /** The reason why the design's fix could not run. */
  readonly fixError?: string;
}

export interface WorkbenchListener {
  edited(text: string): void;
  /** Called when the user changes the view. `isSelection` is false if only the time cursor moves. */
  moved(isSelection: boolean): void;
}

/** What stands in the place of the verdict while the text has no result. */
const NO_VERDICT = {
  running: 'Running …',
  stopped: 'The run was stopped',
  invalid: 'This design has errors',
  failed: 'The run has failed',
} as const;

export class Workbench {
  readonly #listener: WorkbenchListener;
  readonly #simulator = new Simulator();
  readonly #editor = new Editor(byId('editor'), () => this.#edited(), designSchema);
  readonly #status = new RunStatus({
    goTo: (problem) => this.#editor.goTo(problem),
    stop: () => {
      this.#cancel();
      this.#enter('stopped', 'The run was stopped.');
    },
  });
  readonly #map = new MapStage({
    select: (chosen) => this.#select(chosen),
    redraw: () => this.#draw(),
    strike: (fault) => {
      const at = this.#at;
      this.#whenParsed(({ text, design }) => {
        const lasts = faultDurationFor(design.run);
        const from = Math.max(0, Math.min(Math.round(at / 1e5) * 1e5, design.run - lasts));
        this.#write(withFault(text, design, { ...fault, at: from, for: lasts }), from + lasts / 2);
      });
    },
  });
  readonly #time = new TimePane({
    moveTo: (at) => {
      this.#at = at;
      this.#moved(false);
    },
    select: (name) => this.#select(name === undefined ? undefined : { name }),
  });
  readonly #hunt = new SearchPane({
    document: () => (this.#phase === 'invalid' ? undefined : this.#document),
    use: (faults, seed) => {
      const [first] = faults;
      if (first === undefined) return;
      this.#whenParsed(({ text, design }) =>
        this.#write(withFinding(text, design, faults, seed), first.at + first.for / 2),
      );
    },
  });
  readonly #remedies = new RemediesPane({
    document: () => (this.#phase === 'invalid' ? undefined : this.#document),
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
  #parsed: Parsed | undefined;
  /** The edits that wait until the current text has been parsed. */
  readonly #pending: ((parsed: Parsed) => void)[] = [];
  /** The last result, which may be that of an earlier text. */
  #shown: Shown | undefined;
  /** The state of the run of the current text. */
  #phase: keyof typeof NO_VERDICT = 'running';
  /** False until the user or an address chooses what to look at. */
  #hasView = false;
  /** The map of a design whose run has not finished. */
  #sketch: MapData | undefined;
  #variant = 0;
  /** The violated check that the user chose for the headline and the first chart. */
  #check: string | undefined;
  #at: Micros = 0;
  #chosen: MapSelection | undefined;
  #waiting: ReturnType<typeof setTimeout> | undefined;
  #slow: ReturnType<typeof setTimeout> | undefined;

  constructor(listener: WorkbenchListener) {
    this.#listener = listener;
    byId('promises').addEventListener('click', ({ target }) => {
      const { at, check } = (target as HTMLElement).closest<HTMLElement>('[data-at]')?.dataset ?? {};
      if (at === undefined) return;
      this.#time.stop();
      this.#check = check;
      this.#at = Number(at);
      this.#moved(true);
    });
    byId('variants').addEventListener('click', ({ target }) => {
      const variant = (target as HTMLElement).closest<HTMLElement>('[data-variant]')?.dataset['variant'];
      if (variant === undefined) return;
      this.#variant = Number(variant);
      this.#moved(true);
    });
    byId('save').addEventListener('click', () => download(this.#file.file, this.#editor.text, 'application/yaml'));
    byId('undo').addEventListener('click', () => this.#editor.undo());
    byId('again').addEventListener('click', () => this.#run());
    byId('edit').addEventListener('click', () => {
      byId('design').scrollIntoView();
      this.#editor.focus();
    });
  }

  /** It is undefined for the view on which a design opens. */
  get view(): View | undefined {
    const view = { at: this.#at, variant: this.#variant, component: this.#chosen?.name, check: this.#check };
    return this.#hasView ? view : undefined;
  }

  set view(view: View | undefined) {
    const { outcomes: [first] = [], design } = this.#shown ?? {};
    this.#hasView = view !== undefined;
    this.#at = view?.at ?? (first && design ? openingTime(first, design) : 0);
    this.#variant = view?.variant ?? 0;
    this.#check = view?.check;
    this.#time.stop();
    this.#choose(view?.component === undefined ? undefined : { name: view.component });
  }

  replaceText(text: string): void {
    this.#editor.replace(0, this.#editor.text.length, text);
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
    this.#shown = this.#parsed = this.#sketch = undefined;
    this.#pending.length = 0;
    this.view = undefined;
    this.#map.reset();
    document.body.classList.add('no-result');
    setText(byId('question'), file);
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
    this.#listener.edited(this.#editor.text);
    this.#phase = 'running';
    this.#waiting = setTimeout(() => this.#run(), PAUSE);
    // The editor cannot be changed while it reports an edit.
    queueMicrotask(() => this.#draw());
  }

  #moved(isSelection: boolean): void {
    this.#hasView = true;
    this.#draw();
    this.#listener.moved(isSelection);
  }

  /** Makes an edit that needs the design of the current text, or says why it cannot be made. */
  #whenParsed(edit: (parsed: Parsed) => void): void {
    if (this.#parsed?.text === this.#editor.text) return edit(this.#parsed);
    this.#pending.push(edit);
    this.#run();
  }

  #cancel(): void {
    clearTimeout(this.#waiting);
    clearTimeout(this.#slow);
    this.#simulator.stop();
    this.#status.showProgress(false);
  }

  /** Applies an edit, runs the design immediately, and moves to a time at which the change is visible. */
  #write({ from, until, text }: Edit, at: Micros): void {
    this.#time.stop();
    this.#editor.replace(from, until, text);
    this.#at = at;
    this.#hasView = true;
    this.#run();
  }

  #run(): void {
    this.#cancel();
    this.#remedies.clear();
    const began = performance.now();
    const document = this.#document;
    let next: Shown | undefined;
    this.#enter('running', 'Running …');
    const receive = (message: WorkerMessage): void => {
      if (message.kind === 'read') {
        const { design, variants, warnings } = message;
        next = { text: document.text, design, variants, warnings, outcomes: [], seconds: 0 };
        this.#read(message);
      }
      if (message.kind === 'progress') this.#status.setProgress(message.fraction, message.variant, next?.variants ?? 1);
      if (message.kind === 'failed') this.#enter('failed', message.message);
      if (message.kind === 'invalid fix' && next !== undefined) this.#show({ ...next, fixError: message.message });
      if (message.kind === 'outcome' && next !== undefined) {
        next = { ...next, outcomes: [...next.outcomes, message.outcome], seconds: (performance.now() - began) / 1_000 };
        this.#show(next);
      }
      if (message.kind !== 'done') return;
      this.#cancel();
      window.document.documentElement.dataset['ready'] = 'true';
    };
    void this.#simulator.ask({ kind: 'run', document }, receive);
  }

  /** Shows the errors of the design, or its map if the result does not follow soon. */
  #read({
    design,
    problems,
    warnings,
    sketch,
    variants,
    controls,
  }: Extract<WorkerMessage, { readonly kind: 'read' }>): void {
    this.#editor.showProblems(problems, warnings);
    if (sketch === undefined) {
      this.#enter('invalid', '');
      this.#status.listProblems(problems);
      if (this.#pending.splice(0).length > 0)
        setText(byId('refusal'), 'No fault was added. Fix the errors in the design first.');
      return;
    }
    this.#parsed = { text: this.#editor.text, design };
    const edit = this.#pending.shift();
    if (edit !== undefined) return edit(this.#parsed);
    this.#controls = controls;
    this.#fields.show(controls, this.#chosen?.name);
    const earlier = this.#shown;
    const showSketch = (): void => {
      this.#sketch = sketch;
      setText(byId('question'), design.question);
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
    if (this.#shown === undefined && first !== undefined && !this.#hasView) this.#at = openingTime(first, shown.design);
    this.#remedies.offer(first?.promises.some(({ status }) => status !== 'held') === true);
    this.#shown = shown;
    this.#sketch = undefined;
    document.body.classList.remove('no-result');
    this.#draw();
  }

  #enter(phase: keyof typeof NO_VERDICT, status: string): void {
    this.#phase = phase;
    this.#status.say(status);
    setText(byId('refusal'), '');
    this.#draw();
  }

  #select(chosen: MapSelection | undefined): void {
    this.#choose(chosen);
    this.#moved(true);
  }

  #choose(chosen: MapSelection | undefined): void {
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

  /** Only this method writes a verdict, and only that of the current text. The charts of an earlier text stay, dimmed. */
  #draw(): void {
    const shown = this.#shown;
    const isFresh = this.#isFresh;
    document.body.classList.toggle('stale', !isFresh);
    document.body.classList.toggle('sketched', this.#sketch !== undefined);
    byId('again').hidden = this.#phase !== 'stopped' && this.#phase !== 'failed';
    if (!isFresh) showNoVerdict(NO_VERDICT[this.#phase]);
    if (this.#sketch !== undefined) return this.#map.draw(this.#sketch, 0, this.#chosen);
    if (shown === undefined) return;
    const { design, outcomes, variants, text, fixError } = shown;
    // The selected variant of an edited design may still be running.
    const variant = Math.min(this.#variant, outcomes.length - 1);
    const outcome = outcomes[variant] as Outcome;
    const at = Math.min(this.#at, outcome.map.end);
    const story = narrationAt(outcome, design, at);
    const leading = leadingCheck(outcome, this.#check);
    if (isFresh) {
      setText(byId('question'), design.question);
      showVerdict(outcome, variant === 0, leading, story, at);
      setHtml(byId('variants'), variantsMarkup(outcomes, variant, variants, fixError).text);
      setHtml(byId('promises'), checksMarkup(outcomes, variant, design, text).text);
      const { seed, digest, map } = outcome;
      const took = `${clock(map.end, map.end)} simulated in ${shown.seconds.toFixed(1)} s`;
      if (this.#phase !== 'failed') this.#status.say(`${took}. Seed ${seed}, digest ${digest}`, shown.warnings);
      this.#editor.mark({ part: this.#chosenLines, faults: faultLines(design, at) });
    }
    this.#time.draw(outcomes, variant, leading, { at, spoken: isFresh ? `${story.struck} ${story.fare}` : '' });
    // The map takes the height that the charts leave.
    this.#map.draw(outcome.map, at, this.#chosen);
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
