/**
 * The report sections for the space-time diagram, the event list and the node states. The script fills them from the
 * trace.
 */
import type { RunResult } from '../../sim/run/result.ts';
import { html, type Markup } from '../base/markup.ts';
import { headline } from '../../explain/facts/headline.ts';
import { counted, instant } from '../../explain/base/quantity.ts';
import { isRecorded, recordedWindowOf } from '../../explain/facts/recording.ts';

const NEEDS_SCRIPT = html`<noscript><p class="quiet">This section requires JavaScript.</p></noscript>`;

/** Renders warnings about the parts of the run that the trace lacks. */
export function missingRows(result: RunResult): Markup | '' {
  const { trace } = result;
  if (trace === undefined) return '';
  const truncated =
    trace.omitted === 0
      ? ''
      : html`<p class="warning" role="note">
          <strong>The trace is truncated:</strong> ${counted(trace.omitted, 'event')} did not fit and are missing from
          the diagram and the event list.
        </p>`;
  const partly = recordedWindowOf(result);
  const window =
    partly === undefined
      ? ''
      : html`<p class="warning" role="note">
          <strong>Only a window was recorded:</strong> ${instant(partly[0])} to ${instant(partly[1])} of
          ${instant(result.engine.reached)}. The diagram and the event list have no data outside this window.
        </p>`;
  return html`${truncated}${window}`;
}

/** `drawn` is true if the report contains a trace or can record one. */
export function diagramSection(result: RunResult, drawn: boolean): Markup {
  if (!drawn) {
    return html`<section id="space-time" aria-labelledby="space-time-title">
      <h2 id="space-time-title">Space-time</h2>
      <p class="quiet">No trace was recorded for this run.</p>
    </section>`;
  }
  const { at } = headline(result);
  const first =
    at === undefined || (result.trace !== undefined && !isRecorded(result, at)) ? 'Initial view' : 'Failure';
  return html`<section id="space-time" aria-labelledby="space-time-title">
    <div class="bar" data-opening="${first}">
      <h2 id="space-time-title">Space-time</h2>
    </div>
    ${NEEDS_SCRIPT}
  </section>`;
}

/** `drawn` is true if the report contains a trace or can record one. */
export function eventsSection(drawn: boolean): Markup {
  if (!drawn) {
    return html`<section id="events" aria-labelledby="events-title">
      <h2 id="events-title">Events</h2>
      <p class="quiet">Not recorded.</p>
    </section>`;
  }
  return html`<section id="events" aria-labelledby="events-title">
    <div class="bar">
      <h2 id="events-title">Events</h2>
      <p id="events-said" class="quiet" role="status"></p>
    </div>
    <input
      type="search"
      id="search"
      placeholder="Search: n1 append dropped"
      aria-label="Search events: all words must match"
      autocomplete="off"
      spellcheck="false"
    />
    <div id="event-list" role="listbox" tabindex="0" aria-label="Events">
      <div id="event-rows" role="presentation"></div>
    </div>
    <div id="event-detail" aria-live="polite"></div>
  </section>`;
}

/**
 * Renders the section for the node states at the selected event. `able` is true if the report embeds them, or the
 * simulator that computes them.
 */
export function stateSection(able: boolean): Markup {
  if (!able) {
    return html`<section id="state" aria-labelledby="state-title">
      <h2 id="state-title">State at the selected event</h2>
      <p class="quiet">
        Not available: states are computed by a replay, and this report does not include the simulator.
      </p>
    </section>`;
  }
  return html`<section id="state" aria-labelledby="state-title">
    <div class="bar">
      <h2 id="state-title">State at the selected event</h2>
      <p id="state-said" class="quiet" role="status"></p>
      <input type="range" id="scrub" min="1" max="1" step="1" aria-label="Event" />
      <label class="field"><input type="checkbox" id="state-all" />all fields</label>
    </div>
    <div id="state-frame" tabindex="0">
      <div id="state-changes"></div>
      <div id="state-nodes" class="states"></div>
      <div id="state-tracks" class="charts"></div>
    </div>
    ${NEEDS_SCRIPT}
  </section>`;
}

/** The section for the user's code at the selected event. */
export const sourceSection: Markup = html`<section id="source" aria-labelledby="source-title">
  <div class="bar">
    <h2 id="source-title">Source</h2>
    <p id="source-said" class="quiet" role="status"></p>
  </div>
  <div id="source-stack" role="group" aria-label="Call stack"></div>
  <div id="source-lines" tabindex="0" role="group" aria-labelledby="source-said"></div>
  ${NEEDS_SCRIPT}
</section>`;
