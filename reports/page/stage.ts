/** The run that the panes show: the recorded one, or what its reader has made of it. */
import type { PageData } from '../html/page-data.ts';
import type { PageTrace } from '../packing/trace-columns.ts';
import type { Which } from './engine/messages.ts';
import { type Scene, sceneOf } from './scene.ts';

const EMPTY: PageTrace = {
  kinds: [],
  strings: [],
  at: new Float64Array(0),
  kind: new Uint8Array(0),
  node: new Int32Array(0),
  peer: new Int32Array(0),
  label: new Int32Array(0),
  cause: new Int32Array(0),
  sending: new Int32Array(0),
  detail: new Map(),
};

export class Stage {
  page: PageData;
  /** Empty until the page has run a run of which it carries no trace. */
  trace: PageTrace;
  scene: Scene;
  /** Whose events these are. */
  which: Which = 'recorded';
  /** Counts what has been on the stage. */
  version = 0;

  constructor(page: PageData, trace: PageTrace | undefined) {
    this.page = page;
    this.trace = trace ?? EMPTY;
    this.scene = sceneOf(page, this.trace);
  }

  /** The last event up to an instant; 0 when none is recorded there. */
  lastRowAt(at: number): number {
    const { recorded } = this.page;
    if (recorded !== undefined && (at < recorded[0] || at > recorded[1])) return 0;
    let [low, high] = [0, this.trace.at.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.trace.at[middle] as number) <= at) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  show(which: Which, page: PageData, trace: PageTrace | undefined): void {
    this.which = which;
    this.version++;
    this.page = page;
    this.trace = trace ?? EMPTY;
    this.scene = sceneOf(page, this.trace);
  }
}
