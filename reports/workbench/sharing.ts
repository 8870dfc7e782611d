/** The button that shares the open design. An address on the user's disk is of no use to others, so such a page offers a file. */
import { scriptJson } from '../base/markup.ts';
import { download } from '../page/download.ts';
import { byId, setText } from './elements.ts';
import type { NamedDocument } from './messages.ts';
import { encodeShareLink } from './share.ts';
import { viewText, type View } from './view.ts';

const IS_ON_DISK = location.protocol === 'file:';
const LABEL = IS_ON_DISK ? 'Save a page to send' : 'Copy link';

/** Returns this workbench with one design, and nothing of any other. */
function pageWith(untouched: HTMLElement, design: NamedDocument, view: View | undefined): string {
  const page = untouched.cloneNode(true) as HTMLElement;
  const find = (selector: string): Element => page.querySelector(selector) as Element;
  // The loader has added the last script.
  find('body > script:last-child').remove();
  for (const other of page.querySelectorAll('#gallery, nav a[href]')) other.remove();
  page.querySelector('#pick')?.replaceWith(Object.assign(document.createElement('strong'), { id: 'file' }));
  find('#documents').textContent = scriptJson([design]);
  find('title').textContent = `${design.file} · Orrery`;
  find('#question').textContent = design.file;
  page.dataset['opens'] = viewText(view);
  return `<!doctype html>\n${page.outerHTML}`;
}

async function copyLink(design: NamedDocument, view: View | undefined): Promise<string> {
  const link = new URL((await encodeShareLink(design)) + viewText(view), location.href);
  try {
    await navigator.clipboard.writeText(link.href);
    return 'Copied';
  } catch {
    history.replaceState(history.state, '', link);
    return 'Copy it from the address bar';
  }
}

/** Call it before the script changes the page. */
export function offerSharing(current: () => readonly [NamedDocument, View | undefined]): void {
  const untouched = document.documentElement.cloneNode(true) as HTMLElement;
  const button = byId('share');
  setText(button, LABEL);
  button.addEventListener('click', async () => {
    const [design, view] = current();
    if (IS_ON_DISK) return download(`${design.name}.html`, pageWith(untouched, design, view), 'text/html');
    setText(button, await copyLink(design, view));
    setTimeout(() => setText(button, LABEL), 2_500);
  });
}
