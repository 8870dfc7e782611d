/**
 * The entry point of the workbench. The YAML text is the single source of truth, and all other panes show the result of
 * running it.
 */
import type { Micros } from '../../sim/base/time.ts';
import type { Design } from '../../design/index.ts';
import { embedded } from '../page/embedded.ts';
import { Editor } from './editor.ts';
import { setHtml, setText, byId } from './elements.ts';
import type { Lines } from './highlight.ts';
import { SearchPane } from './search-pane.ts';
import { hideLinkError, showLinkError } from './link-error.ts';
import { faultDurationFor, MapStage, type MapSelection } from './map-stage.ts';
import type { NamedDocument, Outcome, WorkerMessage } from './messages.ts';
import { componentOf } from './component-names.ts';
import { checksMarkup, variantsMarkup, verdictText } from './checks-table.ts';
import { encodeShareLink, decodeShareLink, isShareLink } from './share.ts';
import { Simulator } from './simulator.ts';
import { narrationAt } from './narration.ts';
import { TimePane } from './time-pane.ts';
import { clock } from './format.ts';
import { withFault, withFaults, type Edit } from './write-fault.ts';

/** The debounce delay after a keystroke, and the timeout for a run, in milliseconds. */
const PAUSE = 350;
const LONGEST = 30_000;

interface Shown {
  readonly text: string;
  readonly design: Design;
  readonly variants: number;
  readonly outcomes: readonly Outcome[];
}

class Workbench {
  readonly #simulator = new Simulator();
  readonly #editor = new Editor(() => this.#edited());
  readonly #map = new MapStage({
    select: (chosen) => this.#select(chosen),
    open: () => this.#draw(),
    strike: (fault) => {
      if (this.#shown === undefined) return;
      const { text, design } = this.#shown;
      const lasts = faultDurationFor(design.run);
      const at = Math.min(Math.round(this.#at / 1e5) * 1e5, design.run - lasts);
      this.#write(withFault(text, design, { ...fault, at, for: lasts }), at + lasts / 2);
    },
  });
  readonly #time = new TimePane((at) => {
    this.#at = at;
    this.#draw();
  });
  readonly #hunt = new SearchPane({
    document: () => (this.#isFresh ? this.#document : undefined),
    use: (faults) => {
      const [first] = faults;
      if (this.#shown === undefined || first === undefined) return;
      this.#write(withFaults(this.#shown.text, this.#shown.design, faults), first.at + first.for / 2);
    },
  });
  #file: Omit<NamedDocument, 'text'> = { file: 'design.yaml', name: 'design' };
  #shown: Shown | undefined;
  #variant = 0;
  #at: Micros = 0;
  #chosen: MapSelection | undefined;
  #waiting: ReturnType<typeof setTimeout> | undefined;
  #limit: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    byId('promises').addEventListener('click', ({ target }) => {
      const at = (target as HTMLElement).closest<HTMLElement>('[data-at]')?.dataset['at'];
      if (at !== undefined) this.#moveTo(Number(at));
    });
    byId('variants').addEventListener('click', ({ target }) => {
      const variant = (target as HTMLElement).closest<HTMLElement>('[data-variant]')?.dataset['variant'];
      if (variant === undefined) return;
      this.#variant = Number(variant);
      this.#draw();
    });
    byId('share').addEventListener('click', () => void this.#share());
    byId('save').addEventListener('click', () => this.#save());
    new ResizeObserver(() => this.#draw()).observe(byId('stage'));
    new ResizeObserver(() => this.#draw()).observe(byId('chart'));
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
    this.#chosen = undefined;
    this.#time.stop();
    this.#hunt.clear();
    this.#editor.open(text);
    const label = document.getElementById('file');
    if (label !== null) setText(label, file);
    this.#run(false);
  }

  #edited(): void {
    clearTimeout(this.#waiting);
    this.#hunt.clear();
    this.#waiting = setTimeout(() => this.#run(true), PAUSE);
  }

  /** Applies an edit, runs the design immediately, and moves to a time at which the change is visible. */
  #write(edit: Edit, at: Micros): void {
    if (!this.#isFresh) return;
    this.#time.stop();
    this.#editor.edit(edit);
    clearTimeout(this.#waiting);
    this.#at = at;
    this.#run(true);
  }

  #run(keepsInstant: boolean): void {
    const began = performance.now();
    const document = this.#document;
    let next: Omit<Shown, 'outcomes'> | undefined;
    let outcomes: readonly Outcome[] = [];
    this.#editor.say('Running …');
    clearTimeout(this.#limit);
    this.#limit = setTimeout(() => {
      this.#simulator.stop();
      this.#fail(`The run was stopped after ${LONGEST / 1_000} s. Reduce the duration or the request rate.`);
    }, LONGEST);
    const hear = (told: WorkerMessage): void => {
      if (told.kind === 'read') {
        next = { text: document.text, design: told.design, variants: told.variants };
        if (told.problems.length > 0) {
          this.#editor.complain(told.problems);
          this.#sayNothingRuns();
        }
        window.document.body.classList.toggle('stale', told.problems.length > 0);
      }
      if (told.kind === 'failed') this.#fail(told.message);
      if (told.kind === 'outcome' && next !== undefined) {
        if (outcomes.length === 0 && (!keepsInstant || this.#shown === undefined)) this.#at = told.outcome.map.opening;
        outcomes = [...outcomes, told.outcome];
        this.#variant = Math.min(this.#variant, outcomes.length - 1);
        this.#shown = { ...next, outcomes };
        const took = ((performance.now() - began) / 1_000).toFixed(1);
        const [{ seed, digest, map }] = outcomes as [Outcome];
        this.#editor.say(`${clock(map.end, map.end)} simulated in ${took} s. Seed ${seed}, digest ${digest}`);
        this.#draw();
      }
      if (told.kind !== 'done') return;
      clearTimeout(this.#limit);
      window.document.documentElement.dataset['ready'] = 'true';
    };
    void this.#simulator.ask({ kind: 'run', document }, hear);
  }

  #fail(message: string): void {
    document.body.classList.add('stale');
    this.#editor.say(message);
    this.#sayNothingRuns();
  }

  /** Shows a hint if there is no earlier result to keep on screen. */
  #sayNothingRuns(): void {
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
    this.#draw();
    this.#editor.reveal();
  }

  #draw(): void {
    const { design, outcomes, variants, text } = this.#shown ?? {};
    const outcome = outcomes?.[this.#variant];
    if (design === undefined || outcomes === undefined || outcome === undefined) return;
    const { map } = outcome;
    const at = Math.min(this.#at, map.end);
    const story = narrationAt(outcome, design, at);
    setText(byId('question'), design.question);
    setText(byId('verdict'), verdictText(outcome, this.#variant === 0));
    byId('verdict').className = outcome.promises.some(({ status }) => status === 'violated') ? 'bad' : 'good';
    setText(byId('clock'), clock(at, map.end));
    setText(byId('struck'), story.struck);
    setText(byId('fare'), story.fare);
    setText(byId('why'), story.why);
    byId('now').className = story.isBad ? 'is-bad' : 'is-good';
    setHtml(byId('variants'), variantsMarkup(outcomes, this.#variant, variants ?? 1).text);
    setHtml(byId('promises'), checksMarkup(outcomes, this.#variant, design, text ?? '').text);
    this.#map.draw(map, design, at, this.#chosen);
    this.#time.draw(outcome, design, { at, spoken: `${story.struck} ${story.fare}` });
    if (this.#isFresh)
      this.#editor.mark({ problems: [], part: this.#partLines(outcome, design), faults: faultLines(design, at) });
  }

  #partLines({ map }: Outcome, design: Design): Lines | undefined {
    const part = this.#chosen === undefined ? undefined : map.parts[this.#chosen.part];
    const written = part === undefined ? undefined : componentOf(design, part);
    return written === undefined ? undefined : design.places[`parts.${written.name}`];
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

/** Returns the lines of the faults that are active at `at`. */
function faultLines({ faults, places }: Design, at: Micros): readonly Lines[] {
  return faults.flatMap(({ values }, i) => {
    const { at: begins, for: lasts = Infinity } = values as { readonly at: Micros; readonly for?: Micros };
    const place = places[`faults.${i}`];
    return place !== undefined && begins <= at && at < begins + lasts ? [place] : [];
  });
}

async function start(): Promise<void> {
  const documents = embedded<readonly NamedDocument[]>('documents') ?? [];
  const workbench = new Workbench();
  const pick = document.getElementById('pick') as HTMLSelectElement | null;
  pick?.addEventListener('change', () => {
    const document = documents[Number(pick.value)] as NamedDocument;
    history.replaceState(undefined, '', `#${document.name}`);
    workbench.open(document);
  });
  const named = documents.findIndex(({ name }) => location.hash === `#${name}`);
  if (pick !== null) pick.value = String(Math.max(0, named));
  const own = documents[Math.max(0, named)];
  let isOpen = false;
  const open = (design: NamedDocument | undefined): void => {
    hideLinkError();
    if (design !== undefined) workbench.open(design);
    isOpen = true;
  };
  const openLink = (): Promise<void> =>
    decodeShareLink(location.hash).then(
      (shared) => open(shared ?? own),
      (error: Error) =>
        showLinkError(error.message, isOpen ? 'Back to your design' : `Open ${own?.file} instead`, () => {
          history.replaceState(undefined, '', location.pathname + location.search);
          open(isOpen ? undefined : own);
        }),
    );
  // A link that is pasted into the address bar of an open workbench changes only the fragment, and does not reload the page.
  window.addEventListener('hashchange', () => {
    if (isShareLink(location.hash) && documents.every(({ name }) => location.hash !== `#${name}`)) void openLink();
  });
  if (named >= 0) open(own);
  else await openLink();
}

void start();
