/**
 * The entry point of the workbench. It opens the gallery, a listed design or a shared one, according to the address. The
 * address always has the text that is shown, and its entry in the history knows the original of that text.
 */
import { AddressWriter } from '../page/address-writer.ts';
import { embedded } from '../page/embedded.ts';
import { keepFocus } from '../page/keep-focus.ts';
import { hideLinkError, showLinkError } from './link-error.ts';
import { anchorOf, type ListedDocument } from './messages.ts';
import { decodeShareLink, encodeShareLink, isShareLink } from './share.ts';
import { offerSharing } from './sharing.ts';
import { keyOf, Versions, type Original } from './versions.ts';
import { splitAddress, viewText, type View } from './view.ts';
import { Workbench } from './workbench.ts';

interface HistoryEntry {
  readonly original: Original;
  readonly version: string;
}

/** The address follows typing and playback after this many milliseconds. */
const ADDRESS_DELAY = 100;

offerSharing(() => [versions.document, workbench.view]);
keepFocus();
const documents = (embedded<readonly ListedDocument[]>('documents') ?? []).map((one): Original => ({
  ...one,
  anchor: anchorOf(one),
}));
const hasGallery = document.getElementById('gallery') !== null;
const pick = document.getElementById('pick') as HTMLSelectElement | null;
const writer = new AddressWriter();
const workbench = new Workbench({
  edited(text) {
    versions.edited(text);
    // A reload can come before the address is written.
    history.replaceState(entry(), '');
    writeSoon();
  },
  moved(isSelection) {
    if (isSelection) writer.moved();
    writeSoon();
  },
});
const versions = new Versions({
  open() {
    workbench.open(versions.document);
    void writeAddress();
  },
  replace: (text) => workbench.replaceText(text),
});
let isOpen = false;
let waiting: ReturnType<typeof setTimeout> | undefined;
/** Counts the reads and writes of the address. One that was overtaken by another has no effect. */
let turn = 0;

const entry = (): HistoryEntry => ({ original: versions.original, version: versions.id });

function writeSoon(): void {
  clearTimeout(waiting);
  waiting = setTimeout(() => void writeAddress(), ADDRESS_DELAY);
}

async function writeAddress(): Promise<void> {
  const own = ++turn;
  const { anchor } = versions.original;
  const place = anchor !== undefined && versions.id === '' ? `#${anchor}` : await encodeShareLink(versions.document);
  if (own === turn) writer.write(place + viewText(workbench.view), entry());
}

function show(view: 'gallery' | 'design'): void {
  hideLinkError();
  document.body.dataset['view'] = view;
  if (view === 'gallery') document.documentElement.dataset['ready'] = 'true';
}

/** Without a version, it is the latest draft. `text` replaces a draft that the browser has not kept. */
function open(original: Original, version: string | undefined, view?: View, text?: string): void {
  show('design');
  const isSame = isOpen && keyOf(original) === keyOf(versions.original) && version === versions.id;
  if (!isSame) {
    isOpen = true;
    versions.open(original, version);
    if (text !== undefined && versions.id !== version) versions.edited(text);
    if (pick !== null) {
      // The hidden last option stands for a shared design.
      (pick.options[documents.length] as HTMLOptionElement).text = original.file;
      pick.selectedIndex = documents.includes(original) ? documents.indexOf(original) : documents.length;
    }
    window.scrollTo(0, 0);
    workbench.open(versions.document);
  }
  workbench.view = view;
  void writeAddress();
}

const reopen = (original: Original | undefined, view?: View): void =>
  original && open(original, versions.lastOf(original), view);

function openDefault(): void {
  if (hasGallery) return show('gallery');
  // A page that was saved for sending opens as its sender saw it.
  const { view } = splitAddress(document.documentElement.dataset['opens'] ?? '');
  reopen(isOpen ? versions.original : documents[0], view);
}

async function followAddress(): Promise<void> {
  const own = ++turn;
  clearTimeout(waiting);
  const { place, view } = splitAddress(location.hash);
  const known = history.state as HistoryEntry | null;
  const listed = documents.find(({ anchor }) =>
    known ? anchor === known.original.anchor : place === new URL(`#${anchor}`, location.href).hash,
  );
  const shared = await decodeShareLink(place);
  if (own !== turn) return;
  if (known !== null) {
    const original = listed ?? known.original;
    const isUnchanged = original.text === known.original.text;
    const version = versions.lastOf(original) ?? (isUnchanged ? known.version : '');
    open(original, version, view, version === known.version ? shared?.text : undefined);
  } else if (shared !== undefined) open(shared, '', view);
  else if (listed === undefined) openDefault();
  else if (view === undefined) reopen(listed);
  else open(listed, '', view);
}

function follow(): void {
  followAddress().catch((error: Error) => {
    if (!isShareLink(splitAddress(location.hash).place)) throw error;
    const fallback = hasGallery ? 'Open the gallery instead' : `Open ${documents[0]?.file} instead`;
    showLinkError(error.message, isOpen ? 'Back to your design' : fallback, () => {
      history.replaceState(null, '', location.pathname + location.search);
      if (isOpen) reopen(versions.original);
      else openDefault();
    });
  });
}

pick?.addEventListener('change', () => {
  writer.moved();
  reopen(documents[pick.selectedIndex]);
});
// Links in the gallery, the back button and a pasted share link change only the fragment, and do not reload the page.
window.addEventListener('popstate', follow);
follow();
