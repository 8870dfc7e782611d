// This is needed only because `orrery` is linked as a folder here. It then has its own copy of Jest, and the compiler
// adds `toHold` to that copy.
import type { OrreryMatchers } from 'orrery/testing';

declare module 'expect' {
  interface Matchers<R, T = unknown> extends OrreryMatchers<R> {}
}
