/** Builds the workbench: an HTML page for viewing, editing and running designs. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { workbenchPage, type WorkbenchOptions } from '../../reports/workbench/document.ts';
import type { ListedDocument, NamedDocument } from '../../reports/workbench/messages.ts';
import { readText } from '../../harness/host/files.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import { designName } from '../load/yaml-designs.ts';

export const readNamed = (path: string): NamedDocument => ({
  file: basename(path),
  name: designName(path),
  text: readText(path, 'design'),
});

/** Returns the page's HTML. */
export function renderWorkbench(
  documents: readonly ListedDocument[],
  options: Pick<WorkbenchOptions, 'links' | 'gallery'> = {},
): string {
  const part = (name: string): string => readFileSync(join(inPackage('dist/page'), name), 'utf8').trim();
  const assets = {
    script: part('workbench.js'),
    style: part('workbench.css'),
    loader: part('load.js'),
    engine: part('workbench-engine.js'),
  };
  return workbenchPage(documents, { assets, compress: (bytes) => gzipSync(bytes, { level: 9 }), ...options });
}
