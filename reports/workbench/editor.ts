/**
 * The YAML editor: a plain textarea over a syntax-highlighted copy of its text. All edits go through the textarea, so
 * that undo works.
 */
import type { Problem } from '../../design/index.ts';
import { html, isolated } from '../base/markup.ts';
import { setHtml, byId } from './elements.ts';
import { highlighted, type Marks } from './highlight.ts';
import type { Edit } from './write-fault.ts';

const NOTHING: Marks = { problems: [], faults: [] };

export class Editor {
  readonly #field = byId<HTMLTextAreaElement>('text');
  readonly #shown = byId('shown');
  readonly #frame = byId('editor');
  readonly #said = byId('said');
  #marks = NOTHING;

  /** `changed` is called when the user types or undoes an edit. */
  constructor(changed: () => void) {
    this.#field.addEventListener('input', () => {
      this.mark(NOTHING);
      changed();
    });
    this.#field.addEventListener('keydown', (event) => this.#keepIndentation(event));
    byId('undo').addEventListener('click', () => {
      this.#field.focus();
      document.execCommand('undo');
    });
    this.#said.addEventListener('click', ({ target }) => {
      const place = (target as HTMLElement).closest<HTMLElement>('[data-place]')?.dataset['place'];
      if (place !== undefined) this.#goTo(Number(place));
    });
  }

  get text(): string {
    return this.#field.value;
  }

  /** Loads another design and resets the undo history. */
  open(text: string): void {
    this.#field.value = text;
    this.mark(NOTHING);
  }

  edit({ from, until, text }: Edit): void {
    this.#field.focus({ preventScroll: true });
    this.#field.setSelectionRange(from, until);
    // execCommand is the only way to edit a textarea that preserves its undo history.
    if (!document.execCommand('insertText', false, text)) {
      this.#field.setRangeText(text, from, until, 'end');
      this.#field.dispatchEvent(new Event('input'));
    }
  }

  mark(marks: Marks): void {
    this.#marks = marks;
    setHtml(this.#shown, highlighted(this.#field.value, marks).text);
    this.#field.setAttribute('aria-invalid', String(marks.problems.length > 0));
  }

  /** Scrolls to the first line of the selected component. */
  reveal(): void {
    const line = this.#shown.querySelector<HTMLElement>('.of-part');
    if (line === null) return;
    const { offsetTop } = line;
    const { scrollTop, clientHeight } = this.#frame;
    if (offsetTop < scrollTop || offsetTop > scrollTop + clientHeight - 40) this.#frame.scrollTop = offsetTop - 40;
  }

  say(text: string): void {
    setHtml(this.#said, html`<p>${text}</p>`.text);
  }

  complain(problems: readonly Problem[]): void {
    this.mark({ ...this.#marks, problems });
    const starts = this.text.split('\n').map((line) => line.length + 1);
    const offsetOf = ({ line, column }: Problem): number =>
      starts.slice(0, line - 1).reduce((sum, length) => sum + length, column - 1);
    const rows = problems.map(
      (problem) =>
        html`<li>
          <button type="button" class="link" data-place="${offsetOf(problem)}">line ${problem.line}</button>
          ${isolated(`${problem.path === '' ? '' : `${problem.path}: `}${problem.message}`)}
        </li>`,
    );
    setHtml(
      this.#said,
      html`<ol class="problems">
        ${rows}
      </ol>`.text,
    );
  }

  #goTo(offset: number): void {
    this.#field.focus();
    this.#field.setSelectionRange(offset, offset);
  }

  #keepIndentation(event: KeyboardEvent): void {
    if (event.key !== 'Enter' || event.ctrlKey || event.metaKey || event.isComposing) return;
    const { selectionStart, value } = this.#field;
    const [indentation = ''] =
      /^ */.exec(value.slice(value.lastIndexOf('\n', selectionStart - 1) + 1, selectionStart)) ?? [];
    if (indentation === '') return;
    event.preventDefault();
    document.execCommand('insertText', false, `\n${indentation}`);
  }
}
