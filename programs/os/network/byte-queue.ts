/** A queue of bytes, stored as latin1 strings. */
export class ByteQueue {
  size = 0;
  private readonly chunks: string[] = [];
  private head = 0;

  push(bytes: string): void {
    if (bytes === '') return;
    this.chunks.push(bytes);
    this.size += bytes.length;
  }

  /** Removes and returns up to `limit` bytes. */
  take(limit: number): string {
    const { chunks } = this;
    let bytes = '';
    while (bytes.length < limit && this.head < chunks.length) {
      const chunk = chunks[this.head] as string;
      const capacity = limit - bytes.length;
      bytes += chunk.slice(0, capacity);
      chunks[this.head] = chunk.slice(capacity);
      if (chunk.length <= capacity) this.head++;
    }
    // Removing each chunk by itself would take quadratic time.
    if (this.head * 2 >= chunks.length) {
      chunks.splice(0, this.head);
      this.head = 0;
    }
    this.size -= bytes.length;
    return bytes;
  }
}
