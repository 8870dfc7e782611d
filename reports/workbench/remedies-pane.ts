/** The "Find what would help" pane. It shows the changes under which the checks held as they are confirmed, and applies one. */
import { counted } from '../../explain/base/quantity.ts';
import { html, isolated, withCode } from '../base/markup.ts';
import { byId, setHtml, setText } from './elements.ts';
import type { NamedDocument, ShownRemedy, WorkerMessage } from './messages.ts';
import { Simulator } from './simulator.ts';
import type { Edit } from './write-fault.ts';

export class RemediesPane {
  readonly #simulator = new Simulator();
  readonly #button = byId('find-remedies');
  readonly #list = byId('remedies');
  readonly #status = byId('remedies-status');
  #isBusy = false;
  #remedies: readonly ShownRemedy[] = [];

  constructor(on: { readonly document: () => NamedDocument | undefined; readonly apply: (edit: Edit) => void }) {
    this.#button.addEventListener('click', () => {
      const document = on.document();
      if (this.#isBusy) return this.#stop('Stopped.');
      if (document === undefined) return this.#stop('Fix the errors in the design first.');
      this.clear();
      this.#setBusy(true);
      void this.#simulator.ask({ kind: 'remedies', document }, (message) => this.#receive(message));
    });
    this.#list.addEventListener('click', ({ target }) => {
      const index = (target as HTMLElement).closest<HTMLElement>('[data-apply]')?.dataset['apply'];
      const edit = this.#remedies[Number(index)]?.edit;
      if (edit !== undefined) on.apply(edit);
    });
  }

  /** Shows the button only for a design that fails. */
  offer(hasFailed: boolean): void {
    this.#button.hidden = !hasFailed;
  }

  /** Stops the search and clears its result, which no longer applies. */
  clear(): void {
    this.#stop('');
    this.#show([]);
  }

  #stop(text: string): void {
    this.#simulator.stop();
    this.#setBusy(false);
    setText(this.#status, text);
  }

  #setBusy(isBusy: boolean): void {
    this.#isBusy = isBusy;
    setText(this.#button, isBusy ? 'Stop' : 'Find what would help');
  }

  #receive(message: WorkerMessage): void {
    if (message.kind === 'done') this.#setBusy(false);
    if (message.kind === 'failed') setText(this.#status, message.message);
    if (message.kind !== 'remedies') return;
    this.#show(message.remedies);
    setText(
      this.#status,
      message.trials?.join(' ') ?? `Trying changes of single fields: ${counted(message.runs, 'run')} so far.`,
    );
  }

  #show(remedies: readonly ShownRemedy[]): void {
    this.#remedies = remedies;
    const items = remedies.map(
      ({ option, details, edit }, i) =>
        html`<li>
          <code>${isolated(option)}</code>
          ${edit ? html`<button type="button" data-apply="${i}">Apply</button>` : html`<em>Change it in the editor.</em>`}
          ${details.map((text) => html`<p>${withCode(text)}</p>`)}
        </li>`,
    );
    const list = html`<h3>Changes under which the checks held</h3>
      <ol>
        ${items}
      </ol>`;
    setHtml(this.#list, items.length === 0 ? '' : list.text);
  }
}
