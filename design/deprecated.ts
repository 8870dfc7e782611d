/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `designToTypeScript`. */
  designToTypeScript as explained,
} from './explain.ts';
export {
  /** @deprecated Use `defineComponent`. */
  defineComponent as definePart,
} from './own-part.ts';
