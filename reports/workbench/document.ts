/** The static HTML of the workbench, which its script fills in. */
import { documentOf } from '../html/document.ts';
import { jsonBlock, scriptBlock, type Compress } from '../html/packed-block.ts';
import { html, type Markup } from '../base/markup.ts';
import { galleryOf, type GallerySection } from './gallery.ts';
import type { ListedDocument } from './messages.ts';

export interface WorkbenchAssets {
  readonly script: string;
  readonly style: string;
  readonly loader: string;
  /** The script for the worker, which contains the simulator and the YAML parser. */
  readonly engine: string;
}

export interface WorkbenchOptions {
  readonly assets: WorkbenchAssets;
  readonly compress: Compress;
  /** Navigation links, with URLs relative to the workbench. */
  readonly links?: readonly { readonly href: string; readonly text: string }[];
  /** The gallery to open on, instead of the first design. */
  readonly gallery?: readonly GallerySection[] | undefined;
}

/** Returns a self-contained workbench for these designs, with the first one open. */
export function workbenchPage(documents: readonly ListedDocument[], options: WorkbenchOptions): string {
  const { assets, compress, links = [], gallery } = options;
  const title = gallery === undefined ? (documents[0]?.file ?? 'design') : 'Playground';
  const picker =
    documents.length < 2
      ? html`<strong id="file"></strong>`
      : html`<select id="pick" aria-label="Design">
          ${documents.map(({ file, folder }) => html`<option>${folder === undefined ? file : `${folder}/${file}`}</option>`)}
          <option hidden disabled></option>
        </select>`;
  const navigation = gallery === undefined ? links : [{ href: '#', text: 'Gallery' }, ...links];
  const body = html`${headOf(title, navigation)}
    <main>
      <noscript><p>The workbench runs the simulator in your browser and requires JavaScript.</p></noscript>
      <div id="link-error" role="alert">
        <h1 class="bad">The shared design cannot be opened</h1>
        <p id="link-error-text"></p>
        <button type="button" id="link-error-action"></button>
      </div>
      ${gallery === undefined ? '' : galleryOf(gallery)}
      <div id="bench">${RESULTS} ${sideOf(picker)}</div>
    </main>
    ${jsonBlock('documents', documents)} ${scriptBlock('engine', assets.engine, compress)}`;
  return documentOf({ title: `${title} · Orrery`, body, assets, worker: true, compress });
}

const headOf = (title: string, links: NonNullable<WorkbenchOptions['links']>): Markup =>
  html`<header class="top">
    <p class="brand">Orrery</p>
    <h1 id="question">${title}</h1>
    <p id="verdict" role="status"></p>
    <nav>
      ${links.map(({ href, text }) => html`<a href="${href}">${text}</a>`)}
      <button type="button" id="again" hidden>Run again</button>
      <button type="button" id="edit">Edit</button>
      <button type="button" id="share">Copy link</button>
      <button type="button" id="save">Download</button>
    </nav>
  </header>`;

const RESULTS = html`<div id="results">
  <div id="running" hidden>
    <label id="progress-text" for="progress"></label>
    <progress id="progress" value="0"></progress>
    <button type="button" id="stop">Stop the run</button>
  </div>
  <section id="now" aria-label="Current state">
    <p id="headline"></p>
    <div id="moment">
      <p id="story"><output id="clock"></output> <span id="struck"></span> <strong id="fare"></strong></p>
      <p id="why"></p>
    </div>
    <div id="variants" role="group" aria-label="Variants"></div>
  </section>
  <section id="time" aria-label="Dashboard">
    <div id="dashboard"></div>
    <div class="player">
      <button type="button" id="play" aria-label="Play">▶</button>
      <input type="range" id="at" min="0" max="1" value="0" aria-label="Time" />
    </div>
  </section>
  <section id="system" aria-labelledby="system-title">
    <div id="map-bar">
      <h2 id="system-title">Map</h2>
      <div id="tools" role="group" aria-label="Inject a fault"></div>
      <button type="button" id="collapse" hidden>Collapse</button>
      <select id="map-view" aria-label="Grouping">
        <option value="instance">Instances</option>
        <option value="component">Components</option>
        <option value="tier">Tiers</option>
        <option value="region" id="by-region">Regions</option>
      </select>
    </div>
    <p id="refusal" class="bad" role="alert"></p>
    <div id="stage">
      <div id="map-content">
        <div id="map-figure"></div>
        <div id="boxes"></div>
      </div>
    </div>
    <div id="map-foot">
      <div id="fields" role="group" aria-label="Fields of the selected component"></div>
      <p id="stale-reads" class="warn" role="status"></p>
    </div>
    <p id="map-hint" class="quiet">
      Arrow width shows traffic, and red shows errors. Click a component for its charts.
    </p>
    <div id="component"></div>
    <details id="map-details">
      <summary>Show as a table</summary>
      <div id="map-table"></div>
    </details>
  </section>
  <section id="totals" aria-labelledby="totals-title">
    <h2 id="totals-title">Summary</h2>
    <div id="tables"></div>
  </section>
</div>`;

const sideOf = (picker: Markup): Markup =>
  html`<div id="side">
    <section id="promised" aria-labelledby="promised-title">
      <h2 id="promised-title">Checks</h2>
      <div id="promises"></div>
      <div id="warnings"></div>
      <div id="hunt">
        <button type="button" id="search">Find what breaks it</button>
        <button type="button" id="find-remedies" hidden>Find what would help</button>
        <div id="remedies"></div>
        <p id="remedies-status" class="quiet" role="status"></p>
        <div id="found" role="status"></div>
      </div>
    </section>
    <section id="design" aria-label="Design">
      <div class="bar">
        ${picker}
        <select id="version" aria-label="Version" hidden></select>
        <button type="button" id="discard" hidden>Discard draft</button>
        <button type="button" id="undo">Undo</button>
      </div>
      <div id="editor"></div>
      <div id="said" role="status"></div>
    </section>
  </div>`;
