/** Tracks the operations that a client has invoked and not completed. */

/** An array is faster than a Set for the few open operations that a client usually has. */
const MAX_IN_ARRAY = 64;

export class OpenOperations {
  private readonly few: number[] = [];
  private others: Set<number> | undefined = undefined;

  add(id: number): void {
    if (this.few.length < MAX_IN_ARRAY) this.few.push(id);
    else (this.others ??= new Set()).add(id);
  }

  delete(id: number): void {
    const { few, others } = this;
    const index = few.indexOf(id);
    if (index < 0) others?.delete(id);
    else {
      few[index] = few[few.length - 1] as number;
      few.pop();
    }
  }

  /** Returns the ids in the order of invocation. */
  sorted(): number[] {
    return [...this.few, ...(this.others ?? [])].sort((a, b) => a - b);
  }
}
