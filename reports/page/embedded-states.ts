/** Fills the state pane from the embedded states, if the run cannot be replayed in the browser. */
import { unpackStates } from '../packing/recorded-states.ts';
import { StateHistory } from '../views/state-history.ts';
import { element } from './elements.ts';
import type { StateSource } from './engine-client.ts';
import type { EngineRequest } from './engine/messages.ts';
import { pastChanges, statesAt, trackOf } from './engine/states-at.ts';
import type { Panes } from './panes.ts';
import { StatePane } from './state-pane.ts';
import { storedValues } from './stored-values.ts';
import { textOf } from './unpack.ts';

const UNKNOWN = 'not available: the browser could not reproduce the recorded run';

export async function showEmbeddedStates(panes: Panes): Promise<void> {
  const block = document.getElementById('trace-states');
  if (block === null) return element('state-said', HTMLElement)?.replaceChildren(UNKNOWN);
  const { at, node, cause, sending } = panes.stage.trace;
  const trace = { at, node, cause, sending, ...unpackStates(await textOf(block)) };
  const history = new StateHistory(trace);
  const ask = async (request: EngineRequest<'states' | 'past' | 'track' | 'writer'>): Promise<unknown> => {
    if (request.which !== 'recorded') throw new Error(UNKNOWN);
    if (request.name === 'track') return trackOf(history, trace, request.node, request.field);
    if (request.name === 'writer')
      return { row: history.lastWrite(trace.nodes.indexOf(request.node), request.path, request.row) };
    if (request.name === 'past') return pastChanges(history, trace, request);
    const answer = statesAt(history, trace, request);
    const hasStored = (name: string): boolean =>
      storedValues(panes.stage.trace, trace.nodes.indexOf(name), at.length).length > 0;
    return { ...answer, states: answer.states.filter((state) => state.fields.length > 0 || hasStored(state.node)) };
  };
  new StatePane({ ask } as StateSource, panes);
}
