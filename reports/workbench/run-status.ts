/** The status of the current run: its progress above the results, and its errors or its digest below the editor. */
import type { Problem } from '../../design/index.ts';
import { html, withCode } from '../base/markup.ts';
import { byId, setHtml, setText } from './elements.ts';

export class RunStatus {
  readonly #statusLine = byId('said');
  readonly #bar = byId<HTMLProgressElement>('progress');
  #problems: readonly Problem[] = [];

  constructor(on: { readonly goTo: (problem: Problem) => void; readonly stop: () => void }) {
    byId('stop').addEventListener('click', () => on.stop());
    this.#statusLine.addEventListener('click', ({ target }) => {
      const index = (target as HTMLElement).closest<HTMLElement>('[data-problem]')?.dataset['problem'];
      const problem = this.#problems[Number(index)];
      if (problem !== undefined) on.goTo(problem);
    });
  }

  say(text: string, warnings: readonly Problem[] = []): void {
    setHtml(this.#statusLine, html`<p>${withCode(text)}</p>`.text + this.#list(warnings, 'warning'));
  }

  listProblems(problems: readonly Problem[]): void {
    setHtml(this.#statusLine, this.#list(problems, ''));
  }

  #list(problems: readonly Problem[], rowClass: string): string {
    this.#problems = problems;
    if (problems.length === 0) return '';
    const rows = problems.map(
      ({ line, path, message }, i) =>
        html`<li class="${rowClass}">
          <button type="button" class="link" data-problem="${i}">line ${line}</button>
          ${withCode(`${path === '' ? '' : `${path}: `}${message}`)}
        </li>`,
    );
    return html`<ol class="problems">
      ${rows}
    </ol>`.text;
  }

  /** `fraction` is the progress of the variant that is running, which is counted from 0. */
  setProgress(fraction: number, variant: number, variants: number): void {
    this.#bar.value = fraction;
    const which = variants > 1 ? ` variant ${variant + 1} of ${variants}` : '';
    setText(byId('progress-text'), `Running${which}: ${Math.floor(fraction * 100)} %`);
  }

  showProgress(isShown: boolean): void {
    byId('running').hidden = !isShown;
  }
}
