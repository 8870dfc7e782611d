/** Flushes the output and exits, even if a scenario file has left something running. */
export async function endProcess(code: number): Promise<never> {
  for (const stream of [process.stdout, process.stderr]) {
    // The stream's own `write` may be diverted.
    const { write } = Object.getPrototypeOf(stream) as typeof stream;
    await new Promise<void>((written) => void Reflect.apply(write, stream, ['', () => written()]));
  }
  process.exit(code);
}
