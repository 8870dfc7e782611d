/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `designToTypeScript`. */
  designToTypeScript as explained,
} from './to-typescript.ts';
export {
  /** @deprecated Use `defineComponent`. */
  defineComponent as definePart,
} from './framework/custom-component.ts';
