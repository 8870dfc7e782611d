/** Holds the run that the panes display, which is either the original or the edited run. */
import { countAtMost } from '../../sim/base/binary-search.ts';
import type { PageData } from '../html/page-data.ts';
import type { PageTrace } from '../packing/trace-columns.ts';
import { type Axis, eventAxis } from './axis.ts';
import type { RunKind } from './engine/messages.ts';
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
  /** In a report without an embedded trace, this is empty until the replay finishes. */
  trace: PageTrace;
  scene: Scene;
  eventAxis: Axis;
  /** Identifies the displayed run. */
  which: RunKind = 'recorded';
  /** Increases whenever the displayed run changes. */
  version = 0;

  constructor(page: PageData, trace: PageTrace | undefined) {
    this.page = page;
    this.trace = trace ?? EMPTY;
    this.scene = sceneOf(page, this.trace);
    this.eventAxis = eventAxis(page, this.trace.at);
  }

  /** Returns the last row at or before `at`, or 0 if that time was not recorded. */
  lastRowAt(at: number): number {
    const { recorded } = this.page;
    if (recorded !== undefined && (at < recorded[0] || at > recorded[1])) return 0;
    return countAtMost(this.trace.at, at);
  }

  show(which: RunKind, page: PageData, trace: PageTrace | undefined): void {
    this.which = which;
    this.version++;
    this.page = page;
    this.trace = trace ?? EMPTY;
    this.scene = sceneOf(page, this.trace);
    this.eventAxis = eventAxis(page, this.trace.at);
  }
}
