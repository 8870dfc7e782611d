/** The charts of one client group or component, with a shared time cursor. */
import { binAt, binEnd } from '../base/time-bins.ts';
import type { Micros } from '../../sim/base/time.ts';
import { html } from '../base/markup.ts';
import { chartSvg, timeAt, xOf } from '../dashboard/chart.ts';
import type { DashboardData, Subject } from '../dashboard/dashboard-data.ts';
import { binText, panelFrame, readingsAt } from '../dashboard/dashboard-markup.ts';
import type { Panel } from '../dashboard/panels.ts';

export interface CursorHooks {
  /** The pointer is over a time, or has left the charts. */
  hover(at: Micros | undefined): void;
  choose(at: Micros): void;
}

/** The number of bins by which each key moves the cursor. */
const KEY_STEPS: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
  PageDown: -10,
  PageUp: 10,
  Home: -Infinity,
  End: Infinity,
};

interface Plot {
  readonly panel: Panel;
  readonly element: HTMLElement;
  width: number;
  height: number;
}

export class DashboardPanels {
  readonly root = document.createElement('div');
  readonly #hooks: CursorHooks;
  #data: DashboardData | undefined;
  #plots: readonly Plot[] = [];
  #at: Micros | undefined;

  constructor(hooks: CursorHooks) {
    this.#hooks = hooks;
    this.root.className = 'dash-panels';
    new ResizeObserver(() => this.#draw()).observe(this.root);
  }

  /** `root` must be in the document, so that the charts can be measured. */
  show(data: DashboardData, subject: Subject, panels: readonly Panel[]): void {
    const frames = panels.map((panel) => panelFrame(panel, subject, data.bins));
    this.#data = data;
    this.root.innerHTML = html`${panels.length === 0 ? 'This component received no requests.' : frames}`.text;
    const elements = this.root.querySelectorAll<HTMLElement>('.dash-plot');
    this.#plots = panels.map((panel, i) => ({ panel, element: elements[i] as HTMLElement, width: 0, height: 0 }));
    for (const plot of this.#plots) this.#listen(plot, data);
    this.#draw();
  }

  setTime(at: Micros | undefined): void {
    this.#at = at;
    if (this.#data === undefined) return;
    const { bins } = this.#data;
    for (const { panel, element, width } of this.#plots) {
      const cursor = element.querySelector('.dash-cursor');
      cursor?.setAttribute('visibility', at === undefined ? 'hidden' : 'visible');
      cursor?.setAttribute('transform', `translate(${xOf(at ?? 0, width, bins)})`);
      const readings = readingsAt(panel, bins, at ?? 0);
      element.nextElementSibling?.querySelectorAll('b').forEach((value, i) => {
        const text = at === undefined ? '' : (readings[i]?.[1] ?? '');
        if (value.textContent !== text) value.textContent = text;
      });
      const ariaText = readings.map((reading) => reading.join(' ')).join(', ');
      element.setAttribute('aria-valuenow', String(Math.round(Math.min(at ?? 0, bins.end))));
      element.setAttribute('aria-valuetext', `${binText(bins, at ?? 0)}: ${ariaText}`);
    }
  }

  #draw(): void {
    const sizes = this.#plots.map(({ element }) => [element.clientWidth, element.clientHeight]);
    for (const [i, plot] of this.#plots.entries()) {
      const [width = 0, height = 0] = sizes[i] ?? [];
      if (this.#data === undefined || width === 0 || (width === plot.width && height === plot.height)) continue;
      Object.assign(plot, { width, height });
      plot.element.innerHTML = chartSvg(plot.panel, this.#data, width, height).text;
    }
    this.setTime(this.#at);
  }

  #listen(plot: Plot, { bins }: DashboardData): void {
    const { element } = plot;
    const { hover, choose } = this.#hooks;
    const timeOf = ({ clientX }: MouseEvent): Micros =>
      timeAt(clientX - element.getBoundingClientRect().left, plot.width, bins);
    // A click, unlike a pointerdown, does not fire when a touch scrolls the page.
    element.addEventListener('click', (event) => choose(timeOf(event)));
    element.addEventListener('pointermove', (event) => (event.buttons === 1 ? choose : hover)(timeOf(event)));
    element.addEventListener('pointerleave', () => hover(undefined));
    element.addEventListener('keydown', (event) => {
      const step = KEY_STEPS[event.key];
      if (step === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      const bin = binAt(bins, (binAt(bins, this.#at ?? 0) + step) * bins.width);
      choose(Math.round((bin * bins.width + binEnd(bins, bin)) / 2));
    });
  }
}
