/**
 * The loader of a report. It decompresses the main script, and the style sheet if that is packed too. The Content
 * Security Policy lists their hashes.
 */
import { textOf } from './unpack.ts';

async function add(tag: 'style' | 'script', parent: HTMLElement): Promise<void> {
  const packed = document.getElementById(`page-${tag}`);
  if (packed === null) return;
  const element = document.createElement(tag);
  element.textContent = await textOf(packed);
  parent.append(element);
}

async function load(): Promise<void> {
  // The script reads its colours from the style sheet, so the style comes first.
  await add('style', document.head);
  await add('script', document.body);
}

void load();
