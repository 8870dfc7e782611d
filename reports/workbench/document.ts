/** The static HTML of the workbench, which its script fills in. */
import { documentOf } from '../html/document.ts';
import { bytesBlock, jsonBlock, utf8, type Compress } from '../html/packed-block.ts';
import { html, type Markup } from '../base/markup.ts';
import type { NamedDocument } from './messages.ts';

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
}

/** Returns a self-contained workbench for these designs, with the first one open. */
export function workbenchPage(documents: readonly NamedDocument[], options: WorkbenchOptions): string {
  const { assets, compress, links = [] } = options;
  const [first] = documents;
  const picker =
    documents.length < 2
      ? html`<strong id="file"></strong>`
      : html`<select id="pick" aria-label="Design">
          ${documents.map(({ file }, i) => html`<option value="${i}">${file}</option>`)}
        </select>`;
  const body = html`${headOf(first?.file ?? 'design', links)} ${mainOf(picker)} ${jsonBlock('documents', documents)}
  ${bytesBlock('engine', utf8(assets.engine), compress)}`;
  return documentOf({ title: `${first?.file ?? 'design'} · Orrery`, body, assets, worker: true, compress });
}

const headOf = (title: string, links: NonNullable<WorkbenchOptions['links']>): Markup =>
  html`<header class="top">
    <p class="brand">Orrery</p>
    <h1 id="question">${title}</h1>
    <p id="verdict" role="status"></p>
    <nav>
      ${links.map(({ href, text }) => html`<a href="${href}">${text}</a>`)}
      <button type="button" id="share">Copy link</button>
      <button type="button" id="save">Download</button>
    </nav>
  </header>`;

const mainOf = (picker: Markup): Markup =>
  html`<main>
    <noscript><p>The workbench runs the simulator in your browser and requires JavaScript.</p></noscript>
    <div id="link-error" role="alert">
      <h1 class="bad">The shared design cannot be opened</h1>
      <p id="link-error-text"></p>
      <button type="button" id="link-error-action"></button>
    </div>
    <section id="now" aria-label="Current state">
      <p id="story">
        <output id="clock"></output> <span id="struck"></span> <strong id="fare">Starting the simulator …</strong>
      </p>
      <p id="why"></p>
      <div id="variants" role="group" aria-label="Variants"></div>
    </section>
    <section id="system" aria-label="System map">
      <div id="stage">
        <div id="map-figure"></div>
        <div id="boxes"></div>
      </div>
      <div id="tools" role="group" aria-label="Inject a fault"></div>
      <details id="map-details">
        <summary>Show as a table</summary>
        <div id="map-table"></div>
      </details>
    </section>
    <section id="time" aria-label="Timeline">
      <div id="chart"></div>
      <div class="player">
        <button type="button" id="play" aria-label="Play">▶</button>
        <input type="range" id="at" min="0" max="1" value="0" aria-label="Time" />
      </div>
    </section>
    <section id="promised" aria-labelledby="promised-title">
      <h2 id="promised-title">Checks</h2>
      <div id="promises"></div>
      <div id="hunt">
        <button type="button" id="search">Find what breaks it</button>
        <div id="found" role="status"></div>
      </div>
    </section>
    <section id="design" aria-label="Design">
      <div class="bar">${picker} <button type="button" id="undo">Undo</button></div>
      <div id="editor">
        <pre id="shown" aria-hidden="true"></pre>
        <textarea
          id="text"
          aria-label="YAML design"
          aria-describedby="said"
          spellcheck="false"
          autocapitalize="off"
          autocomplete="off"
        ></textarea>
      </div>
      <div id="said" role="status"></div>
    </section>
  </main>`;
