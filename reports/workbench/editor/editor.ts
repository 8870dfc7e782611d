/**
 * The YAML editor, built on CodeMirror. It lives in a shadow root, where CodeMirror uses constructed style sheets: the
 * page's Content Security Policy would block the style element that it creates in a document.
 */
import { acceptCompletion, closeBrackets, closeBracketsKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, undo } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { bracketMatching, indentService } from '@codemirror/language';
import { setDiagnostics, type Diagnostic } from '@codemirror/lint';
import { EditorState, StateEffect, StateField, type Extension, type Text } from '@codemirror/state';
import { Decoration, EditorView, keymap, lineNumbers, type DecorationSet } from '@codemirror/view';
import type { Problem } from '../../../design/index.ts';
import { assistance } from './assistance.ts';
import { hangingIndent } from './hanging-indent.ts';
import type { Schema } from './schema-lookup.ts';
import { theme } from './theme.ts';

/** A range of lines, inclusive and starting at 1. */
export interface Lines {
  readonly line: number;
  readonly until: number;
}

interface Marks {
  /** The lines of the selected component. */
  readonly part?: Lines | undefined;
  /** The lines of the active faults. */
  readonly faults: readonly Lines[];
}

const setMarks = StateEffect.define<Marks>();

/** The marks describe a run of the text, so an edit removes them. */
const markedLines = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(marked, { docChanged, effects, newDoc }) {
    const marks = effects.find((effect) => effect.is(setMarks))?.value as Marks | undefined;
    if (marks === undefined) return docChanged ? Decoration.none : marked;
    const ranges = (name: string, { line, until }: Lines) =>
      Array.from({ length: Math.min(until, newDoc.lines) - line + 1 }, (_, i) =>
        Decoration.line({ class: name }).range(newDoc.line(line + i).from),
      );
    const part = marks.part === undefined ? [] : ranges('of-part', marks.part);
    return Decoration.set([...part, ...marks.faults.flatMap((lines) => ranges('of-fault', lines))], true);
  },
  provide: (field) => EditorView.decorations.from(field),
});

/** Indents a new line like the one before it, or one level deeper after a key without a value. */
const indentation = indentService.of((context, pos) => {
  const { text } = context.lineAt(pos, -1);
  const [, spaces = '', dash = ''] = /^( *)(- (?!\{))?/.exec(text) ?? [];
  return spaces.length + dash.length + (/:\s*(?:#.*)?$/.test(text) && !/^\s*#/.test(text) ? 2 : 0);
});

function offsetOf(doc: Text, { line, column }: Problem): number {
  const { from, to } = doc.line(Math.max(1, Math.min(line, doc.lines)));
  return Math.min(to, from + column - 1);
}

export class Editor {
  readonly #view: EditorView;
  readonly #extensions: Extension;
  #text = '';
  #marks = '';

  /** `changed` is called after each edit, including an undo. */
  constructor(host: HTMLElement, changed: () => void, schema: () => Promise<Schema | undefined>) {
    this.#extensions = [
      lineNumbers(),
      history(),
      yaml(),
      indentation,
      bracketMatching(),
      closeBrackets(),
      assistance(schema),
      markedLines,
      theme,
      EditorView.lineWrapping,
      hangingIndent,
      // Tab is not bound otherwise, so that it moves the focus out of the editor.
      keymap.of([{ key: 'Tab', run: acceptCompletion }, ...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap]),
      EditorView.contentAttributes.of({ 'aria-label': 'YAML design', tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (!docChanged) return;
        this.#text = state.doc.toString();
        this.#marks = '';
        changed();
      }),
    ];
    const root = host.attachShadow({ mode: 'open' });
    this.#view = new EditorView({ parent: root, root, extensions: this.#extensions });
  }

  get text(): string {
    return this.#text;
  }

  /** Loads another design and resets the undo history. */
  open(text: string): void {
    this.#view.setState(EditorState.create({ doc: text, extensions: this.#extensions }));
    this.#text = this.#view.state.doc.toString();
    this.#marks = '';
  }

  replace(from: number, to: number, insert: string): void {
    this.#view.dispatch({ changes: { from, to, insert } });
    this.reveal(this.#view.state.doc.lineAt(from).number);
  }

  focus(): void {
    this.#view.focus();
  }

  undo(): void {
    undo(this.#view);
  }

  mark(marks: Marks): void {
    const key = JSON.stringify(marks);
    if (key !== this.#marks) this.#view.dispatch({ effects: setMarks.of(marks) });
    this.#marks = key;
  }

  /** Scrolls the editor, but not the page, to a line. */
  reveal(line: number): void {
    const { scrollDOM, state } = this.#view;
    const { top } = this.#view.lineBlockAt(state.doc.line(Math.min(line, state.doc.lines)).from);
    const margin = 40;
    if (top < scrollDOM.scrollTop || top > scrollDOM.scrollTop + scrollDOM.clientHeight - margin)
      scrollDOM.scrollTop = top - margin;
  }

  /** Underlines the errors and warnings of the current text. */
  showProblems(problems: readonly Problem[], warnings: readonly Problem[]): void {
    const { state } = this.#view;
    const diagnostics = [...problems, ...warnings].map((problem, i): Diagnostic => {
      const from = offsetOf(state.doc, problem);
      const to = Math.min(state.doc.lineAt(from).to, from + Math.max(1, problem.length));
      return { from, to, severity: i < problems.length ? 'error' : 'warning', message: problem.message };
    });
    this.#view.dispatch(setDiagnostics(state, diagnostics));
  }

  goTo(problem: Problem): void {
    this.#view.dispatch({ selection: { anchor: offsetOf(this.#view.state.doc, problem) }, scrollIntoView: true });
    this.#view.focus();
  }
}
