/**
 * Builds the Content Security Policy of a self-contained report. It allows no external resources, and only the inline
 * scripts and styles whose hashes it lists.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { base64 } from '../base/base64.ts';

/** Returns the CSP source expression for an inline script or style: `'sha256-…'`. */
const hashSource = (content: string): string => `'sha256-${base64(sha256(new TextEncoder().encode(content)))}'`;

export interface PolicyOptions {
  /**
   * Whether to allow workers that the report's script creates from embedded code.
   * @defaultValue `false`
   */
  readonly worker?: boolean;
}

export function contentSecurityPolicy(
  scripts: readonly string[],
  styles: readonly string[],
  { worker = false }: PolicyOptions = {},
): string {
  const sources = (contents: readonly string[]): string => contents.map(hashSource).join(' ') || "'none'";
  return [
    "default-src 'none'",
    `script-src ${sources(scripts)}`,
    `style-src ${sources(styles)}`,
    ...(worker ? ['worker-src blob:'] : []),
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
}
