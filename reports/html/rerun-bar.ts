/** The bar that shows whether the report's replay reproduced the digest. It also holds the results of what-if edits. */
import { html, type Markup } from '../base/markup.ts';

/**
 * `able` is true if the report embeds the simulator and the scenario. `needsNode` is true if the run includes
 * programs.
 */
export function rerunBar(able: boolean, needsNode = false): Markup {
  const description = able
    ? html`<noscript>Enable JavaScript to replay this run in the browser.</noscript>`
    : needsNode
      ? 'This run includes programs, which a browser cannot run. The report shows the recording; use the command above to replay it.'
      : 'This report does not include the simulator. It shows the recording but cannot replay the run.';
  return html`<div class="rerun" id="rerun"><p id="rerun-said" class="quiet" role="status">${description}</p></div>`;
}
