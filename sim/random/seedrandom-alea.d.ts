/**
 * Types for the only seedrandom generator in use. @types/seedrandom declares only the package's default entry point.
 */
declare module 'seedrandom/lib/alea.js' {
  interface Alea {
    /** Returns a uniform value in [0, 1), a multiple of 2⁻³². */
    (): number;
    /** Returns a uniform value in [0, 1), a multiple of 2⁻⁵³. It consumes two values. */
    double(): number;
    /** Returns a uniform signed 32-bit integer. */
    int32(): number;
  }
  export default function alea(seed: string): Alea;
}
