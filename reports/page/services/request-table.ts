/** The table of requests to services. It shows one page of the matching requests, and shares its cursor with the diagram. */
import type { RecordedRequest } from '../../../sim/trace/service-requests.ts';
import { html } from '../../base/markup.ts';
import { counted, grouped } from '../../../explain/base/quantity.ts';
import { PAGE_ROWS, requestRow, type RequestsData } from '../../services/request-rows.ts';
import { hasLockWait, NEVER_ENDED } from '../../../explain/base/request-text.ts';
import type { Panes } from '../panes.ts';
import { hasWord } from '../word-search.ts';

const KINDS: Readonly<Record<string, (request: RecordedRequest) => boolean>> = {
  locks: hasLockWait,
  errors: ({ isError }) => isError === true,
  open: ({ endedAt }) => endedAt === undefined,
};

const byId = <T extends HTMLElement>(id: string): T => document.getElementById(id) as T;

const searchText = ({ session, node, text, result = NEVER_ENDED, waits = [] }: RecordedRequest): string =>
  [session, node, text, result, ...waits.flatMap(({ reason, holders = [] }) => [reason, ...holders])]
    .join(' ')
    .toLowerCase();

export class RequestTable {
  readonly #data: RequestsData;
  readonly #panes: Panes | undefined;
  readonly #kind = byId<HTMLSelectElement>('request-kind');
  readonly #node = byId<HTMLSelectElement>('request-node');
  readonly #search = byId<HTMLInputElement>('request-search');
  readonly #rows = byId('request-rows');
  /** The indices of the requests that pass the filters. */
  #matching: readonly number[] = [];
  /** The position in `#matching` of the first row that is shown. */
  #first = 0;
  #texts: readonly string[] | undefined;
  #cursor = '';

  constructor(data: RequestsData, panes: Panes | undefined) {
    this.#data = data;
    this.#panes = panes;
    for (const select of [this.#kind, this.#node]) select.addEventListener('change', () => this.show());
    this.#search.addEventListener('input', () => this.#find(this.#search.value));
    byId('requests-earlier').addEventListener('click', () => this.#turnTo(this.#first - PAGE_ROWS));
    byId('requests-later').addEventListener('click', () => this.#turnTo(this.#first + PAGE_ROWS));
    this.#rows.addEventListener('click', ({ target }) => this.#click(target as Element));
    panes?.store.onChange(() => {
      if (this.#cursor !== `${panes.store.row} ${this.#now}`) this.#follow();
    });
  }

  /** Applies the filters. */
  show(): void {
    const { requests, selections } = this.#data;
    const kind = this.#kind.value;
    const node = this.#node.value;
    const words = this.#search.value.toLowerCase().match(/\S+/g) ?? [];
    const hasWords = (index: number): boolean =>
      words.every((word) => hasWord((this.#texts ??= requests.map(searchText))[index] as string, word));
    this.#matching = (selections[Number(kind)] ?? [...requests.keys()]).filter((index) => {
      const request = this.#request(index);
      return (KINDS[kind]?.(request) ?? true) && (node === '' || request.node === node) && hasWords(index);
    });
    this.#turnTo(0);
    this.#follow();
  }

  #request(index: number): RecordedRequest {
    return this.#data.requests[index] as RecordedRequest;
  }

  /** A search covers all requests, and not only those related to the violation. */
  #find(words: string): void {
    this.#search.value = words;
    if (this.#kind.value in this.#data.selections) this.#kind.value = 'all';
    this.show();
  }

  /** Moves the cursor to a request. A click on a session also shows all requests of that session. */
  #click(target: Element): void {
    const index = target.closest<HTMLElement>('[data-request]')?.dataset['request'];
    if (index === undefined) return;
    const { at, row } = this.#request(Number(index));
    this.#panes?.store.goTo(at, row);
    const session = target.closest<HTMLElement>('[data-session]')?.dataset['session'];
    if (session === undefined) return;
    this.#kind.value = 'all';
    this.#find(session);
  }

  get #now(): number {
    const { store, stage } = this.#panes ?? {};
    return stage?.trace.at[(store?.row ?? 0) - 1] ?? store?.missing ?? -1;
  }

  #turnTo(first: number): void {
    const count = this.#matching.length;
    this.#first = Math.max(0, Math.min(first, count - PAGE_ROWS));
    const shown = this.#matching.slice(this.#first, this.#first + PAGE_ROWS);
    this.#rows.innerHTML = html`${shown.map((index) => requestRow(this.#request(index), index))}`.text;
    byId('request-frame').scrollTop = 0;
    byId<HTMLButtonElement>('requests-earlier').disabled = this.#first === 0;
    byId<HTMLButtonElement>('requests-later').disabled = this.#first + PAGE_ROWS >= count;
    const range =
      count > PAGE_ROWS ? `, showing ${grouped(this.#first + 1)} to ${grouped(this.#first + PAGE_ROWS)}` : '';
    byId('requests-said').textContent =
      `${grouped(count)} of ${counted(this.#data.requests.length, 'request')}${range}`;
  }

  /** Marks the last matching request that started at or before the cursor, and scrolls to it. */
  #follow(): void {
    const selected = this.#panes?.store.row ?? 0;
    const now = this.#now;
    this.#cursor = `${selected} ${now}`;
    const place = this.#matching.findLastIndex((index) => {
      const { at, row } = this.#request(index);
      return at < now || (at === now && row <= selected);
    });
    if (place >= 0 && (place < this.#first || place >= this.#first + PAGE_ROWS)) this.#turnTo(place - PAGE_ROWS / 2);
    this.#rows.querySelector('[aria-current]')?.removeAttribute('aria-current');
    const current = this.#rows.children[place - this.#first];
    if (current === undefined) return;
    current.setAttribute('aria-current', 'true');
    // `scrollIntoView` would scroll the page too.
    const frame = byId('request-frame');
    const inner = current.getBoundingClientRect();
    const outer = frame.getBoundingClientRect();
    if (inner.top < outer.top + 20 || inner.bottom > outer.bottom)
      frame.scrollTop += inner.top - outer.top - outer.height / 2;
  }
}
