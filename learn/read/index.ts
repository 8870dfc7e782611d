/** Reads recordings of spans in chunks, and detects their format from their content. */
import { SpanCollector, unknownFormat } from './collector.ts';
import { CsvReader } from './csv-reader.ts';
import { JsonReader } from './json-reader.ts';
import { type Recording, mergeSpans } from './merge.ts';

export { isUnknownFormat, unknownFormat } from './collector.ts';
export { checkSpanCount } from './limits.ts';
export { type Recording, mergeSpans } from './merge.ts';

/** Reads one file of OTLP JSON, Jaeger JSON, Zipkin JSON or CSV. Both methods throw a ConfigError for invalid input. */
export class SpanReader {
  private readonly collector: SpanCollector;
  private format: JsonReader | CsvReader | undefined;
  private readonly json: JsonReader;
  private readonly csv: CsvReader;

  /** @param name The file name, for errors and warnings. */
  constructor(name: string) {
    this.collector = new SpanCollector(name);
    this.json = new JsonReader(this.collector);
    this.csv = new CsvReader(this.collector);
  }

  /** Adds the next chunk of decoded text, which may end anywhere. */
  add(text: string): void {
    if (text === '') return;
    if (this.format !== undefined) return this.format.add(text);
    const first = /\S/.exec(text)?.[0];
    // Both readers get the leading white space, because it counts for line numbers and for a header's first cell.
    if (first === undefined) for (const reader of [this.json, this.csv]) reader.add(text.replace(/[^\t\n\r]/g, ' '));
    else {
      this.format = first === '{' || first === '[' ? this.json : this.csv;
      this.format.add(text);
    }
  }

  /** Returns the spans in the order of the file, and warnings about what was skipped or assumed. */
  end(): Recording {
    const { collector, format } = this;
    if (format === undefined) throw unknownFormat(collector.name, '', 'The file is empty');
    format.end();
    const { spans, warnings } = mergeSpans(collector.spans, `${collector.name}: `);
    return { spans, warnings: [...collector.warnings(), ...warnings] };
  }
}
