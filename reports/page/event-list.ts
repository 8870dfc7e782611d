/**
 * The virtualised event list, which renders only the visible rows. It follows the selection, and its keys move the
 * selection. Browsers collapse elements taller than about 17 million px, so the scroll position of a very long list is
 * scaled.
 */
import { clipped } from '../../explain/base/printable.ts';
import { countBelow } from '../../sim/base/binary-search.ts';
import { grouped, instant } from '../../explain/base/quantity.ts';
import { truncate } from '../../sim/base/text.ts';
import type { PageData } from '../html/page-data.ts';
import { rowText } from '../../explain/facts/row-text.ts';
import type { TraceKind } from '../../sim/trace/trace.ts';
import type { PageTrace } from '../packing/trace-columns.ts';
import { element, makeElement } from './elements.ts';
import type { Stage } from './stage.ts';
import type { Store } from './store.ts';
import { hasWord } from './word-search.ts';

const ROW = 22;
const TALLEST = 12_000_000;
const OVERSCAN = 8;
const LONGEST_TRAIL = 8;

export class EventList {
  /** Texts that replace those of raw rows. */
  readonly decoded: Map<number, string> = new Map();
  readonly #stage: Stage;
  readonly #store: Store;
  readonly #list = element('event-list', HTMLElement) as HTMLElement;
  readonly #rows = element('event-rows', HTMLElement) as HTMLElement;
  #steps: ReadonlyMap<number, number> = new Map();
  #strong: ReadonlySet<number> = new Set();
  #failureRow = 0;
  /** The rows that match the search, in order. */
  #matching = new Int32Array(0);
  #searched = '';
  #isHidden: (row: number) => boolean = () => false;
  #texts: string[] | undefined;
  #firstEffect: Int32Array | undefined;
  #followed = -1;
  #missed: number | undefined;

  constructor(stage: Stage, store: Store) {
    this.#stage = stage;
    this.#store = store;
    this.renew();
    this.#list.addEventListener('scroll', () => this.draw(), { passive: true });
    this.#list.addEventListener('click', (event) => {
      const row = Number((event.target as Element).closest<HTMLElement>('.event')?.dataset['row'] ?? 0);
      if (row > 0) this.go(row);
    });
  }

  /** Reloads the list after the displayed run has changed. */
  renew(): void {
    const { page, trace } = this.#stage;
    this.#steps = new Map(
      page.steps
        .filter((step) => step.row > 0)
        .toReversed()
        .map((step) => [step.row, step.number]),
    );
    this.#strong = new Set(page.highlighted);
    this.#failureRow = page.steps.find((step) => step.kind === 'violation')?.row ?? 0;
    this.#matching = Int32Array.from({ length: trace.at.length }, (_, i) => i + 1);
    this.#texts = undefined;
    this.#firstEffect = undefined;
    this.#followed = -1;
    if (this.#searched !== '') this.search(this.#searched);
  }

  get #page(): PageData {
    return this.#stage.page;
  }

  get #trace(): PageTrace {
    return this.#stage.trace;
  }

  /** Returns the text of a row. */
  text(row: number): string {
    return this.decoded.get(row) ?? rowText(this.fields(row));
  }

  fields(row: number): Parameters<typeof rowText>[0] {
    const trace = this.#trace;
    const i = row - 1;
    const name = (column: Int32Array): string => this.#page.nodes[column[i] as number] ?? '';
    return {
      at: trace.at[i] as number,
      kind: (trace.kinds[trace.kind[i] as number] ?? 'none') as TraceKind,
      node: name(trace.node),
      peer: name(trace.peer),
      label: trace.strings[trace.label[i] as number] ?? '',
      detail: trace.detail.get(row),
    };
  }

  /** Selects a row and reveals it in all panes. */
  go(row: number): void {
    if (row < 1 || row > this.#trace.at.length) return;
    this.#store.select(row);
    this.#store.reveal(this.#trace.at[row - 1] as number);
  }

  /** Selects the first listed row at or after `at`, or reports that the trace does not cover it. */
  goToTime(at: number): void {
    const [from, to] = this.#page.recorded ?? [at, at];
    this.#store.goTo(at, at < from || at > to ? 0 : (this.#matching[this.#placeOf(this.#rowAt(at))] ?? 0));
  }

  /** The rows that match the search, or undefined if the search is empty. */
  get found(): Int32Array | undefined {
    return this.#searched === '' ? undefined : this.#matching;
  }

  /** Leaves rows out of the list and its search. */
  hide(isHidden: (row: number) => boolean): void {
    this.#isHidden = isHidden;
    this.search(this.#searched);
  }

  /** Filters the list to rows that contain all words, in any order and ignoring case. */
  search(words: string): void {
    const wanted = words
      .toLowerCase()
      .split(/\s+/)
      .filter((word) => word !== '');
    this.#searched = wanted.join(' ');
    const all = Array.from({ length: this.#trace.at.length }, (_, i) => i + 1);
    const listed = all.filter((row) => !this.#isHidden(row));
    if (wanted.length > 0) {
      this.#texts ??= all.map((row) => this.text(row).toLowerCase());
      const texts = this.#texts;
      this.#matching = Int32Array.from(
        listed.filter((row) => wanted.every((word) => hasWord(texts[row - 1] as string, word))),
      );
    } else this.#matching = Int32Array.from(listed);
    this.#followed = -1;
    this.update();
  }

  /** Selects the next (1) or previous (−1) matching row. */
  step(direction: 1 | -1): void {
    const place = this.#placeOf(this.#store.row || this.#rowAt((this.#store.view.from + this.#store.view.to) / 2));
    const exact = this.#matching[place] === this.#store.row;
    const next = this.#matching[direction > 0 && !exact ? place : place + direction];
    if (next !== undefined) this.go(next);
  }

  cause(): void {
    const cause = this.#trace.cause[this.#store.row - 1] ?? 0;
    if (cause > 0) this.go(cause);
  }

  effect(): void {
    const effect = this.#effectOf(this.#store.row);
    if (effect > 0) this.go(effect);
  }

  #effectOf(row: number): number {
    const { cause } = this.#trace;
    if (this.#firstEffect === undefined) {
      this.#firstEffect = new Int32Array(cause.length + 1);
      for (let i = cause.length - 1; i >= 0; i--) this.#firstEffect[cause[i] as number] = i + 1;
    }
    return row === 0 ? 0 : (this.#firstEffect[row] ?? 0);
  }

  /** Redraws the list, and scrolls to the selected row if the selection has changed. */
  update(): void {
    if (this.#store.row !== this.#followed || this.#store.missing !== this.#missed) {
      this.#followed = this.#store.row;
      this.#missed = this.#store.missing;
      this.#scrollTo(this.#placeOf(this.#store.row || this.#rowAt(this.#page.failedAt ?? 0)));
      this.#drawDetail();
    }
    this.draw();
  }

  /** Returns the first row at or after `at`. */
  #rowAt(at: number): number {
    const i = this.#trace.at.findIndex((time) => time >= at);
    return i < 0 ? this.#trace.at.length : i + 1;
  }

  /** Returns the list index of the first matching row at or after `row`. */
  #placeOf(row: number): number {
    return countBelow(this.#matching, row);
  }

  get #height(): number {
    return Math.min(TALLEST, this.#matching.length * ROW);
  }

  /** Returns the fractional list index at the top of the viewport. */
  #topPlace(): number {
    const list = this.#list;
    const whole = this.#matching.length * ROW;
    if (whole <= TALLEST) return list.scrollTop / ROW;
    const share = list.scrollTop / Math.max(1, this.#height - list.clientHeight);
    return (share * (whole - list.clientHeight)) / ROW;
  }

  #scrollTo(place: number): void {
    const list = this.#list;
    const visible = list.clientHeight / ROW;
    const top = this.#topPlace();
    if (place >= top + 1 && place <= top + visible - 2) return;
    const target = Math.max(0, place - visible / 2);
    const whole = this.#matching.length * ROW;
    this.#rows.style.height = `${this.#height}px`;
    if (whole <= TALLEST) list.scrollTop = target * ROW;
    else list.scrollTop = ((target * ROW) / (whole - list.clientHeight)) * (this.#height - list.clientHeight);
  }

  draw(): void {
    const top = this.#topPlace();
    const first = Math.max(0, Math.floor(top) - OVERSCAN);
    const last = Math.min(this.#matching.length, Math.ceil(top + this.#list.clientHeight / ROW) + OVERSCAN);
    this.#rows.style.height = `${this.#height}px`;
    const children: HTMLElement[] = [];
    for (let place = first; place < last; place++) {
      const child = this.#rowElement(this.#matching[place] as number, place);
      // Position relative to the scroll offset, so that rows keep their height in a scaled list.
      child.style.top = `${this.#list.scrollTop + (place - top) * ROW}px`;
      children.push(child);
    }
    this.#rows.replaceChildren(...children);
    const selected = children.find((child) => child.getAttribute('aria-selected') === 'true');
    if (selected === undefined) this.#list.removeAttribute('aria-activedescendant');
    else this.#list.setAttribute('aria-activedescendant', selected.id);
    const statusLine = element('events-said', HTMLElement);
    const found = this.#matching.length;
    const all = this.#trace.at.length;
    // One event of the simulator can write several rows, such as a delivery and the sends of its handler.
    const text = `${this.#searched === '' && found === all ? '' : `${grouped(found)} of `}${grouped(all)} trace rows`;
    if (statusLine !== undefined && statusLine.textContent !== text) statusLine.textContent = text;
  }

  #rowElement(row: number, place: number): HTMLElement {
    const kind = this.#trace.kinds[this.#trace.kind[row - 1] as number] ?? 'none';
    const shape = kind.startsWith('fault') ? 'fault' : kind;
    const child = makeElement('div', `event ${shape}`);
    child.id = `event-${row}`;
    child.dataset['row'] = String(row);
    child.setAttribute('role', 'option');
    child.setAttribute('aria-selected', String(row === this.#store.row));
    child.setAttribute('aria-setsize', String(this.#matching.length));
    child.setAttribute('aria-posinset', String(place + 1));
    if (this.#strong.has(row)) child.classList.add('strong');
    if (row === this.#failureRow) child.classList.add('violation');
    child.append(
      makeElement('span', 'at', ((this.#trace.at[row - 1] as number) / 1e6).toFixed(4)),
      makeElement('span', 'text', clipped(this.text(row), 400)),
    );
    const step = this.#steps.get(row);
    if (step !== undefined) child.append(makeElement('span', 'badge', String(step)));
    return child;
  }

  #nothingSelected(): HTMLElement {
    const { missing } = this.#store;
    const { recorded } = this.#page;
    if (missing === undefined || recorded === undefined) return makeElement('p', 'quiet', 'No event selected.');
    const [from, to] = recorded.map(instant);
    return makeElement('p', 'warning', `${instant(missing)} was not recorded. The trace covers ${from} to ${to}.`);
  }

  /** Shows the selected event in full, with links to its cause and its effect. */
  #drawDetail(): void {
    const detail = element('event-detail', HTMLElement);
    const row = this.#store.row;
    if (detail === undefined) return;
    if (row === 0) {
      detail.replaceChildren(this.#nothingSelected());
      return;
    }
    const links = makeElement('div', 'links');
    for (const [name, key, target] of [
      ['Cause', 'p', this.#trace.cause[row - 1] ?? 0],
      ['Effect', 'n', this.#effectOf(row)],
    ] as const) {
      const button = makeElement('button', '', `${name} `);
      button.type = 'button';
      button.disabled = target === 0;
      button.append(makeElement('kbd', '', key));
      button.addEventListener('click', () => this.go(target));
      links.append(button);
    }
    const head = makeElement('span', 'quiet', `row ${row} · ${instant(this.#trace.at[row - 1] as number)}`);
    detail.replaceChildren(links, head, makeElement('pre', '', clipped(this.text(row), 20_000)), this.#trail(row));
  }

  /** Renders the chain of causes across messages, timers and faults, up to a maximum length. */
  #trail(row: number): HTMLElement {
    const trail = makeElement('p', 'trail quiet');
    let at = this.#trace.cause[row - 1] ?? 0;
    for (let steps = 0; at > 0 && steps < LONGEST_TRAIL; steps++) {
      const target = at;
      const link = makeElement('button', 'plain', truncate(this.text(at), 34));
      link.type = 'button';
      link.addEventListener('click', () => this.go(target));
      trail.append(steps === 0 ? 'caused by ' : ' ← ', link);
      at = this.#trace.cause[at - 1] ?? 0;
    }
    if (at > 0) trail.append(' ← …');
    return trail;
  }
}
