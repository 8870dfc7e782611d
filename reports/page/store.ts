/**
 * The state that all panes share: the selected row, the current time and the visible time window. It is stored in the
 * URL fragment, so that a view can be shared.
 */

export interface View {
  readonly from: number;
  readonly to: number;
}

/** The minimum width of the time window, in µs. */
const NARROWEST = 20;

export class Store {
  /** The selected row, or 0 for none. */
  row = 0;
  view: View;
  /** Whether the causal past of the selected event is highlighted. */
  past = false;
  /** The search query for the event list. */
  words = '';
  /** A time that the user selected but that was not recorded. */
  missing: number | undefined;
  /** A time that the user selected directly. If undefined, the time of the selected event applies. */
  instant: number | undefined;
  end: number;
  readonly #listeners: (() => void)[] = [];
  #scheduled = false;

  constructor(opening: readonly [number, number], end: number) {
    this.end = Math.max(1, end);
    this.view = { from: opening[0], to: Math.max(opening[1], opening[0] + NARROWEST) };
  }

  /** Sets the end time after the displayed run has changed. */
  setEnd(end: number): void {
    this.end = Math.max(1, end);
  }

  /** Registers a listener that runs once in each frame in which something changed. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  select(row: number): void {
    this.row = row;
    this.missing = undefined;
    this.instant = undefined;
    this.changed();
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
    this.row = 0;
    this.missing = at;
    this.instant = undefined;
    this.reveal(at);
    this.changed();
  }

  show(from: number, to: number): void {
    const width = Math.min(this.end * 1.02, Math.max(NARROWEST, to - from));
    const margin = this.end * 0.01;
    const start = Math.min(Math.max(from, -margin), this.end + margin - width);
    this.view = { from: start, to: start + width };
    this.changed();
  }

  /** Scales the window by `factor`, keeping `at` in the same position. */
  zoom(factor: number, at = (this.view.from + this.view.to) / 2): void {
    const { from, to } = this.view;
    this.show(at - (at - from) * factor, at + (to - at) * factor);
  }

  /** Moves the window by a fraction of its width. */
  pan(share: number): void {
    const { from, to } = this.view;
    this.show(from + (to - from) * share, to + (to - from) * share);
  }

  /** Centres the window on `at` if that time is outside the window or close to its edge. */
  reveal(at: number): void {
    const { from, to } = this.view;
    const width = to - from;
    if (at >= from + width * 0.04 && at <= to - width * 0.04) return;
    this.show(at - width / 2, at + width / 2);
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

  /**
   * Restores the view from a fragment such as `#e=12&v=100_200&t=150&c=1&q=order` or `#event=12`. Returns true if it
   * selects a row.
   */
  readHash(rows: number): boolean {
    const parts = new URLSearchParams(location.hash.slice(1));
    const row = Number(parts.get('e') ?? parts.get('event'));
    this.past = parts.get('c') === '1';
    this.words = parts.get('q') ?? '';
    const [from = NaN, to = NaN] = (parts.get('v') ?? '').split('_').map(Number);
    if (Number.isInteger(row) && row > 0 && row <= rows) this.row = row;
    const at = parts.get('t');
    this.instant = at !== null && /^\d+$/.test(at) ? Number(at) : undefined;
    if (Number.isFinite(from) && Number.isFinite(to) && to > from) this.show(from, to);
    return this.row === row && row > 0;
  }

  #writeHash(): void {
    const { from, to } = this.view;
    const hash = `#e=${this.row}&v=${Math.round(from)}_${Math.round(to)}${this.instant === undefined ? '' : `&t=${this.instant}`}${this.past ? '&c=1' : ''}${this.words === '' ? '' : `&q=${encodeURIComponent(this.words)}`}`;
    if (hash !== location.hash) history.replaceState(null, '', hash);
  }
}
