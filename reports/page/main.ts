/**
 * The entry point of a report's script. It draws the embedded data, and replays the run if the simulator is embedded.
 */
import type { RunSources } from '../../sim/run/report-step.ts';
import type { PageData } from '../html/page-data.ts';
import { offerCopy, wireControls } from './controls.ts';
import { mountStaticDashboard } from './dashboard-pane.ts';
import { readJson, readTrace } from './decode.ts';
import { showEmbeddedStates } from './embedded-states.ts';
import { Engine } from './engine-client.ts';
import type { Extension } from './extension.ts';
import { keepFocus } from './keep-focus.ts';
import { Panes } from './panes.ts';
import { rerun } from './rerun.ts';
import { showSources } from './source-pane.ts';
import { Stage } from './stage.ts';
import { Store } from './store.ts';
import { readSections } from './sections.ts';
import { mountTabs, showAnchor } from './tabs.ts';
import { mountDiagram } from './diagram-markup.ts';

async function start(): Promise<void> {
  const page = await readJson<PageData>('page-data');
  if (page === undefined) return;
  // Save the sections before any charts are drawn into them.
  const parts = readSections();
  // The store overwrites the fragment, and its target may exist only after the replay.
  const { hash } = location;
  keepFocus();
  mountTabs();
  mountDiagram();
  offerCopy();
  const trace = await readTrace();
  const stage = new Stage(page, trace);
  const store = new Store(page.opening, page.end, () => stage.eventAxis);
  const engine = Engine.inPage();
  const drawn = document.getElementById('event-list') !== null;
  const panes = drawn ? new Panes(stage, store) : undefined;
  if (panes !== undefined) {
    const open = (address: string): boolean => {
      store.open(address);
      // Without the simulator, the recorded run is the only one.
      if (engine === undefined) store.edits = '';
      const found = store.restore(stage.trace.at.length);
      // If the link names an event but no time window, scroll to the event.
      if (found && !address.includes('v=')) store.reveal(stage.trace.at[store.row - 1] ?? 0);
      return found;
    };
    if (!open(hash)) {
      store.start(page);
      store.instant = page.map?.opening;
    }
    if (store.edits !== '') document.body.dataset['run'] = 'outdated';
    addEventListener('hashchange', ({ newURL }) => {
      const address = new URL(newURL).hash;
      if (!open(address) && address === '') {
        store.start(stage.page);
        store.instant = page.map?.opening;
        store.show(...page.opening);
      }
      store.changed();
    });
    wireControls(panes);
    const sources = await readJson<RunSources>('source-files');
    if (sources !== undefined) showSources(sources, panes);
    panes.redraw();
  } else mountStaticDashboard(page.dashboard);
  await (globalThis as Extension).extendReport?.(panes);
  const again = panes && (engine ? rerun({ engine, panes, parts, trace }) : showEmbeddedStates(panes));
  // A report without a trace is ready only after the replay.
  if (trace === undefined) await again;
  showAnchor(hash);
  markReady();
}

const markReady = (): void => {
  performance.mark('ready');
  document.documentElement.dataset['ready'] = 'true';
};

void start();
