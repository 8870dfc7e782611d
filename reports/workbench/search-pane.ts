/** "Find what breaks it": a search in a worker of its own, which the reader can stop, and what it found, ready for the text. */
import { html, isolated } from '../base/markup.ts';
import { counted } from '../base/quantity.ts';
import { fill, say, the } from './elements.ts';
import type { FoundFault, NamedDocument, Told } from './messages.ts';
import { Simulator } from './simulator.ts';
import { listed } from './format.ts';
import { timeText } from './write-fault.ts';

/** Runs at most. */
const RUNS = 150;

const VERBS: Readonly<Record<string, string>> = {
  crash: 'is down',
  pause: 'stands still',
  slow: 'is slow',
  isolate: 'is cut off',
};

const told = ({ kind, on, at, for: lasts, by }: FoundFault): string =>
  `${on} ${VERBS[kind] ?? kind}${by === undefined ? '' : ` (${by})`} at ${timeText(at)} for ${timeText(lasts)}`;

export class HuntPane {
  readonly #simulator = new Simulator();
  readonly #button = the('search');
  readonly #found = the('found');
  #isBusy = false;
  #faults: readonly FoundFault[] = [];

  constructor(on: {
    /** The design as it is; undefined: it has problems. */
    readonly document: () => NamedDocument | undefined;
    readonly use: (faults: readonly FoundFault[]) => void;
  }) {
    this.#button.addEventListener('click', () => {
      const document = on.document();
      if (this.#isBusy) this.clear('Stopped.');
      else if (document === undefined) this.clear('The text has problems: they come first.');
      else this.#search(document);
    });
    this.#found.addEventListener('click', ({ target }) => {
      if ((target as HTMLElement).closest('[data-use]') !== null) on.use(this.#faults);
    });
  }

  /** Ends the search; what it has found no longer holds. */
  clear(text = ''): void {
    this.#simulator.stop();
    this.#setBusy(false);
    fill(this.#found, html`<p>${text}</p>`.text);
  }

  #setBusy(isBusy: boolean): void {
    this.#isBusy = isBusy;
    say(this.#button, isBusy ? 'Stop' : 'Find what breaks it');
  }

  #search(document: NamedDocument): void {
    this.#setBusy(true);
    fill(this.#found, html`<p>Tries random faults in the place of yours …</p>`.text);
    void this.#simulator.ask({ kind: 'hunt', document, runs: RUNS }, (answer) => this.#hear(answer));
  }

  #hear(answer: Told): void {
    if (answer.kind === 'done') this.#setBusy(false);
    if (answer.kind === 'failed') fill(this.#found, html`<p class="bad">${isolated(answer.message)}</p>`.text);
    if (answer.kind === 'hunting') {
      const { runs, of, breaks } = answer;
      const doing =
        breaks === undefined ? 'Tries random faults' : `${breaks} breaks. Looks for fewer and shorter faults`;
      const bar = html`<progress max="${of}" value="${Math.min(of, runs)}" aria-label="Runs"></progress>`;
      fill(
        this.#found,
        html`<p>${doing}: ${counted(runs, 'run')} so far.</p>
          ${breaks === undefined ? bar : ''}`.text,
      );
    }
    if (answer.kind === 'hunted') this.#conclude(answer);
  }

  #conclude({ runs, brokenAnyway, found }: Extract<Told, { readonly kind: 'hunted' }>): void {
    const anyway = brokenAnyway.length === 0 ? '' : html`<p>Broken without any fault: ${listed(brokenAnyway)}.</p>`;
    if (found === undefined) {
      const nothing = `Nothing else was broken by ${counted(runs, 'run')} with random faults. That is no proof.`;
      fill(
        this.#found,
        html`${anyway}
          <p>${nothing}</p>`.text,
      );
      return;
    }
    this.#faults = found.faults;
    fill(
      this.#found,
      html`${anyway}
        <p><strong>This breaks ${found.promise}</strong> (smallest found in ${counted(runs, 'run')}):</p>
        <ul>
          ${found.faults.map((fault) => html`<li>${told(fault)}</li>`)}
        </ul>
        <p>${isolated(found.measured)}</p>
        <button type="button" data-use>Put it into the text</button>`.text,
    );
    this.#found.scrollIntoView({ block: 'nearest' });
  }
}
