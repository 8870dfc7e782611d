/** The page as it is written: what its script fills, and what it says without one. */
import { documentOf } from '../html/document.ts';
import { bytesBlock, jsonBlock, utf8, type Compress } from '../html/packed-block.ts';
import { html, type Markup } from '../base/markup.ts';
import type { NamedDocument } from './messages.ts';

export interface WorkbenchAssets {
  readonly script: string;
  readonly style: string;
  readonly loader: string;
  /** The simulator and the reader of documents, for a worker. */
  readonly engine: string;
}

export interface WorkbenchOptions {
  readonly assets: WorkbenchAssets;
  readonly compress: Compress;
  /** Where a page of a folder leads to: relative. */
  readonly links?: readonly { readonly href: string; readonly text: string }[];
}

/** A page for these documents; the first is open. */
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
    <noscript><p>This page runs a simulator: it needs JavaScript.</p></noscript>
    <div id="link-error" role="alert">
      <h1 class="bad">The shared design cannot be opened</h1>
      <p id="link-error-text"></p>
      <button type="button" id="link-error-action"></button>
    </div>
    <section id="now" aria-label="What happens">
      <p id="story">
        <output id="clock"></output> <span id="struck"></span> <strong id="fare">The simulator starts …</strong>
      </p>
      <p id="why"></p>
      <div id="variants" role="group" aria-label="Variants"></div>
    </section>
    <section id="system" aria-label="The system">
      <div id="stage">
        <div id="map-figure"></div>
        <div id="boxes"></div>
      </div>
      <div id="tools" role="group" aria-label="Break it"></div>
      <details id="map-details">
        <summary>The map as a table</summary>
        <div id="map-table"></div>
      </details>
    </section>
    <section id="time" aria-label="Over time">
      <div id="chart"></div>
      <div class="player">
        <button type="button" id="play" aria-label="Play">▶</button>
        <input type="range" id="at" min="0" max="1" value="0" aria-label="Instant" />
      </div>
    </section>
    <section id="promised" aria-labelledby="promised-title">
      <h2 id="promised-title">Promises</h2>
      <div id="promises"></div>
      <div id="hunt">
        <button type="button" id="search">Find what breaks it</button>
        <div id="found" role="status"></div>
      </div>
    </section>
    <section id="design" aria-label="The design">
      <div class="bar">${picker} <button type="button" id="undo">Undo</button></div>
      <div id="editor">
        <pre id="shown" aria-hidden="true"></pre>
        <textarea
          id="text"
          aria-label="The design as text"
          aria-describedby="said"
          spellcheck="false"
          autocapitalize="off"
          autocomplete="off"
        ></textarea>
      </div>
      <div id="said" role="status"></div>
    </section>
  </main>`;
