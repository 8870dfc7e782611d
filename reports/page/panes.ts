/** Coordinates the diagram, minimap, event list and charts of the displayed run. They share one selection. */
import { causalPast } from '../../explain/facts/causal-past.ts';
import type { Dashboard } from './dashboard.ts';
import { dashboardPane } from './dashboard-pane.ts';
import { Diagram } from './diagram.ts';
import type { MovedWindow } from './drag-fault.ts';
import type { PageTrace } from '../packing/trace-columns.ts';
import { element } from './elements.ts';
import { EventList } from './event-list.ts';
import { fillLegend } from './legend.ts';
import { MetricCharts } from './metric-charts.ts';
import { MapPane } from './map-pane.ts';
import { Minimap } from './minimap.ts';
import { onSchemeChange, readPalette } from './palette.ts';
import type { Stage } from './stage.ts';
import type { Store } from './store.ts';

export class Panes {
  readonly stage: Stage;
  readonly store: Store;
  readonly list: EventList;
  #palette = readPalette();
  readonly #diagram: Diagram | undefined;
  readonly #minimap: Minimap | undefined;
  readonly #map: MapPane;
  readonly #dashboard: Dashboard | undefined;
  #charts: MetricCharts | undefined;
  #past: { readonly key: string; readonly flags: Uint8Array } | undefined;
  #shown: { readonly found: Int32Array; readonly flags: Uint8Array } | undefined;

  constructor(stage: Stage, store: Store) {
    this.stage = stage;
    this.store = store;
    this.list = new EventList(stage, store);
    const palette = (): ReturnType<typeof readPalette> => this.#palette;
    const past = (): Uint8Array | undefined => this.#causalPast() ?? this.#found();
    const canvas = element('diagram', HTMLCanvasElement);
    const small = element('minimap', HTMLCanvasElement);
    this.#diagram =
      canvas && new Diagram(canvas, { stage, store, palette, past, describe: (row) => this.list.text(row) });
    this.#minimap = small && new Minimap(small, { stage, store, palette });
    this.#map = new MapPane(stage, store);
    this.#dashboard = dashboardPane(stage, store, this.#map);
    store.onChange(() => this.#draw());
    onSchemeChange(() => {
      this.#palette = readPalette();
      this.redraw();
    });
    addEventListener('resize', () => {
      this.#charts?.resize();
      this.fit();
    });
  }

  /** Registers a callback for when the user drags a fault to another time window. */
  onWindow(moved: MovedWindow): void {
    this.#diagram?.onWindow(moved);
  }

  /** Redraws everything. Call it initially, and whenever the run or the colours change. */
  redraw(): void {
    this.#dashboard?.show(this.stage.page.dashboard);
    this.#buildCharts();
    this.fit();
  }

  /** Updates all panes after the displayed run has changed. */
  renew(): void {
    this.store.setEnd(this.stage.page.end);
    this.list.renew();
    this.redraw();
    this.store.changed();
  }

  /** Returns flags for the causal past of the selected event, if that view is enabled. */
  #causalPast(): Uint8Array | undefined {
    const { store, stage } = this;
    if (!store.past || store.row === 0) return undefined;
    const key = `${stage.version}:${store.row}`;
    if (this.#past?.key !== key) this.#past = { key, flags: causalPast(stage.trace, [store.row]) };
    return this.#past.flags;
  }

  /** Returns flags for the rows that match the search, so that a request can be followed across services. */
  #found(): Uint8Array | undefined {
    const { found } = this.list;
    if (found === undefined) return undefined;
    if (this.#shown?.found === found) return this.#shown.flags;
    const flags = new Uint8Array(this.stage.trace.at.length + 1);
    for (const row of found) flags[row] = 1;
    // A message's payload is on its send row, but it is highlighted by its end row.
    const { count, sendRow, endRow } = this.stage.scene.messages;
    for (let i = 0; i < count; i++) if (flags[sendRow[i] as number] === 1) flags[endRow[i] as number] = 1;
    this.#shown = { found, flags };
    return flags;
  }

  /** Zooms to show all search matches. */
  showFound(): void {
    const { found } = this.list;
    const { at } = this.stage.trace;
    const first = found?.at(0);
    const last = found?.at(-1);
    if (first === undefined || last === undefined) return;
    const from = at[first - 1] as number;
    const to = at[last - 1] as number;
    const margin = Math.max(1, (to - from) * 0.05);
    this.store.show(from - margin, to + margin);
  }

  /** Sizes the diagram to the available screen space. */
  fit(): void {
    const legend = element('legend', HTMLElement);
    if (legend !== undefined) fillLegend(legend, this.stage.scene, this.#palette);
    this.#diagram?.fit();
    this.#draw();
  }

  /** Returns the number of the step at the selection, if there is one. */
  selectedStep(): number | undefined {
    const { row, step, field, missing, instant } = this.store;
    const here = this.stage.page.steps.filter((one) =>
      one.row > 0 ? one.row === row : one.at === (missing ?? instant),
    );
    // A value has led to the event that wrote it.
    const writer = field === undefined ? undefined : here.find(({ kind }) => kind !== 'violation');
    const chosen =
      here.find(({ number }) => number === step) ?? writer ?? here.find(({ kind }) => kind === 'violation');
    return (chosen ?? here[0])?.number;
  }

  #draw(): void {
    this.#diagram?.draw();
    this.#minimap?.draw();
    this.#map.draw();
    this.list.update();
    element('show-past', HTMLButtonElement)?.setAttribute('aria-pressed', String(this.store.past));
    element('linear-time', HTMLButtonElement)?.setAttribute('aria-pressed', String(this.store.isLinear));
    markStep(this.selectedStep());
    markOperation(this.stage.trace, this.store.row);
  }

  #buildCharts(): void {
    const root = element('charts', HTMLElement);
    if (root === undefined) return;
    const { store, stage } = this;
    this.#charts ??= new MetricCharts(root, {
      page: () => stage.page,
      palette: () => this.#palette,
      jump: (at) => {
        const width = Math.min(stage.page.end / 10, store.view.to - store.view.from);
        store.show(at - width / 2, at + width / 2);
      },
    });
    this.#charts.build(root);
  }
}

/** Marks a newly selected step, and scrolls the list to it. `scrollIntoView` would scroll the page too. */
function markStep(number: number | undefined): void {
  const marked = document.querySelector('[data-step][aria-current]');
  const button = document.querySelector(`[data-step="${number}"]`);
  if (button === marked) return;
  marked?.removeAttribute('aria-current');
  button?.setAttribute('aria-current', 'true');
  const item = button?.parentElement;
  const list = item?.parentElement;
  if (!item || !list) return;
  const least = item.offsetTop + item.offsetHeight - list.clientHeight;
  const wanted = Math.min(item.offsetTop, Math.max(least, list.scrollTop));
  // The list starts with a whole step, which can require space after the last one.
  const items = [...list.querySelectorAll('li')];
  const top = items.find(({ offsetTop }) => offsetTop >= wanted - 1)?.offsetTop ?? 0;
  list.style.paddingBottom = '0';
  list.style.paddingBottom = `${Math.max(0, top + list.clientHeight - list.scrollHeight)}px`;
  list.scrollTop = top;
}

/** Highlights the bar of the operation that the selected event invokes or completes. */
function markOperation({ detail }: PageTrace, selected: number): void {
  const idOf = (row: number): string | undefined => /^#\d+ /.exec(detail.get(row) ?? '')?.[0];
  const id = idOf(selected);
  for (const bar of document.querySelectorAll('a.op')) {
    const row = Number(bar.getAttribute('href')?.slice('#e='.length));
    if (id !== undefined && idOf(row) === id) bar.setAttribute('aria-current', 'true');
    else bar.removeAttribute('aria-current');
  }
}
