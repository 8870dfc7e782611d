/** Finds out whether a project's Jest can read TypeScript. The configuration is read as text, and never executed. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JestSetup } from './templates/test.ts';

interface Project {
  /** The folders that may have a configuration file. */
  readonly folders: readonly string[];
  /** The `jest` field of package.json. */
  readonly settings: unknown;
  readonly packages: readonly string[];
  /** Whether it has a tsconfig.json. Since TypeScript 6, global types apply only if that file lists them. */
  readonly hasCompiler: boolean;
}

const CONFIG_FILES = ['js', 'ts', 'mjs', 'mts', 'cjs', 'cts', 'json'].map((extension) => `jest.config.${extension}`);
const TRANSFORMER = /ts-jest|@swc(-node)?\/jest|esbuild|next\/jest|preset\W+orrery\b/;

export function jestSetup({ folders, settings, packages, hasCompiler }: Project): JestSetup {
  const file = folders.flatMap((folder) => CONFIG_FILES.map((name) => join(folder, name))).find(existsSync);
  const config = file === undefined ? (JSON.stringify(settings) ?? '') : readFileSync(file, 'utf8');
  const style = {
    importExtension: /moduleNameMapper[^]*\)\\+\.js\$/.test(config) ? '.js' : '',
    hasGlobals: hasCompiler && packages.includes('@types/jest'),
  } as const;
  if (packages.includes('@babel/preset-typescript')) return { ...style, typed: true };
  const hasTsJest = packages.includes('ts-jest');
  if (config !== '') return { ...style, typed: hasTsJest || TRANSFORMER.test(config) };
  if (hasTsJest) return { ...style, typed: true, preset: 'ts-jest' };
  const isJavaScript = packages.includes('jest') && !packages.includes('typescript');
  return isJavaScript ? { ...style, typed: false } : { ...style, typed: true, preset: 'orrery' };
}
