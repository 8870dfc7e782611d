/** Offers the string literals of the project's own code as values for a text column, as a fuzzer's dictionary does. */
import { evaluatedTexts } from '../../node/realm/assignments.ts';
import { addedFeatures } from '../../node/runtime/added-features.ts';
import type { Thread } from '../../node/runtime/thread.ts';

const LITERAL = /['"]([A-Za-z][\w-]{1,29})['"]/g;
/** It only orders the values to try. */
export const PRIVILEGED: RegExp = /admin/i;

const threads = new WeakMap<object, Thread[]>();

/** Notes the threads of the programs that are observed. Call it before the programs start. */
export function collectSources(world: object): void {
  const featureFor = addedFeatures.get(world);
  if (featureFor === undefined || threads.has(world)) return;
  const all: Thread[] = [];
  threads.set(world, all);
  addedFeatures.set(world, (thread) => {
    all.push(thread);
    return featureFor(thread);
  });
}

export function sourceOf(world: object): string {
  const files = new Map((threads.get(world) ?? []).flatMap((thread) => [...evaluatedTexts(thread)]));
  return [...files].flatMap(([file, text]) => (/\/node_modules\/|^node:/.test(file) ? [] : text)).join('\n');
}

const literalsIn = (text: string): string[] => [...text.matchAll(LITERAL)].map(([, word]) => word as string);

/** Finds those of `role === 'a'`, `hasRole('a', 'b')` and `ROLES = { A: 'a' }`. */
function literalsAfter(source: string, name: string): string[] {
  const clause = new RegExp(String.raw`${name.replace(/\W/g, '')}\w{0,12}(?:\.\w+)?\)? *[=!:([][^;)}&|]{0,200}`, 'gi');
  return (source.match(clause) ?? []).flatMap(literalsIn);
}

/** Returns the literals that the code uses with a name, the most frequent first. `known` is one such value. */
export function wordsFor(source: string, name: string, known = ''): string[] {
  const direct = literalsAfter(source, name);
  // A guard such as `allow('admin')` may not mention the name, and its other calls have the other roles.
  const guards = [...source.matchAll(/, *(?:\(0, )?(?:\w+\.)?(\w+)\)?\((\[?['"][\w'", -]{1,80})\]?\),/g)]
    .filter(([, , list = '']) => literalsIn(list).some((word) => word === known || PRIVILEGED.test(word)))
    .map(([, guard]) => guard as string);
  const words = [...direct, ...[...new Set(guards)].flatMap((guard) => literalsAfter(source, guard))];
  return [...Map.groupBy(words, String)].sort((a, b) => b[1].length - a[1].length).map(([word]) => word);
}
