/**
 * The state that all panes share: the selection, the current time, the visible time window and the edits of a what-if
 * run. It is stored in the URL fragment, so that a view can be shared.
 */
import { isRecord } from '../../sim/base/objects.ts';
import type { PageData } from '../html/page-data.ts';
import { AddressWriter } from './address-writer.ts';
import { type Axis, LINEAR } from './axis.ts';

export interface View {
  readonly from: number;
  readonly to: number;
}

/** The minimum width of the time window, in µs. */
const NARROWEST = 20;

/** Returns the step whose code the terminal shows, or else the violation, the last change of role or the first step. */
export function openingStep({ steps }: PageData): PageData['steps'][number] | undefined {
  const shown = steps.filter(({ row }) => row > 0);
  return (
    shown.find(({ excerpt }) => excerpt !== undefined) ??
    shown.find(({ kind }) => kind === 'violation') ??
    shown.findLast(({ kind }) => kind === 'phase') ??
    shown[0]
  );
}

export class Store {
  /** The selected row, or 0 for none. */
  row = 0;
  /** The number of the step that the user selected, or 0. Several steps can have the same row. */
  step = 0;
  /** The top-level field of the state whose value has led to the selected row. */
  field: string | undefined;
  view: View;
  /** Whether the diagram shows linear time instead of event order. */
  isLinear = false;
  /** Whether the causal past of the selected event is highlighted. */
  past = false;
  /** The search query for the event list. */
  words = '';
  /** The edits of a what-if run as JSON, or an empty string. */
  edits = '';
  /** A time that the user selected but that was not recorded. */
  missing: number | undefined;
  /** A time that the user selected directly. If undefined, the time of the selected event applies. */
  instant: number | undefined;
  end: number;
  readonly #eventAxis: () => Axis;
  readonly #listeners: (() => void)[] = [];
  readonly #writer = new AddressWriter();
  /** The address that was opened, until the user selects something else. */
  #opened: URLSearchParams | undefined;
  #scheduled = false;

  constructor(opening: readonly [number, number], end: number, eventAxis: () => Axis) {
    this.#eventAxis = eventAxis;
    this.end = Math.max(1, end);
    this.view = { from: opening[0], to: Math.max(opening[1], opening[0] + NARROWEST) };
  }

  get axis(): Axis {
    return this.isLinear ? LINEAR : this.#eventAxis();
  }

  toggleAxis(): void {
    this.isLinear = !this.isLinear;
    this.changed();
  }

  /** Sets the end time after the displayed run has changed. */
  setEnd(end: number): void {
    this.end = Math.max(1, end);
  }

  /** Registers a listener that runs once in each frame in which something changed. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Selects what a run opens on, or else `row`. */
  start(page: PageData, row = page.focus): void {
    const step = openingStep(page);
    this.row = row ?? step?.row ?? 0;
    this.step = row === undefined ? (step?.number ?? 0) : 0;
  }

  edit(edits: string): void {
    this.edits = edits;
    this.#moved();
  }

  /** Makes the next address an entry of its own in the browser's history. */
  #moved(): void {
    this.#opened = undefined;
    this.#writer.moved();
    this.changed();
  }

  select(row: number): void {
    this.row = row;
    this.step = 0;
    this.field = undefined;
    this.missing = undefined;
    this.instant = undefined;
    this.#moved();
  }

  /** Goes to time `at`. `row` is the last event before it, or 0 if that time was not recorded. */
  goTo(at: number, row: number): void {
    if (row === 0) this.miss(at);
    else this.select(row);
    this.instant = at;
    this.reveal(at);
  }

  /** Toggles the highlighting of the selected event's causal past. */
  togglePast(): void {
    this.past = !this.past;
    this.changed();
  }

  /** Goes to a time that was not recorded. */
  miss(at: number): void {
    this.select(0);
    this.missing = at;
    this.reveal(at);
  }

  show(from: number, to: number): void {
    const width = Math.min(this.end * 1.02, Math.max(NARROWEST, to - from));
    const margin = this.end * 0.01;
    const start = Math.min(Math.max(from, -margin), this.end + margin - width);
    this.view = { from: start, to: start + width };
    this.changed();
  }

  /** Scales the window by `factor`, keeping `at` in the same position. */
  zoom(factor: number, at?: number): void {
    const { from, to } = this.#positions(this.view);
    const fixed = at === undefined ? (from + to) / 2 : this.axis.position(at);
    this.#showPositions(fixed - (fixed - from) * factor, (to - from) * factor);
  }

  /** Shows `view`, moved by a fraction of its width. */
  pan(share: number, view: View = this.view): void {
    const { from, to } = this.#positions(view);
    this.#showPositions(from + (to - from) * share, to - from);
  }

  /** Centres the window on `at` if that time is outside the window. */
  reveal(at: number): void {
    if (at >= this.view.from && at <= this.view.to) return;
    const { from, to } = this.#positions(this.view);
    this.#showPositions(this.axis.position(at) - (to - from) / 2, to - from);
  }

  #positions({ from, to }: View): View {
    return { from: this.axis.position(from), to: this.axis.position(to) };
  }

  #showPositions(from: number, width: number): void {
    const limits = this.#positions({ from: -this.end * 0.01, to: this.end * 1.01 });
    const start = Math.max(limits.from, Math.min(from, limits.to - width));
    this.show(this.axis.time(start), this.axis.time(start + width));
  }

  changed(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    requestAnimationFrame(() => {
      this.#scheduled = false;
      this.#writeHash();
      for (const listener of this.#listeners) listener();
    });
  }

  /** Opens a fragment such as `#e=12&s=4&v=100_200&t=150&c=1&q=order` or `#event=12`. `restore` then applies its selection. */
  open(hash: string): void {
    const parts = new URLSearchParams(hash.slice(1));
    // An anchor of the page selects nothing.
    if (hash !== '' && !hash.includes('=')) return;
    this.#opened = parts;
    this.past = parts.get('c') === '1';
    this.isLinear = parts.get('l') === '1';
    this.words = parts.get('q') ?? '';
    this.edits = validEdits(parts.get('w') ?? '');
  }

  /** Applies the selection of the opened address to a run with this many rows. Returns true if it has one. */
  restore(rows: number): boolean {
    const parts = this.#opened;
    if (parts === undefined) return false;
    const row = Number(parts.get('e') ?? parts.get('event'));
    const step = Number(parts.get('s'));
    const [from = NaN, to = NaN] = (parts.get('v') ?? '').split('_').map(Number);
    const at = parts.get('t');
    this.instant = at !== null && /^\d+$/.test(at) ? Number(at) : undefined;
    if (Number.isFinite(from) && Number.isFinite(to) && to > from) this.show(from, to);
    if (!Number.isInteger(row) || row > rows || (row <= 0 && !step)) return false;
    this.row = row;
    this.step = step || 0;
    this.field = parts.get('f') ?? undefined;
    return true;
  }

  #writeHash(): void {
    const { from, to } = this.view;
    const parts = {
      e: String(this.row),
      s: this.step,
      f: this.field,
      v: `${Math.round(from)}_${Math.round(to)}`,
      t: this.instant?.toString(),
      l: Number(this.isLinear),
      c: Number(this.past),
      q: this.words,
      w: this.edits,
    };
    const given = Object.entries(parts).filter(([, value]) => value);
    this.#writer.write(`#${given.map(([name, value]) => `${name}=${encodeURIComponent(value as string)}`).join('&')}`);
  }
}

/** Returns an empty string for edits that are cut off or damaged. */
function validEdits(text: string): string {
  try {
    const edits: unknown = JSON.parse(text);
    return isRecord(edits) && (edits['faults'] === undefined || isRecord(edits['faults'])) ? text : '';
  } catch {
    return '';
  }
}
