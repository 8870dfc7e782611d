/** Writes the fragment of the address, so that Back and Forward follow the selection. */

/** Moves that follow each other faster, as when a slider is dragged, share an entry of the history. In milliseconds. */
const SAME_GESTURE = 150;

export class AddressWriter {
  #movedAt = -Infinity;
  #isNewEntry = false;

  /** Notes that the user has selected something else. */
  moved(): void {
    const now = performance.now();
    this.#isNewEntry ||= now - this.#movedAt > SAME_GESTURE;
    this.#movedAt = now;
  }

  write(hash: string, state: unknown = null): void {
    if (this.#isNewEntry && hash !== location.hash) history.pushState(state, '', hash);
    else if (hash !== location.hash || state !== null) history.replaceState(state, '', hash);
    this.#isNewEntry = false;
  }
}
