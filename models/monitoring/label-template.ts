/** Templates in rule labels, which can insert a sample's labels and value: `{{ $labels.instance }}`. */
import { ConfigError } from '../../sim/index.ts';
import { labelIn } from './promql/labels.ts';
import type { Sample } from './promql/sample.ts';

export interface LabelTemplate {
  readonly name: string;
  readonly text: string;
}

const SLOT = /\{\{\s*(?:\$labels\.([a-zA-Z_]\w*)|(\$value))\s*\}\}/g;

/**
 * Validates a label and its template.
 * @throws ConfigError if the template uses anything but `$labels` and `$value`.
 */
export function labelTemplate(name: string, text: unknown, where: string): LabelTemplate {
  if (!/^[a-zA-Z_]\w*$/.test(name) || name === '__name__') throw new ConfigError(where, name, 'a valid label name');
  if (typeof text !== 'string') throw new ConfigError(where, text, 'a string (quote numbers)');
  if (text.replaceAll(SLOT, '').includes('{{'))
    throw new ConfigError(where, text, 'only the templates {{ $labels.NAME }} and {{ $value }}');
  return { name, text };
}

export const expandTemplate = ({ text }: LabelTemplate, { labels, value }: Sample): string =>
  text.replaceAll(SLOT, (_slot, label: string | undefined) =>
    label === undefined ? String(value) : labelIn(labels, label),
  );
