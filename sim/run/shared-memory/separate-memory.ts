/** Gives each boot of a node its own version of the outer memory, by exchanging the contents whenever another boot runs. */
import type { Contents } from '../../world/guards/object-contents.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { Cell } from './outer-memory.ts';

export interface Boot {
  readonly node: Node;
  readonly life: number;
}

interface Versions {
  readonly original: Contents;
  /** The contents of the boots that have changed the cell. Those of the other boots have the key undefined. */
  readonly byBoot: Map<Boot | undefined, Contents>;
  /** Code outside the nodes, such as a model's callback, uses the version of the last writer. */
  writer: Boot | undefined;
  loaded: Contents;
}

export class SeparateMemory {
  /** The boots that have changed each variable. */
  readonly writers = new Map<string, Set<Boot>>();
  /** The number of values that have been compared. */
  work = 0;
  private readonly cells = new Map<Cell, Versions>();
  private readonly isSeparate: (variable: string) => boolean;
  private readonly isIgnored: (object: object) => boolean;

  constructor(isSeparate: (variable: string) => boolean, isIgnored: (object: object) => boolean) {
    this.isSeparate = isSeparate;
    this.isIgnored = isIgnored;
  }

  add(cell: Cell): void {
    const original = cell.read();
    this.cells.set(cell, { original, byBoot: new Map([[undefined, original]]), writer: undefined, loaded: original });
  }

  /** Saves the changes of the boot that has run, and loads the memory of the next one. */
  exchange(from: Boot | undefined, to: Boot | undefined): void {
    for (const [cell, versions] of this.cells) {
      this.work += versions.loaded.length + 1;
      if (!cell.has(versions.loaded)) this.save(cell, versions, from);
      if (versions.writer === undefined || !this.isSeparate(cell.variable)) continue;
      const wanted = (versions.byBoot.get(to ?? versions.writer) ?? versions.byBoot.get(undefined)) as Contents;
      if (wanted !== versions.loaded) cell.write((versions.loaded = wanted));
    }
  }

  private save(cell: Cell, versions: Versions, boot: Boot | undefined): void {
    if (cell.object !== undefined && this.isIgnored(cell.object)) return void this.cells.delete(cell);
    versions.writer = boot ?? versions.writer;
    versions.byBoot.set(versions.writer, (versions.loaded = cell.read()));
    if (boot !== undefined) this.writers.getOrInsertComputed(cell.variable, () => new Set()).add(boot);
  }

  /** Undoes all changes of the run. */
  restore(): void {
    for (const [cell, { original }] of this.cells)
      if (!cell.has(original) && !(cell.object !== undefined && this.isIgnored(cell.object))) cell.write(original);
  }
}
