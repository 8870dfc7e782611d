/** The diagram's canvases, buttons and list of keys. They need the script, and are smaller in it than as static HTML. */
import { html, type Markup } from '../base/markup.ts';

export function mountDiagram(): void {
  const bar = document.querySelector<HTMLElement>('[data-opening]');
  bar?.insertAdjacentHTML('beforeend', tools(bar.dataset['opening']).text);
  bar?.insertAdjacentHTML('afterend', keys().text + CANVASES.text);
}

const tools = (first: string | undefined): Markup =>
  html`<div class="tools">
    <button type="button" id="zoom-out" aria-label="Zoom out of the diagram">−</button
    ><button type="button" id="zoom-in" aria-label="Zoom into the diagram">+</button
    ><button type="button" id="zoom-failure">${first} <kbd>f</kbd></button
    ><button type="button" id="zoom-all">Whole run <kbd>0</kbd></button
    ><button type="button" id="linear-time" aria-pressed="false">Linear time <kbd>t</kbd></button
    ><button type="button" id="show-past" aria-pressed="false">Causal past <kbd>c</kbd></button
    ><button type="button" id="show-keys" aria-expanded="false" aria-controls="keys">Keys <kbd>?</kbd></button>
  </div>`;

const CANVASES: Markup = html`<canvas
    id="minimap"
    role="img"
    aria-label="Activity over the whole run, with the window that the diagram shows"
  ></canvas>
  <div id="diagram-frame" tabindex="0">
    <canvas
      id="diagram"
      role="img"
      aria-label="Space-time diagram: one lane per node, time from left to right, messages as lines, and the numbered steps. The event list has the same information as text."
    ></canvas>
  </div>
  <div class="bar below">
    <p id="view-said" class="quiet"></p>
    <ul id="legend" class="legend"></ul>
  </div>`;

const KEYS: readonly (readonly [keys: string, meaning: string])[] = [
  ['↓ ↑', 'next and previous step, or event in the event list'],
  ['t', 'switch between event order and linear time'],
  ['j k', 'next and previous event'],
  ['p n', 'cause and effect of the event'],
  ['c', 'show the causal past of the event'],
  ['w s', 'zoom in and out, as do Ctrl and the wheel'],
  ['a d', 'pan left and right'],
  ['f', 'go to the failure'],
  ['0', 'show the whole run'],
  ['1–9', 'go to a step; type both digits for a later one'],
  ['/', 'search events'],
  ['Esc', 'close this help'],
];

const keys = (): Markup =>
  html`<dl id="keys" class="keys" hidden>
    ${KEYS.map(
      ([key, meaning]) =>
        html`<div>
          <dt>${key.split(' ').map((k) => html`<kbd>${k}</kbd> `)}</dt>
          <dd>${meaning}</dd>
        </div>`,
    )}
  </dl>`;
