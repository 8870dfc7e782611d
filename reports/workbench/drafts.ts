/**
 * Keeps the user's edits in the browser. An edit overwrites only the draft that its tab shows, so two tabs, or an
 * edit of the original, start drafts of their own.
 */

export interface Draft {
  /** Its key in the storage. */
  readonly id: string;
  readonly text: string;
  /** The checksum of the design that was edited. */
  readonly original: number;
  readonly savedAt: number;
}

const prefixOf = (design: string): string => `orrery draft ${JSON.stringify(design)} `;

/** Returns undefined if the browser forbids or refuses the use of its storage. */
function withStorage<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}

export class Drafts {
  /** The drafts that the browser has not stored. */
  readonly #unstored = new Map<string, Draft>();

  constructor() {
    addEventListener('beforeunload', (event) => {
      if (this.#unstored.size > 0) event.preventDefault();
    });
  }

  isStored({ id }: Draft): boolean {
    return !this.#unstored.has(id);
  }

  /** Returns the drafts of a design, the latest first. */
  of(design: string): Draft[] {
    const ids = new Set([...(withStorage(Object.keys) ?? []), ...this.#unstored.keys()]);
    const own = [...ids].filter((id) => id.startsWith(prefixOf(design))).flatMap((id) => this.#read(id) ?? []);
    return own.sort((a, b) => b.savedAt - a.savedAt);
  }

  /** Replaces `previous`, unless another tab has changed it. */
  save(design: string, previous: Draft | undefined, content: Pick<Draft, 'text' | 'original'>): Draft {
    const savedAt = Date.now();
    const id = previous && this.#isUnchanged(previous) ? previous.id : `${prefixOf(design)}${savedAt} ${Math.random()}`;
    const draft = { ...content, id, savedAt };
    this.#unstored.set(id, draft);
    withStorage((storage) => {
      storage.setItem(id, JSON.stringify(draft));
      this.#unstored.delete(id);
    });
    return draft;
  }

  remove(draft: Draft): void {
    if (!this.#isUnchanged(draft)) return;
    this.#unstored.delete(draft.id);
    withStorage((storage) => storage.removeItem(draft.id));
  }

  #isUnchanged({ id, text }: Draft): boolean {
    return this.#read(id)?.text === text;
  }

  #read(id: string): Draft | undefined {
    return this.#unstored.get(id) ?? withStorage((storage) => JSON.parse(storage.getItem(id) ?? '') as Draft);
  }
}
