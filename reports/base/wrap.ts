/** Breaks a text at spaces, and inside a word that is longer than a line. */
export function wrap(text: string, width: number): readonly string[] {
  // A number stays on the line of its unit.
  const words = text
    .split(/ (?!(?:%|µs|ms|s)(?![\w']))/)
    .flatMap((word) => word.match(new RegExp(`.{1,${width}}`, 'gu')) ?? ['']);
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}
