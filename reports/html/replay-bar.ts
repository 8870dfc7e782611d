/** The replay command, and the line that shows whether the replay in the browser reproduced the digest. */
import { html, isolated, type Markup } from '../base/markup.ts';

const withoutSimulator = (omitted: string | undefined): string =>
  omitted === undefined
    ? 'This report does not include the simulator. It shows the recording but cannot replay the run.'
    : `${omitted}, so this report has no code and shows only the recording. The command replays it with your files and environment.`;

/** `able` is true if the report embeds the simulator and the scenario. `needsNode` names the parts that a browser lacks. */
export function replayBar(
  command: string,
  able: boolean,
  needsNode?: 'programs' | 'async nodes',
  omitted?: string,
): Markup {
  const description = able
    ? html`<noscript>Enable JavaScript to replay this run in the browser.</noscript>`
    : needsNode
      ? `A browser cannot run ${needsNode}. The report shows the recording; the command replays it.`
      : withoutSimulator(omitted);
  return html`<div class="rerun" id="rerun">
    <p class="replay">
      <code id="replay-command">${isolated(command)}</code><button type="button" id="copy-replay">Copy</button
      ><span id="copy-said" role="status"></span>
    </p>
    <p id="rerun-said" class="quiet" role="status">${description}</p>
  </div>`;
}
