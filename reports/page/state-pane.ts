/**
 * Shows each node's state at the selected event, starting with the changes that the event made. The simulator worker
 * computes the states.
 */
import { clipped, printable } from '../../explain/base/printable.ts';
import { OUTPUTS } from '../../explain/facts/trace-reader.ts';
import { countBelow } from '../../sim/base/binary-search.ts';
import type { StatePath } from '../../sim/trace/state-changes.ts';
import type { PageTrace } from '../packing/trace-columns.ts';
import { clockLines, localClock } from '../views/node-clock.ts';
import { instant } from '../../explain/base/quantity.ts';
import { element, makeElement } from './elements.ts';
import type { StateSource } from './engine-client.ts';
import type { EngineResponse, NodeState, StateChange, StateField } from './engine/messages.ts';
import { button } from './forms.ts';
import type { Panes } from './panes.ts';
import { offerPastChanges } from './past-changes.ts';
import { readable } from './readable-json.ts';
import { storedValues, type StoredValue } from './stored-values.ts';
import { Tracks } from './tracks.ts';

const MAX_STORED = 12;
const storedText = (text: string): string => printable(clipped(readable(text), 200));

/** Returns the last of the rows that an event has produced. */
function endOfEvent({ kinds, kind, node, at }: PageTrace, row: number): number {
  const isOutput = (i: number): boolean =>
    node[i] === node[row - 1] && at[i] === at[row - 1] && OUTPUTS.has(kinds[kind[i] as number] as string);
  let end = row;
  while (isOutput(end)) end++;
  return end;
}

export class StatePane {
  readonly #engine: StateSource;
  readonly #panes: Panes;
  readonly #all = element('state-all', HTMLInputElement);
  readonly #scrub = element('scrub', HTMLInputElement);
  readonly #tracks: Tracks;
  #asked = '';
  #busy = false;

  constructor(engine: StateSource, panes: Panes) {
    this.#engine = engine;
    this.#panes = panes;
    this.#tracks = new Tracks(engine, panes);
    offerPastChanges(engine, panes);
    this.#all?.addEventListener('change', () => {
      this.#asked = '';
      void this.#update();
    });
    this.#scrub?.addEventListener('input', () => panes.list.go(Number(this.#scrub?.value ?? 0)));
    panes.store.onChange(() => {
      void this.#update();
      void this.#tracks.renew();
    });
    void this.#update();
  }

  /**
   * Requests the states for the current selection. If the selection changes during a request, only the latest is
   * requested next.
   */
  async #update(): Promise<void> {
    const { stage, store } = this.#panes;
    if (this.#scrub !== undefined) {
      this.#scrub.max = String(Math.max(1, stage.trace.at.length));
      this.#scrub.value = String(store.row);
      this.#scrub.disabled = stage.trace.at.length === 0;
    }
    const since = countBelow(stage.trace.at, store.view.from);
    const { row, lastRow, isEvent } = this.#selection();
    const asked = `${stage.version}:${row}:${lastRow}:${isEvent}:${since}`;
    if (this.#busy || asked === this.#asked) return;
    this.#asked = asked;
    if (store.row === 0) {
      for (const id of ['state-changes', 'state-nodes']) element(id, HTMLElement)?.replaceChildren();
      return this.#showStatus('no recorded event is selected');
    }
    this.#busy = true;
    const nodes = stage.page.lanes.map(({ node }) => node);
    try {
      const answer = await this.#engine.ask<'states'>({
        name: 'states',
        which: stage.which,
        row,
        lastRow,
        since,
        nodes,
      });
      this.#draw(lastRow, isEvent ? row : undefined, answer);
    } catch (error) {
      this.#showStatus((error as Error).message);
    }
    this.#busy = false;
    void this.#update();
  }

  /**
   * Returns the rows of the selected event. A step can include several. A violation that is later than its row, such as a
   * missed deadline, is no event, and has the state at its own time.
   */
  #selection(): { readonly row: number; readonly lastRow: number; readonly isEvent: boolean } {
    const { stage, store } = this.#panes;
    const { row } = store;
    const step = stage.page.steps[(this.#panes.selectedStep() ?? 0) - 1];
    const isLater = step?.kind === 'violation' && step.row > 0 && step.at > (stage.trace.at[row - 1] ?? Infinity);
    const later = isLater ? stage.lastRowAt(step.at) : 0;
    if (later > row) return { row: later, lastRow: later, isEvent: false };
    const lastRow = stage.page.steps.find((one) => one.row === row && one.lastRow !== undefined)?.lastRow;
    return { row, lastRow: lastRow ?? row, isEvent: true };
  }

  #showStatus(text: string): void {
    const statusLine = element('state-said', HTMLElement);
    if (statusLine !== undefined) statusLine.textContent = text;
  }

  /** `row` is the last row that the states include, and `event` the first row of the selected event, if any. */
  #draw(row: number, event: number | undefined, { states, changes, changedBy }: EngineResponse<'states'>): void {
    const { stage, list } = this.#panes;
    const at = stage.trace.at[row - 1] ?? 0;
    const where = stage.page.nodes[stage.trace.node[(event ?? 0) - 1] as number] ?? '';
    this.#showStatus(`after row ${row}, at ${instant(at)}`);
    const end = event === undefined ? row : endOfEvent(stage.trace, row);
    const storedOn = (node: string): StoredValue[] => storedValues(stage.trace, stage.page.nodes.indexOf(node), end);
    const stored = storedOn(where).filter((value) => value.row >= (event ?? Infinity));
    const summary =
      event === undefined
        ? [makeElement('p', 'quiet', 'This is the state at the time of the violation.')]
        : [...this.#sending(event), ...this.#changes(where, changes, stored, changedBy, event)];
    element('state-changes', HTMLElement)?.replaceChildren(...summary);
    const cards = states.map((state) => this.#card(state, storedOn(state.node), row, state.node === where));
    element('state-nodes', HTMLElement)?.replaceChildren(...cards);
    element('state-frame', HTMLElement)?.scrollTo(0, 0);
    for (const link of document.querySelectorAll<HTMLElement>('#state-nodes [data-row]'))
      link.addEventListener('click', () => list.go(Number(link.dataset['row'])));
  }

  /** Renders a link to the sending of the message that a row delivers or drops. */
  #sending(row: number): HTMLElement[] {
    const { stage, list } = this.#panes;
    const sent = stage.trace.sending[row - 1] ?? 0;
    if (sent === 0 || sent === row) return [];
    const { node, at } = list.fields(sent);
    const link = button(`sent by ${printable(node)} at ${instant(at)}`, () => list.go(sent), 'plain');
    link.id = 'state-sending';
    return [link];
  }

  /** Renders the changes that the row `event` made. An old value leads to the event that had written it. */
  #changes(
    node: string,
    changes: readonly StateChange[],
    stored: readonly StoredValue[],
    event: number,
    selected: number,
  ): HTMLElement[] {
    if (changes.length + stored.length === 0) return [makeElement('p', 'quiet', 'This event changed no state.')];
    const list = makeElement('ul', 'changes');
    for (const { path, keys, before, after } of changes) {
      const item = makeElement('li', '');
      item.append(
        makeElement('span', 'quiet', `${printable(node)}.`),
        makeElement('strong', '', printable(path)),
        ' ',
        this.#linked(makeElement('del', '', printable(readable(before))), node, keys, event - 1),
        ' → ',
        makeElement('ins', '', printable(readable(after))),
      );
      list.append(item);
    }
    for (const { key, text } of stored) {
      const item = makeElement('li', '');
      item.append(
        makeElement('span', 'quiet', `storage of ${printable(node)}: `),
        makeElement('strong', '', printable(key)),
        ' ',
        makeElement('ins', '', storedText(text)),
      );
      list.append(item);
    }
    return event === selected || changes.length === 0
      ? [list]
      : [makeElement('p', 'quiet', `This is part of the event in row ${event}, which changed:`), list];
  }

  /** Makes a value select the last event up to `row` that wrote it. */
  #linked(value: HTMLElement, node: string, path: StatePath, row: number): HTMLElement {
    const { stage, store, list } = this.#panes;
    const follow = async (): Promise<void> => {
      const writer = await this.#engine.ask<'writer'>({ name: 'writer', which: stage.which, node, path, row });
      if (writer.row === 0) return this.#showStatus('no recorded event wrote this value');
      list.go(writer.row);
      store.field = path[0]?.toString();
    };
    value.role = 'link';
    value.tabIndex = 0;
    value.title = 'Go to the event that wrote this value';
    value.addEventListener('click', () => void follow().catch((error: Error) => this.#showStatus(error.message)));
    value.addEventListener('keydown', ({ key }) => key === 'Enter' && value.click());
    return value;
  }

  #value(node: string, { path, text, parts, isTime }: StateField, row: number): (HTMLElement | string)[] {
    const link = (shown: string, own: StatePath): HTMLElement =>
      this.#linked(makeElement('span', '', printable(shown)), node, own, row);
    if (parts === undefined) return [link(isTime ? instant(Number(text)) : readable(text), path)];
    const items = parts.flatMap(([key, part]) => [', ', link(readable(part), [...path, key])]);
    return [text.slice(0, 1), ...items.slice(1), text.slice(-1)];
  }

  #card(
    { node, changedBy, isModel, fields }: NodeState,
    stored: readonly StoredValue[],
    row: number,
    here: boolean,
  ): HTMLElement {
    const at = this.#panes.stage.trace.at[row - 1] ?? 0;
    const card = makeElement('div', here ? 'state is-here' : 'state');
    const head = makeElement('p', 'state-head');
    const phase = this.#phase(node, at);
    head.append(makeElement('strong', '', printable(node)), ` `, makeElement('span', 'quiet', phase));
    if (changedBy > 0) {
      const link = makeElement('button', 'plain', `fields changed in row ${changedBy}`);
      link.type = 'button';
      link.dataset['row'] = String(changedBy);
      head.append(' ', link);
    }
    card.append(head);
    const own = localClock(this.#panes.stage.page.lanes.find((lane) => lane.node === node)?.clock, at);
    const list = makeElement('dl', '');
    for (const [name, text] of clockLines(own, at))
      list.append(entry(makeElement('dt', '', name), [text], 'is-changed'));
    const isShown = ({ name, changed, isWritten }: StateField): boolean =>
      changed || isWritten || this.#all?.checked === true || NAMED.test(name);
    for (const field of isModel ? fields.filter(isShown).sort((a, b) => namedFirst(a) - namedFirst(b)) : fields) {
      const style = field.isWritten ? 'is-changed is-written' : field.changed ? 'is-changed' : '';
      list.append(entry(this.#term(node, field.name, field.plain), this.#value(node, field, row), style));
    }
    if (list.childElementCount > 0) card.append(list);
    else if (stored.length === 0)
      card.append(makeElement('p', 'quiet', fields.length === 0 ? 'no state' : 'unchanged in this window'));
    if (stored.length > 0) card.append(...this.#storage(stored));
    return card;
  }

  /** A fault can lose or damage what was written, so these are the writes and not the contents. */
  #storage(stored: readonly StoredValue[]): HTMLElement[] {
    const list = makeElement('dl', 'storage');
    for (const { key, text, row, risk } of stored.slice(-MAX_STORED)) {
      const link = button(storedText(text), () => this.#panes.list.go(row), 'plain');
      list.append(entry(makeElement('dt', '', printable(key)), [link, risk && ` (${risk})`], ''));
    }
    const more = stored.length > MAX_STORED ? `, ${MAX_STORED} of ${stored.length} keys` : '';
    return [makeElement('p', 'quiet storage-title', `last writes to storage${more}:`), list];
  }

  /** Renders a field's name. For a primitive field, it is a button that charts the value over time. */
  #term(node: string, name: string, plain: boolean): HTMLElement {
    const term = makeElement('dt', '');
    if (!plain) term.append(printable(name));
    else {
      const link = button(printable(name), () => void this.#tracks.toggle(node, name), 'plain');
      link.title = 'Chart this field over time';
      term.append(link);
    }
    return term;
  }

  #phase(node: string, at: number): string {
    const { page, scene } = this.#panes.stage;
    const lane = page.lanes.findIndex((one) => one.node === node);
    return scene.phases[lane]?.findLast((bar) => bar.from <= at)?.phase ?? '';
  }
}

/** Matches the key fields of the library's models, which are shown even if they did not change. */
const NAMED =
  /^(term|epoch|view|ballot|promised\w*|accepted\w*|votedFor|leader|primary|commit\w*|token|highestToken|fence|holder|lease\w*|validUntil|expiresAt|vectors?|versions?|clocks?|stamps?|breaker|mode)$/;

const namedFirst = ({ name }: StateField): number => (NAMED.test(name) ? 0 : 1);

function entry(term: HTMLElement, value: readonly (HTMLElement | string)[], className: string): HTMLElement {
  const line = makeElement('div', className);
  const definition = makeElement('dd', '');
  definition.append(...value);
  line.append(term, definition);
  return line;
}
