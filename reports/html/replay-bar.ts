/** The replay command, and the line that shows whether the replay in the browser reproduced the digest. */
import { html, isolated, type Markup } from '../base/markup.ts';

/** `able` is true if the report embeds the simulator and the scenario. `needsNode` names the parts that a browser lacks. */
export function replayBar(command: string, able: boolean, needsNode?: 'programs' | 'async nodes'): Markup {
  const description = able
    ? html`<noscript>Enable JavaScript to replay this run in the browser.</noscript>`
    : needsNode
      ? `A browser cannot run ${needsNode}. The report shows the recording; the command replays it.`
      : 'This report does not include the simulator. It shows the recording but cannot replay the run.';
  return html`<div class="rerun" id="rerun">
    <p class="replay">
      <code id="replay-command">${isolated(command)}</code><button type="button" id="copy-replay">Copy</button
      ><span id="copy-said" role="status"></span>
    </p>
    <p id="rerun-said" class="quiet" role="status">${description}</p>
  </div>`;
}
