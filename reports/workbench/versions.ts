/** The versions of the open design: its original and the user's drafts. A list beside the editor switches between them. */
import { html } from '../base/markup.ts';
import { Drafts, type Draft } from './drafts.ts';
import { byId, setHtml } from './elements.ts';
import type { NamedDocument } from './messages.ts';
import { checksumOf } from './share.ts';

export interface Original extends NamedDocument {
  /** Identifies a design that the page lists. A shared one has none. */
  readonly anchor?: string;
}

const ORIGINAL = '';

/** The editor has line feeds only. */
const normalised = (text: string): string => text.replaceAll(/\r\n?/g, '\n');
const checksum = ({ file, name, text }: Original): number => checksumOf([file, name, text]);

/** The drafts of a file are listed together, whether the page or a link has supplied its original. */
const draftsOf = ({ file }: Original): string => `${location.pathname} ${file}`;

export const keyOf = (original: Original): string => `${original.anchor} ${checksum(original)}`;

export class Versions {
  readonly #drafts = new Drafts();
  readonly #list = byId<HTMLSelectElement>('version');
  /** By design: the version that this tab has shown last. */
  readonly #last = new Map<string, string>();
  #original: Original = { file: '', name: '', text: '' };
  #draft: Draft | undefined;

  constructor(on: { readonly open: () => void; readonly replace: (text: string) => void }) {
    this.#list.addEventListener('change', () => {
      this.open(this.#original, this.#list.value);
      on.open();
    });
    // As an edit, it can be undone.
    byId('discard').addEventListener('click', () => on.replace(this.#original.text));
    addEventListener('storage', () => this.#draw());
  }

  get original(): Original {
    return this.#original;
  }

  /** The id of the draft that is shown, or an empty string for the original. */
  get id(): string {
    return this.#draft?.id ?? ORIGINAL;
  }

  get document(): NamedDocument {
    const { file, name, text } = this.#original;
    return { file, name, text: this.#draft?.text ?? text };
  }

  /** Returns the version that this tab has shown last, if any. */
  lastOf(original: Original): string | undefined {
    return this.#last.get(keyOf(original));
  }

  /** Opens a version. Without an id, it is the latest draft, unless the original has changed since. */
  open(original: Original, id?: string): void {
    const drafts = this.#drafts.of(draftsOf(original));
    this.#original = original;
    this.#draft = drafts.find((draft) => (id === undefined ? draft.original === checksum(original) : draft.id === id));
    this.#draw();
  }

  edited(text: string): void {
    const original = this.#original;
    if (text !== normalised(original.text)) {
      this.#draft = this.#drafts.save(draftsOf(original), this.#draft, { text, original: checksum(original) });
    } else {
      if (this.#draft !== undefined) this.#drafts.remove(this.#draft);
      this.#draft = undefined;
    }
    this.#draw();
  }

  #draw(): void {
    const own = this.#draft;
    // Another tab can have changed or discarded the draft that this one shows.
    const drafts = [
      ...(own ? [own] : []),
      ...this.#drafts.of(draftsOf(this.#original)).filter(({ id }) => id !== own?.id),
    ];
    const options = drafts.map((draft) => {
      const time = new Date(draft.savedAt).toLocaleString([], { dateStyle: 'short', timeStyle: 'medium' });
      return html`<option value="${draft.id}">Draft, ${this.#drafts.isStored(draft) ? time : 'not stored'}</option>`;
    });
    setHtml(
      this.#list,
      html`<option value="">Original</option>
        ${options}`.text,
    );
    this.#list.value = this.id;
    this.#list.hidden = drafts.length === 0;
    byId('discard').hidden = own === undefined;
    this.#last.set(keyOf(this.#original), this.id);
  }
}
