/** Remembers the env files and Compose `secrets` that planning reads. The scenario refers to them, and masks their values. */
import type { Project } from '../../project/compose/project.ts';
import { baseName, type Files } from '../../project/base/sources.ts';
import { isEnvFile, originalOf, secretsIn } from '../../programs/secrets/env-text.ts';
import { Mask } from '../../sim/secrets/mask.ts';

export interface SecretFiles extends Files {
  /** The text of each file, by its absolute path. */
  readonly found: Map<string, string>;
}

const SOURCE = /\.(?:[cm]?[jt]s|go)$/;

/** This recognises a file of variables under any name, such as one that an entry script sources. */
const hasOnlyAssignments = (text: string): boolean =>
  text.includes('=') && !/^[ \t]*(?!(?:export +)?[\w.-]+ *=)[^\s#]/m.test(text);

export function watchingSecrets(files: Files | SecretFiles): SecretFiles {
  if ('found' in files) return files;
  const found = new Map<string, string>();
  const read = (path: string): string | undefined => {
    const text = files.read(path);
    const name = baseName(path);
    // An example is committed, so it has no secrets.
    if (
      text !== undefined &&
      originalOf(name) === undefined &&
      (isEnvFile(name) || (!SOURCE.test(name) && hasOnlyAssignments(text)))
    )
      found.set(path, text);
    return text;
  };
  return { ...files, read, found };
}

/** Remembers the files of the top-level `secrets`, whatever their names and formats. */
export function addSecrets(files: SecretFiles, secrets: Project['secrets']): void {
  for (const { file } of Object.values(secrets)) {
    if (file === undefined) continue;
    const text = files.read(file);
    if (text !== undefined) files.found.set(file, text);
  }
}

export const maskOf = ({ found }: SecretFiles, machines: readonly string[] = []): Mask =>
  new Mask().add(
    [...found]
      .flatMap(([path, text]) => secretsIn(baseName(path), text))
      .filter(({ value }) => !machines.some((name) => name.includes(value))),
  );
