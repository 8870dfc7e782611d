/** Connects the buttons and keyboard shortcuts to the selection and the visible time window. */
import { element } from './elements.ts';
import { listenForKeys, numberKeys } from './keys.ts';
import type { Panes } from './panes.ts';
import { openTabOf } from './tabs.ts';

export function wireControls(panes: Panes): void {
  const { stage, store, list } = panes;
  const showFailure = (): void => {
    const { page } = stage;
    store.select(0);
    store.start(page);
    store.show(page.opening[0], page.opening[1]);
  };
  const showAll = (): void => store.show(0, stage.page.end);
  const goToStep = (number: number): void => {
    const step = stage.page.steps[number - 1];
    if (step === undefined) return;
    if (step.row === 0) store.goTo(step.at, stage.lastRowAt(step.at));
    else list.go(step.row);
    store.step = number;
    // The violation can be dated later than its event. The map and the charts then show that time.
    if (step.row > 0 && step.at !== stage.trace.at[step.row - 1]) store.instant = step.at;
  };
  const keys = element('keys', HTMLElement);
  const toggle = element('show-keys', HTMLButtonElement);
  const showKeys = (shown = keys?.hidden === true): void => {
    if (keys === undefined) return;
    keys.hidden = !shown;
    toggle?.setAttribute('aria-expanded', String(!keys.hidden));
    store.changed();
  };
  const search = wireSearch(panes);
  toggle?.addEventListener('click', () => showKeys());
  element('zoom-failure', HTMLButtonElement)?.addEventListener('click', showFailure);
  element('show-past', HTMLButtonElement)?.addEventListener('click', () => store.togglePast());
  element('linear-time', HTMLButtonElement)?.addEventListener('click', () => store.toggleAxis());
  element('zoom-all', HTMLButtonElement)?.addEventListener('click', showAll);
  // Listen on the document, because the steps are re-rendered after a replay.
  document.addEventListener('click', ({ target }) => {
    const button = target instanceof Element ? target.closest<HTMLElement>('[data-step]') : null;
    if (button !== null) goToStep(Number(button.dataset['step']));
  });
  const selectedAt = (): number | undefined => {
    const at = stage.trace.at[store.row - 1];
    return at !== undefined && at >= store.view.from && at <= store.view.to ? at : undefined;
  };
  const zoomIn = (): void => store.zoom(0.7, selectedAt());
  const zoomOut = (): void => store.zoom(1 / 0.7, selectedAt());
  element('zoom-in', HTMLButtonElement)?.addEventListener('click', zoomIn);
  element('zoom-out', HTMLButtonElement)?.addEventListener('click', zoomOut);
  listenForKeys({
    j: () => list.step(1),
    k: () => list.step(-1),
    ArrowDown: () => move(panes, 1, goToStep),
    ArrowUp: () => move(panes, -1, goToStep),
    t: () => store.toggleAxis(),
    p: () => list.cause(),
    n: () => list.effect(),
    w: zoomIn,
    s: zoomOut,
    a: () => store.pan(-0.2),
    d: () => store.pan(0.2),
    c: () => store.togglePast(),
    f: showFailure,
    '/': () => focusSearch(search),
    '?': () => showKeys(),
    Escape: () => showKeys(false),
    ...numberKeys(
      () => stage.page.steps.length,
      (number) => (number === 0 ? showAll() : goToStep(number)),
    ),
  });
}

/** Selects the next or previous step, unless the event list has the focus. */
function move(panes: Panes, direction: 1 | -1, goToStep: (number: number) => void): void {
  const { stage, store, list } = panes;
  const focused = document.activeElement;
  if (focused?.closest('#events')) return list.step(direction);
  const now = stage.trace.at[store.row - 1] ?? store.missing ?? 0;
  const passed = stage.page.steps.filter(({ at }) => at <= now).length;
  const number = (panes.selectedStep() ?? (direction > 0 ? passed : passed + 1)) + direction;
  goToStep(number);
  if (focused?.closest('#steps')) document.querySelector<HTMLElement>(`[data-step="${number}"]`)?.focus();
}

/** Highlights search matches in the event list and the diagram. Enter zooms to show all matches. */
function wireSearch(panes: Panes): HTMLInputElement | undefined {
  const { store, list } = panes;
  const search = element('search', HTMLInputElement);
  if (search === undefined) return undefined;
  const find = (): void => {
    list.search(search.value);
    store.words = search.value;
    store.changed();
  };
  search.addEventListener('input', find);
  search.addEventListener('keydown', ({ key }) => {
    if (key !== 'Enter') return;
    panes.showFound();
    element('event-list', HTMLElement)?.focus({ preventScroll: true });
  });
  if (store.words !== '') {
    search.value = store.words;
    find();
  }
  return search;
}

function focusSearch(search: HTMLElement | undefined): void {
  openTabOf(search);
  search?.focus();
}

/** Sets up the button that copies the replay command. */
export function offerCopy(): void {
  const statusLine = element('copy-said', HTMLElement);
  const command = element('replay-command', HTMLElement);
  element('copy-replay', HTMLButtonElement)?.addEventListener('click', () => {
    const text = command?.textContent ?? '';
    const notify = (word: string): void => {
      if (statusLine !== undefined) statusLine.textContent = word;
    };
    const select = (): void => {
      if (command !== undefined) getSelection()?.selectAllChildren(command);
      notify('selected');
    };
    // The clipboard may be unavailable on file: URLs. In that case, select the command instead.
    if (navigator.clipboard === undefined) select();
    else navigator.clipboard.writeText(text).then(() => notify('copied'), select);
  });
}
