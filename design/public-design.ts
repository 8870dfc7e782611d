/** The public form of a parsed design, which also has the deprecated keys. */
import type { Design as DesignFields } from './core/design.ts';
import { withAliases, type DesignAliases } from './core/stored-design.ts';
import { parseDesign as parse, type ParsedDesign as ParseResult } from './parse.ts';

/** A parsed YAML design. */
export interface Design extends DesignFields, DesignAliases {}

/** The result of `parseDesign`. */
export interface ParsedDesign extends ParseResult {
  /** The entries that could be parsed. The design must not be run if there are problems. */
  readonly design: Design;
}

/**
 * Parses and validates a YAML design. Errors are returned, not thrown.
 *
 * @param source The content of the file.
 * @param name The name of the scenario, in kebab case.
 */
export function parseDesign(source: string, name: string): ParsedDesign {
  const parsed = parse(source, name);
  return { ...parsed, design: withAliases(parsed.design) };
}
