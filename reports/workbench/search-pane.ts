/**
 * The "Find what breaks it" pane. It runs a cancellable fault search in its own worker, and offers to add the faults
 * that it finds to the design.
 */
import { durationText } from '../../sim/base/time.ts';
import { html, isolated } from '../base/markup.ts';
import { counted } from '../../explain/base/quantity.ts';
import { warningsMarkup } from './checks-table.ts';
import { setHtml, setText, byId } from './elements.ts';
import type { FoundFault, NamedDocument, WorkerMessage } from './messages.ts';
import { Simulator } from './simulator.ts';
import { listed } from './format.ts';

/** The maximum number of runs. */
const RUNS = 150;

const VERBS: Readonly<Record<string, string>> = {
  crash: 'is down',
  pause: 'is paused',
  slow: 'is slow',
  isolate: 'is isolated',
};

const describe = ({ kind, on, at, for: lasts, by }: FoundFault): string =>
  `${on} ${VERBS[kind] ?? kind}${by === undefined ? '' : ` (${by})`} at ${durationText(at)} for ${durationText(lasts)}`;

export class SearchPane {
  readonly #simulator = new Simulator();
  readonly #button = byId('search');
  readonly #found = byId('found');
  #isBusy = false;
  #faults: readonly FoundFault[] = [];
  #seed: string | undefined;

  constructor(on: {
    /** Returns the current design, or undefined if it has errors. */
    readonly document: () => NamedDocument | undefined;
    readonly use: (faults: readonly FoundFault[], seed: string | undefined) => void;
  }) {
    this.#button.addEventListener('click', () => {
      const document = on.document();
      if (this.#isBusy) this.clear('Stopped.');
      else if (document === undefined) this.clear('Fix the errors in the design first.');
      else this.#search(document);
    });
    this.#found.addEventListener('click', ({ target }) => {
      if ((target as HTMLElement).closest('[data-use]') !== null) on.use(this.#faults, this.#seed);
    });
  }

  /** Stops the search and clears its result, which no longer applies. */
  clear(text = ''): void {
    this.#simulator.stop();
    this.#setBusy(false);
    setHtml(this.#found, html`<p>${text}</p>`.text);
  }

  #setBusy(isBusy: boolean): void {
    this.#isBusy = isBusy;
    setText(this.#button, isBusy ? 'Stop' : 'Find what breaks it');
  }

  #search(document: NamedDocument): void {
    this.#setBusy(true);
    setHtml(this.#found, html`<p>Replacing your faults with random ones …</p>`.text);
    void this.#simulator.ask({ kind: 'hunt', document, runs: RUNS }, (answer) => this.#receive(answer));
  }

  #receive(answer: WorkerMessage): void {
    if (answer.kind === 'done') this.#setBusy(false);
    if (answer.kind === 'failed') setHtml(this.#found, html`<p class="bad">${isolated(answer.message)}</p>`.text);
    if (answer.kind === 'hunting') {
      const { runs, of, breaks } = answer;
      const doing = breaks === undefined ? 'Trying random faults' : `${breaks} is violated. Shrinking the faults`;
      const bar = html`<progress max="${of}" value="${Math.min(of, runs)}" aria-label="Runs"></progress>`;
      setHtml(
        this.#found,
        html`<p>${doing}: ${counted(runs, 'run')} so far.</p>
          ${breaks === undefined ? bar : ''}`.text,
      );
    }
    if (answer.kind === 'hunted') this.#conclude(answer);
  }

  #conclude({ runs, brokenAnyway, found, warnings = [] }: Extract<WorkerMessage, { readonly kind: 'hunted' }>): void {
    const violated =
      brokenAnyway.length === 0 ? '' : html`<p>Violated even without faults: ${listed(brokenAnyway)}.</p>`;
    const anyway = html`${violated}${warningsMarkup({ warnings })}`;
    if (found === undefined) {
      const nothing = `${counted(runs, 'run')} with random faults found no new violation. This does not prove that there is none.`;
      setHtml(
        this.#found,
        html`${anyway}
          <p>${nothing}</p>`.text,
      );
      return;
    }
    this.#faults = found.faults;
    this.#seed = found.seed;
    setHtml(
      this.#found,
      html`${anyway}
        <p>
          <strong>These faults violate ${found.promise}</strong> (smallest schedule found in ${counted(runs, 'run')}):
        </p>
        <ul>
          ${found.faults.map((fault) => html`<li>${describe(fault)}</li>`)}
        </ul>
        <p>${isolated(found.measured)}</p>
        <button type="button" data-use>Use these faults</button>`.text,
    );
    this.#found.scrollIntoView({ block: 'nearest' });
  }
}
