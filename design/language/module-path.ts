/** Validates the paths under `uses`. Loading a module runs it, so a design may only name files: never code in a URL, and never a package. */

const EXPLICIT = /^(?:\.{1,2}[\\/]|\/(?![\\/])|[a-z]:[\\/])/i;
/** A file name or a relative path without `./`. It has no colon, so it has no URL scheme. */
const BARE = /^[\p{L}\p{N}_][^:]*\.[cm]?[jt]sx?$/u;

/** Returns the path in a form that a bundler resolves as a file, or undefined if `given` is not a file path. */
export function modulePath(given: string): string | undefined {
  if (/\p{Cc}/u.test(given)) return undefined;
  if (EXPLICIT.test(given)) return given;
  return BARE.test(given) ? `./${given}` : undefined;
}
