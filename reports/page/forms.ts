/** Labelled form fields that report a change when the user commits it. */
import { makeElement } from './elements.ts';

export interface FieldOptions {
  readonly label: string;
  /** The `name` attribute of the input. */
  readonly name: string;
  readonly value: string;
  readonly kind: 'text' | 'flag' | 'choice';
  readonly choices?: readonly string[];
  /** A description, shown as a tooltip. */
  readonly doc?: string;
  readonly disabled?: boolean;
  changed(value: string): void;
}

export function field(options: FieldOptions): HTMLElement {
  const label = makeElement('label', 'field');
  label.append(makeElement('span', 'quiet', options.label), control(options));
  if (options.doc !== undefined) label.title = options.doc;
  return label;
}

function control({ name, value, kind, choices = [], disabled = false, changed }: FieldOptions): HTMLElement {
  if (kind === 'text') {
    const input = makeElement('input', '');
    input.type = 'text';
    input.defaultValue = value;
    input.size = Math.max(6, Math.min(24, value.length + 1));
    input.spellcheck = false;
    input.autocomplete = 'off';
    input.name = name;
    input.disabled = disabled;
    input.addEventListener('change', () => changed((input.defaultValue = input.value)));
    return input;
  }
  const select = makeElement('select', '');
  select.name = name;
  select.disabled = disabled;
  for (const choice of kind === 'flag' ? ['true', 'false'] : choices) {
    const option = makeElement('option', '', choice);
    option.value = choice;
    option.selected = choice === value;
    select.append(option);
  }
  select.addEventListener('change', () => changed(select.value));
  return select;
}

export function button(text: string, act: () => void, className = ''): HTMLButtonElement {
  const pressed = makeElement('button', className, text);
  pressed.type = 'button';
  pressed.addEventListener('click', act);
  return pressed;
}

/** Returns whether a text field within `root` has the focus and input that the user has not committed. */
export function isTypingIn(root: Element): boolean {
  const input = document.activeElement;
  return (
    input instanceof HTMLInputElement &&
    input.type === 'text' &&
    input.value !== input.defaultValue &&
    root.contains(input)
  );
}
