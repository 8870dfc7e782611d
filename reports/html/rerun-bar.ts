/** Says whether this page has run the run again, and with what digest; holds what becomes of a changed past. */
import { html, type Markup } from '../base/markup.ts';

/** `able`: the page carries the simulator and the scenario. `needsNode`: programs are part of the run. */
export function rerunBar(able: boolean, needsNode = false): Markup {
  const said = able
    ? html`<noscript>The page can run this again itself, with scripts on.</noscript>`
    : needsNode
      ? 'Programs for Node ran here, which no browser can run: this page shows what was recorded, and the command above runs it again.'
      : 'This page carries no simulator: it shows what was recorded and cannot run it again.';
  return html`<div class="rerun" id="rerun"><p id="rerun-said" class="quiet" role="status">${said}</p></div>`;
}
