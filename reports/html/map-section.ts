/** The map of the system: drawn here for the instant that tells most, and by the page's script for any other. */
import type { RunResult } from '../../sim/run/result.ts';
import { html, type Markup } from '../base/markup.ts';
import { frameOf } from '../map/frame.ts';
import { mapFigure } from '../map/svg.ts';
import { hasMap, type MapData, mapOf } from '../map/map-data.ts';
import { mapTable, mapWords } from '../map/description.ts';
import { instant } from '../base/quantity.ts';

/** More nodes than this are easier to see as a map than as lanes of a diagram. */
const MANY_NODES = 8;
/** Width that it is drawn for when nobody has measured the screen yet. */
const USUAL_WIDTH = 1_160;

/** Whether the map says more than the space-time diagram: of a large system, and of a service, whose nodes are busy or not. */
export const isMapFirst = ({ nodes, metrics }: RunResult): boolean =>
  nodes.length > MANY_NODES || metrics.gauges.some(({ name }) => name === 'cpu.busy');

/** `drawn`: what the run was is known already; otherwise the page's script draws it when it has run it. */
export function mapSection(result: RunResult, drawn: boolean): Markup | '' {
  if (!hasMap(result)) return '';
  const map = drawn ? mapOf(result) : undefined;
  const { end = result.engine.reached, opening = 0 } = map ?? {};
  return html`<section id="map" aria-labelledby="map-title" class="${isMapFirst(result) ? 'large' : 'small'}">
    <div class="bar">
      <h2 id="map-title">Map</h2>
      <p id="map-words">${map === undefined ? '' : mapWords(map, opening)}</p>
    </div>
    <div id="map-figure" class="table-frame">${map === undefined ? '' : figureOf(map)}</div>
    <div class="player">
      <button type="button" id="map-play" aria-label="Play">▶</button>
      <input type="range" id="map-at" min="0" max="${end}" value="${opening}" aria-label="Instant of the map" />
      <output id="map-clock" for="map-at">${instant(opening)}</output>
    </div>
    <details>
      <summary>The map as a table</summary>
      <div id="map-table">${map === undefined ? '' : mapTable(map, opening)}</div>
    </details>
  </section>`;
}

const figureOf = (map: MapData): Markup => mapFigure(map, frameOf(map, USUAL_WIDTH), map.opening);
