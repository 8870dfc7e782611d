/** The workflow commands with which GitHub Actions annotates a job. */
import { printable } from '../../explain/base/printable.ts';

/** Escapes a message. A workflow command ends at a line break, and `%` starts an escape sequence. */
const inMessage = (text: string): string => text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
const inProperty = (text: string): string => inMessage(printable(text)).replaceAll(':', '%3A').replaceAll(',', '%2C');

export const annotation = (level: 'error' | 'warning', title: string, lines: readonly string[]): string =>
  `::${level} title=${inProperty(title)}::${inMessage(lines.map(printable).join('\n'))}`;
