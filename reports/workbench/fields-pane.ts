/** The controls for the main fields of the selected component. */
import { html, type Markup } from '../base/markup.ts';
import { byId, setHtml } from './elements.ts';
import type { Control } from './messages.ts';

type Input = HTMLInputElement | HTMLSelectElement;

/** In milliseconds. */
const PAUSE = 700;

export class FieldsPane {
  readonly #root = byId('fields');
  #shown: readonly Control[] = [];

  constructor(set: (control: Control, value: string) => void) {
    let waiting: ReturnType<typeof setTimeout> | undefined;
    const commit = (input: Input): void => {
      clearTimeout(waiting);
      const control = this.#shown[this.#inputs.indexOf(input)];
      const value = input.value.trim();
      if (control !== undefined && value !== '' && value !== control.value) set(control, value);
    };
    // As in the editor, a value applies once the user pauses.
    this.#root.addEventListener('input', ({ target }) => {
      clearTimeout(waiting);
      waiting = setTimeout(() => commit(target as Input), PAUSE);
    });
    this.#root.addEventListener('change', ({ target }) => {
      const input = target as Input;
      if (input.validity.badInput) input.reportValidity();
      else if (input.value.trim() === '') input.value = this.#shown[this.#inputs.indexOf(input)]?.value ?? '';
      commit(input);
    });
  }

  get #inputs(): readonly Input[] {
    return [...this.#root.querySelectorAll<Input>('input, select')];
  }

  /** The markup has no values, so a rerun keeps the elements, and with them the text that the user is typing. */
  show(controls: readonly Control[], component: string | undefined): void {
    const focused = this.#shown[this.#inputs.indexOf(document.activeElement as Input)];
    this.#shown = controls.filter((control) => control.component === component);
    setHtml(this.#root, html`${this.#shown.map(controlMarkup)}`.text);
    for (const [i, input] of this.#inputs.entries()) {
      const { key, value } = this.#shown[i] as Control;
      if (input !== document.activeElement) input.value = value;
      if (key === focused?.key) input.focus({ preventScroll: true });
    }
  }
}

function controlMarkup({ component, key, help, absent, choices, minimum }: Control): Markup {
  const options = choices?.map((choice) => html`<option value="${choice}">${choice || absent}</option>`);
  const type = minimum === undefined ? html`type="text"` : html`type="number" min="${minimum}"`;
  const names = html`aria-label="${key} of ${component}" title="${help}"`;
  const input =
    options === undefined
      ? html`<input ${type} ${names} placeholder="${absent}" />`
      : html`<select ${names}>
          ${options}
        </select>`;
  return html`<label>${key}${input}</label>`;
}
