/** Mounts a dashboard: the charts of a client group, and a list of components with the charts of the selected one. */
import type { Micros } from '../../sim/base/time.ts';
import { html, isolated } from '../base/markup.ts';
import type { DashboardData, Subject } from '../dashboard/dashboard-data.ts';
import { binText, endpointButtons, markerList, subjectButtons } from '../dashboard/dashboard-markup.ts';
import { overlaid, panelsOf, withFirst, type FirstChart, type Panel } from '../dashboard/panels.ts';
import { DashboardPanels } from './dashboard-panels.ts';

export interface DashboardHooks {
  /** Called when the user selects a component in the list. */
  onSelect?(component: string): void;
  /** Called when the user clicks or drags in a chart, or moves the cursor with the keyboard. */
  onTime?(at: Micros): void;
  /**
   * The element for the list of components and their charts.
   * @defaultValue They follow the charts of the clients.
   */
  readonly componentsRoot?: HTMLElement | undefined;
}

/** Another variant of the design, whose lines are drawn over the charts. */
export interface Variant {
  readonly title: string;
  readonly dashboard: DashboardData | undefined;
}

export interface Dashboard {
  /** Shows another run. The selected component, client group and endpoint are kept if that run has them. */
  show(data: DashboardData | undefined, others?: readonly Variant[], first?: FirstChart): void;
  /** Selects a component by its name or by one of its nodes. An unknown one is ignored. Initially the overloaded one is shown, or the first. */
  select(component: string | undefined): void;
  /** Moves the cursor, and shows the values at that time in the legends. */
  setTime(at: Micros | undefined): void;
}

export const mountDashboard = (root: HTMLElement, hooks: DashboardHooks = {}): Dashboard => new Mounted(root, hooks);

const findSubject = (subjects: readonly Subject[], wanted: string | undefined): Subject | undefined =>
  subjects.find(({ name }) => name === wanted) ?? subjects.find(({ nodes }) => nodes.includes(wanted ?? ''));

/** Returns the component or client group with this name or node. Monitors and other control nodes have no charts. */
export const selectable = ({ components, clients }: DashboardData, wanted: string | undefined): Subject | undefined =>
  findSubject([...components, ...clients], wanted);

/** A list of buttons, a title and the charts of the selected entry. */
class Section {
  readonly root = document.createElement('div');
  readonly panels: DashboardPanels;
  shown: Subject | undefined;

  constructor(className: string, panels: DashboardPanels, pick: (index: number) => void) {
    this.root.className = `dash ${className}`;
    this.panels = panels;
    this.root.addEventListener('click', ({ target }) => {
      const index = (target as Element).closest<HTMLElement>('[data-index]')?.dataset['index'];
      if (index !== undefined) pick(Number(index));
    });
  }

  /** Replaces the content. `list` is the HTML before the charts, and `footer` the HTML after them. */
  reset(list: string, footer = ''): void {
    this.shown = undefined;
    this.root.innerHTML = `${list}<div class="dash-body"><p class="dash-title"><strong></strong> <span></span></p>${footer}</div>`;
    this.root.querySelector('.dash-title')?.after(this.panels.root);
  }

  /** `index` is the position of the pressed button, or -1. */
  show(data: DashboardData, subject: Subject, index: number, title: string, panels: readonly Panel[]): void {
    if (subject === this.shown) return;
    this.shown = subject;
    const buttons = this.root.querySelectorAll<HTMLElement>('[data-index]');
    buttons.forEach((button, i) => button.setAttribute('aria-pressed', String(i === index)));
    scrollWithinParent(buttons[index]);
    const heading = this.root.querySelector('.dash-title strong');
    if (heading !== null) heading.innerHTML = isolated(title).text;
    this.panels.show(data, subject, panels);
  }

  setTime(at: Micros | undefined, text: string): void {
    this.panels.setTime(at);
    const label = this.root.querySelector('.dash-title span');
    if (label !== null && label.textContent !== text) label.textContent = text;
  }
}

/** `scrollIntoView` would scroll the page too. */
function scrollWithinParent(button: HTMLElement | undefined): void {
  if (button === undefined || button.parentElement === null) return;
  const inner = button.getBoundingClientRect();
  const outer = button.parentElement.getBoundingClientRect();
  button.parentElement.scrollBy(
    Math.min(0, inner.left - outer.left) || Math.max(0, inner.right - outer.right),
    Math.min(0, inner.top - outer.top) || Math.max(0, inner.bottom - outer.bottom),
  );
}

class Mounted implements Dashboard {
  readonly #clients: Section;
  readonly #components: Section;
  #data: DashboardData | undefined;
  #others: readonly Variant[] = [];
  #first: FirstChart | undefined;
  #group: Subject | undefined;
  #groupName: string | undefined;
  #endpoint: string | undefined;
  #component: string | undefined;
  #at: Micros | undefined;

  constructor(root: HTMLElement, hooks: DashboardHooks) {
    const cursor = {
      hover: (at: Micros | undefined): void => this.#showTime(at ?? this.#at),
      choose: (at: Micros): void => {
        this.setTime(at);
        hooks.onTime?.(at);
      },
    };
    this.#clients = new Section('dash-clients', new DashboardPanels(cursor), (index) => {
      this.#groupName = this.#data?.clients[index]?.name;
      this.#endpoint = undefined;
      this.#update();
    });
    this.#clients.root.addEventListener('click', ({ target }) => {
      const index = (target as Element).closest<HTMLElement>('[data-endpoint]')?.dataset['endpoint'];
      if (index === undefined) return;
      const name = this.#group?.endpoints?.[Number(index)]?.name;
      this.#endpoint = name === this.#endpoint ? undefined : name;
      this.#update();
      this.#clients.root.querySelector<HTMLElement>(`[data-endpoint="${index}"]`)?.focus();
    });
    this.#components = new Section('dash-components', new DashboardPanels(cursor), (index) => {
      const name = this.#data?.components[index]?.name;
      this.select(name);
      if (name !== undefined) hooks.onSelect?.(name);
    });
    root.append(this.#clients.root);
    (hooks.componentsRoot ?? root).append(this.#components.root);
  }

  show(data: DashboardData | undefined, others: readonly Variant[] = [], first?: FirstChart): void {
    this.#first = first ?? data?.first;
    this.#data = data;
    this.#others = others;
    this.#clients.root.hidden = data === undefined;
    this.#components.root.hidden = data === undefined || data.components.length === 0;
    if (data === undefined) return;
    const { clients, components, omitted } = data;
    const groups = clients.length > 1 && subjectButtons(clients, 'Client groups', omitted.clients);
    const lists = html`<div class="dash-lists">
      ${groups}
      <div class="dash-endpoints"></div>
    </div>`;
    this.#clients.reset(lists.text, html`${markerList(data)}`.text);
    this.#components.reset(subjectButtons(components, 'Components', omitted.components).text);
    this.#update();
  }

  select(component: string | undefined): void {
    const data = this.#data;
    if (data !== undefined && component !== undefined && selectable(data, component) === undefined) return;
    this.#component = component;
    this.#update();
  }

  setTime(at: Micros | undefined): void {
    this.#at = at;
    this.#showTime(at);
  }

  #update(): void {
    const data = this.#data;
    if (data === undefined) return;
    const { clients, components } = data;
    // A large healthy group would hide a small one that misses its SLO in the total.
    const missing = clients.slice(1).filter(({ slos }) => slos.some(({ isViolated }) => isViolated));
    const usual = (missing.length < clients.length - 1 ? missing[0] : undefined) ?? clients[0];
    const group = findSubject(clients, this.#groupName) ?? usual;
    const component = selectable(data, this.#component ?? data.overloaded) ?? components[0];
    if (group !== undefined) this.#showClients(data, group);
    if (component !== undefined) {
      const panels = this.#panelsOf(component, (other) => selectable(other, component.name));
      this.#components.show(data, component, components.indexOf(component), component.name, panels);
    }
    this.#showTime(this.#at);
  }

  #showClients(data: DashboardData, group: Subject): void {
    const endpoint = findSubject(group.endpoints ?? [], this.#endpoint);
    const subject = endpoint ?? group;
    if (subject === this.#clients.shown) return;
    this.#group = group;
    const list = this.#clients.root.querySelector('.dash-endpoints');
    if (list !== null) list.innerHTML = endpointButtons(group, subject).text;
    const panels = this.#panelsOf(subject, ({ clients }) => {
      const same = findSubject(clients, group.name);
      return endpoint === undefined ? same : findSubject(same?.endpoints ?? [], endpoint.name);
    });
    const title = endpoint === undefined ? group.name : `${group.name}: ${endpoint.name}`;
    this.#clients.show(
      data,
      subject,
      data.clients.indexOf(group),
      title,
      withFirst(panels, this.#firstPanel(data, group, subject, panels)),
    );
  }

  #firstPanel(data: DashboardData, group: Subject, shown: Subject, panels: readonly Panel[]): Panel | undefined {
    const first = this.#first;
    if (first === undefined || 'lines' in first) return first;
    const find = (one: DashboardData): Subject | undefined =>
      findSubject((findSubject(one.clients, first.subject) ?? one.clients[0])?.endpoints ?? [], first.endpoint) ??
      selectable(one, first.subject);
    const subject = find(data) ?? shown;
    const isWanted = ({ title }: Panel): boolean => title === first.title;
    if (subject === shown) return panels.find(isWanted);
    const panel = this.#panelsOf(subject, (other) => find(other) ?? findSubject(other.clients, group.name)).find(
      isWanted,
    );
    const all = first.endpoint === undefined || first.endpoint === subject.name ? '' : ', all endpoints';
    return panel && { ...panel, title: `${panel.title} of ${subject.name}${all}` };
  }

  /** `find` returns the same subject in another variant. */
  #panelsOf(own: Subject, find: (data: DashboardData) => Subject | undefined): readonly Panel[] {
    const others = this.#others.flatMap(({ title, dashboard }) => {
      const subject = dashboard && find(dashboard);
      return dashboard === undefined || subject === undefined ? [] : { title, bins: dashboard.bins, subject };
    });
    return panelsOf(own).map((panel) => overlaid(panel, others));
  }

  #showTime(at: Micros | undefined): void {
    const bins = this.#data?.bins;
    const text = at === undefined || bins === undefined ? '' : `values from ${binText(bins, at)}`;
    for (const section of [this.#clients, this.#components]) section.setTime(at, text);
  }
}
