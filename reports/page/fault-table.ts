/** The editable fault table for what-if runs. Each fault can be disabled, moved or adjusted. */
import { withoutLabel } from '../../explain/facts/fault-role.ts';
import { editableFields, faultsOf, type PlannedFault, parseFieldInput } from '../views/plan-edits.ts';
import type { PageFault } from '../html/page-data.ts';
import type { Plan } from '../views/plan.ts';
import { isTransient, withTiming } from '../../explain/facts/fault-window.ts';
import { grouped, window as windowText } from '../../explain/base/quantity.ts';
import { makeElement } from './elements.ts';
import { button, field } from './forms.ts';

export interface FaultTableParts {
  /** The original plan. `now` is the plan that is displayed or running. */
  readonly base: Plan;
  readonly now: Plan;
  /** The fault outcomes in the displayed run. `recorded` has those of the original run. */
  readonly outcomes: readonly PageFault[];
  readonly recorded: readonly PageFault[];
  /** The heading of the column for each fault's role. Absent if the run did not fail. */
  readonly partTitle?: string;
  /** The outcome of the original run without each fault, by fault id. If absent, the column is hidden. */
  readonly without?: ReadonlyMap<string, string>;
  readonly withoutTitle: string;
  /** The step that each fault follows in the displayed run, by fault id. */
  readonly timings: ReadonlyMap<string, string>;
  /** The ids of the faults whose fields are expanded. */
  readonly open: ReadonlySet<string>;
  toggle(id: string): void;
  switched(id: string, on: boolean): void;
  changed(id: string, field: string, value: unknown): void;
}

export function faultTable(parts: FaultTableParts): HTMLTableElement {
  const { base, partTitle, without } = parts;
  const table = makeElement('table', 'faults');
  const head = makeElement('tr', '');
  const titles = ['on', 'fault', 'window', 'effects', ...(partTitle === undefined ? [] : [partTitle])];
  for (const title of titles) head.append(heading(title));
  if (without !== undefined) head.append(heading(parts.withoutTitle));
  const thead = makeElement('thead', '');
  thead.append(head);
  const body = makeElement('tbody', '');
  for (const [i, fault] of faultsOf(base).entries()) {
    body.append(row(parts, fault, i));
    if (parts.open.has(fault.id)) body.append(fieldsRow(parts, fault));
  }
  table.append(thead, body);
  return table;
}

function heading(title: string): HTMLElement {
  const cell = makeElement('th', title === 'effects' ? 'number' : '', title);
  cell.scope = 'col';
  return cell;
}

const columns = ({ partTitle, without }: FaultTableParts): number =>
  4 + Number(partTitle !== undefined) + Number(without !== undefined);

function row(parts: FaultTableParts, fault: PlannedFault, i: number): HTMLElement {
  const { id } = fault;
  const on = faultsOf(parts.now).some((one) => one.id === id);
  const outcome = parts.outcomes.find((one) => one.id === id);
  const past = parts.recorded.find((one) => one.id === id);
  const line = makeElement('tr', on ? (outcome?.inForce === true ? 'in-force' : '') : 'is-off');
  const box = makeElement('input', '');
  box.type = 'checkbox';
  box.checked = on;
  box.dataset['fault'] = id;
  box.setAttribute('aria-label', `Enable ${id}`);
  box.addEventListener('change', () => parts.switched(id, box.checked));
  const tick = makeElement('td', '');
  tick.append(box);
  const name = makeElement('th', '');
  name.scope = 'row';
  const swatch = makeElement('span', `swatch hue-${past?.hue ?? i % 6}`);
  swatch.setAttribute('aria-hidden', 'true');
  const { text = String(fault['kind']), whole } = outcome ?? past ?? {};
  name.append(
    swatch,
    makeElement('span', 'fault-id', id),
    ' ',
    makeElement('bdi', '', withTiming({ text, timing: parts.timings.get(id) })),
  );
  if (whole !== undefined) {
    const all = makeElement('details', '');
    all.append(makeElement('summary', '', 'show all'), makeElement('bdi', '', whole));
    name.append(all);
  }
  line.append(tick, name, windowCell(parts, fault, on ? (outcome ?? past) : past), effectsCell(on, outcome));
  if (parts.partTitle !== undefined) line.append(partCell(on ? outcome : undefined));
  if (parts.without !== undefined) line.append(withoutCell(parts.without.get(id), () => parts.switched(id, false)));
  return line;
}

function windowCell(parts: FaultTableParts, fault: PlannedFault, outcome: PageFault | undefined): HTMLElement {
  const cell = makeElement('td', 'window');
  const lasting = fault['for'] !== undefined;
  const text =
    outcome === undefined
      ? ''
      : windowText(outcome.at, lasting ? outcome.until : undefined, isTransient(fault['kind']));
  const button = makeElement('button', 'plain', text);
  button.type = 'button';
  button.title = 'Edit this fault';
  button.dataset['edit'] = fault.id;
  button.setAttribute('aria-expanded', String(parts.open.has(fault.id)));
  button.setAttribute('aria-label', `${fault.id}: ${text}; edit`);
  const mark = makeElement('span', 'pencil', '✎');
  mark.setAttribute('aria-hidden', 'true');
  button.append(mark);
  button.addEventListener('click', () => parts.toggle(fault.id));
  cell.append(button);
  return cell;
}

function effectsCell(on: boolean, outcome: PageFault | undefined): HTMLElement {
  if (!on || outcome === undefined) return makeElement('td', 'number quiet', '–');
  return outcome.effective
    ? makeElement('td', 'number', grouped(outcome.effects))
    : makeElement('td', 'number idle', 'had no effect');
}

function partCell(outcome: PageFault | undefined): HTMLElement {
  const cell = makeElement('td', outcome?.inForce === true ? '' : 'quiet');
  if (outcome?.inForce === true) {
    const mark = makeElement('span', '', '● ');
    mark.setAttribute('aria-hidden', 'true');
    cell.append(mark);
  }
  cell.append(outcome?.part ?? '');
  return cell;
}

/** `compare` shows the run without the fault next to the original run. */
function withoutCell(answer: string | undefined, compare: () => void): HTMLElement {
  const cell = makeElement('td', '');
  if (answer === undefined) cell.append(makeElement('span', 'quiet', '…'));
  else if (answer === 'passes') {
    const link = button('✓ passes', compare, 'plain mark held');
    link.title = 'Compare with the run without this fault';
    cell.append(link);
  } else if (answer === 'still fails') cell.append(makeElement('span', 'mark violated', '✗ still fails'));
  else cell.append(makeElement('span', 'mark undecided', withoutLabel(answer)));
  return cell;
}

/** Renders the editable fields of a fault in a row below it. */
function fieldsRow(parts: FaultTableParts, fault: PlannedFault): HTMLElement {
  const line = makeElement('tr', 'fields');
  const cell = makeElement('td', '');
  cell.colSpan = columns(parts);
  const frame = makeElement('div', 'form');
  const current = faultsOf(parts.now).find((one) => one.id === fault.id);
  for (const name of editableFields(fault)) {
    const value = (current ?? fault)[name];
    const input = field({
      label: name === 'at' ? 'starts at' : name === 'for' ? 'duration' : name,
      name: `${fault.id}.${name}`,
      value: String(value),
      kind: typeof value === 'boolean' ? 'flag' : 'text',
      disabled: current === undefined,
      changed: (text) => parts.changed(fault.id, name, parseFieldInput(text, fault[name])),
    });
    frame.append(input);
  }
  cell.append(frame);
  line.append(cell);
  return line;
}
