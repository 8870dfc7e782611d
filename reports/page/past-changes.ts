/** Offers every state change in the causal past of the violation beside the steps, which are only a selection. */
import { clipped } from '../../explain/base/printable.ts';
import { counted, instant } from '../../explain/base/quantity.ts';
import { makeElement } from './elements.ts';
import type { StateSource } from './engine-client.ts';
import type { EngineResponse } from './engine/messages.ts';
import { button } from './forms.ts';
import type { Panes } from './panes.ts';
import { readable } from './readable-json.ts';

const LONGEST_LINE = 240;

export function offerPastChanges(engine: StateSource, panes: Panes): void {
  const mount = (): void => {
    const section = document.getElementById('steps');
    if (section === null || panes.stage.page.pastEnds === undefined || document.getElementById('all-changes')) return;
    const list = makeElement('ol', 'past-changes');
    const toggle = button('All state changes', () => {
      toggle.ariaPressed = String(section.classList.toggle('shows-past'));
      if (list.childElementCount === 0) void addEarlier(engine, panes, list, Infinity);
    });
    toggle.id = 'all-changes';
    toggle.title = 'List every state change in the causal past of the violation';
    toggle.ariaPressed = 'false';
    section.querySelector('.row')?.append(toggle);
    section.append(list);
  };
  mount();
  // The section is replaced when another run is displayed.
  const place = document.getElementById('steps')?.parentElement;
  if (place) new MutationObserver(mount).observe(place, { childList: true });
}

/** Adds one page of the events before a row. The first item of the list is a status, or the button for the next page. */
async function addEarlier(engine: StateSource, panes: Panes, list: HTMLElement, before: number): Promise<void> {
  const { which, page } = panes.stage;
  const head = list.firstElementChild ?? list.appendChild(makeElement('li', 'quiet'));
  head.replaceChildren('Loading …');
  try {
    const { events, earlier } = await engine.ask<'past'>({ name: 'past', which, ends: page.pastEnds ?? [], before });
    const fromEnd = list.scrollHeight - list.scrollTop;
    const showMore = (): void => void addEarlier(engine, panes, list, events[0]?.row ?? 0);
    const start = `Since the start of the ${page.recorded === undefined ? 'run' : 'recorded window'}:`;
    head.replaceChildren(earlier === 0 ? start : button(`${counted(earlier, 'earlier event')} …`, showMore, 'plain'));
    head.after(...events.map((event) => itemOf(panes, event)));
    list.scrollTop = list.scrollHeight - fromEnd;
  } catch (error) {
    head.replaceChildren((error as Error).message);
  }
}

function itemOf({ stage, list }: Panes, { row, changes }: EngineResponse<'past'>['events'][number]): HTMLElement {
  const step = stage.page.steps.find((one) => one.row === row);
  const text = makeElement('span', 'what', clipped(list.text(row), LONGEST_LINE));
  for (const { path, before, after } of changes)
    text.append(
      makeElement('span', 'change', clipped(`${path}: ${readable(before)} → ${readable(after)}`, LONGEST_LINE)),
    );
  const link = button('', () => list.go(row));
  link.append(
    step === undefined ? makeElement('span', '') : makeElement('span', 'badge', String(step.number)),
    makeElement('time', '', instant(stage.trace.at[row - 1] ?? 0)),
    text,
  );
  const item = makeElement('li', 'step');
  item.append(link);
  return item;
}
