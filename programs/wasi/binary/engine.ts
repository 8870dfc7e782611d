/** The parts of the global `WebAssembly` that the host uses. Node's types do not declare them. */

/** Memory grows by pages of this size. */
export const PAGE = 65_536;

export interface LinearMemory {
  readonly buffer: ArrayBuffer;
  grow(pages: number): number;
}

export type Exports = Readonly<Record<string, (argument?: number) => unknown>> & { readonly memory: LinearMemory };

interface Engine {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: Exports };
  readonly CompileError: ErrorConstructor;
  readonly RuntimeError: ErrorConstructor;
}

/** A copy, because Node programs replace some of these functions. */
const { Module, Instance, CompileError, RuntimeError } = (globalThis as unknown as { WebAssembly: Engine }).WebAssembly;

export const engine: Engine = { Module, Instance, CompileError, RuntimeError };
