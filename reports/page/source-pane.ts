/** Shows the user's file at the selected event, with the event's line marked, and a button for each frame of its call stack. */
import { printable, untabbed } from '../../explain/base/printable.ts';
import type { RunSources, SourceFile, StackFrame } from '../../sim/run/report-step.ts';
import { element, makeElement } from './elements.ts';
import { button } from './forms.ts';
import type { Panes } from './panes.ts';

const isIn = ({ file }: StackFrame, { name }: SourceFile): boolean =>
  `/${name}`.endsWith(`/${file}`) || file.endsWith(`/${name}`);

export function showSources({ files, stacks, lines, writes }: RunSources, panes: Panes): void {
  const { stage, store } = panes;
  const view = element('source-lines', HTMLElement);
  const status = element('source-said', HTMLElement);
  const list = element('source-stack', HTMLElement);
  if (view === undefined || status === undefined || list === undefined) return;
  const fileOf = (frame: StackFrame): SourceFile | undefined =>
    files.find(({ name }) => name === frame.file) ?? files.find((file) => isIn(frame, file));
  let shownFile: SourceFile | undefined;
  let shownKey = '';
  const clear = (reason: string): void => {
    shownFile = undefined;
    view.replaceChildren();
    list.replaceChildren();
    status.textContent = reason;
  };
  const show = (stack: readonly StackFrame[], frame: StackFrame): void => {
    const file = fileOf(frame) as SourceFile;
    if (file !== shownFile)
      view.replaceChildren(...file.text.split(/\r?\n/).map((one) => makeElement('div', '', printable(untabbed(one)))));
    shownFile = file;
    const fieldsAt = (line: number): string[] =>
      (writes[store.row] ?? []).flatMap(([field, index]) => {
        const [write] = stacks[index] ?? [];
        return write?.line === line && fileOf(write) === file ? field : [];
      });
    for (const [i, child] of [...view.children].entries()) {
      child.className = fieldsAt(i + 1).length > 0 ? 'is-write' : '';
      child.ariaCurrent = i + 1 === frame.line ? 'true' : null;
    }
    for (const [i, child] of [...list.children].entries()) child.ariaPressed = String(stack[i] === frame);
    const fields = fieldsAt(frame.line);
    status.textContent = printable(
      `${file.name}:${frame.line}${fields.length === 0 ? '' : ` writes ${fields.join(', ')}`}`,
    );
    const marked = view.children[frame.line - 1];
    if (marked instanceof HTMLElement)
      view.scrollTop = marked.offsetTop - (view.clientHeight - marked.offsetHeight) / 2;
  };
  const update = (): void => {
    const { row, field } = store;
    const step = stage.page.steps[(panes.selectedStep() ?? 0) - 1];
    const key = `${stage.version}:${row}:${field}:${step?.number}`;
    if (key === shownKey) return;
    shownKey = key;
    if (stage.which !== 'recorded') return clear('lines are known only for the recorded run');
    const written = stacks[writes[row]?.find(([name]) => name === field)?.[1] ?? -1];
    const stack = (written ?? step?.stack ?? stacks[lines[row] ?? -1] ?? []).filter(fileOf);
    const first = stack.find(({ isDistinct }) => isDistinct) ?? stack[0];
    if (first === undefined) return clear('no line is known for this event');
    const buttons = stack.map((frame) =>
      button(printable(`${frame.callee} ${frame.file}:${frame.line}`.trim()), () => show(stack, frame), 'plain'),
    );
    list.replaceChildren(...(buttons.length > 1 ? buttons : []));
    show(stack, first);
  };
  store.onChange(update);
  update();
}
