/** Bundles the package's TypeScript sources into standalone programs. */
import { build, type BuildOptions } from 'esbuild';
import { inPackage } from '../../harness/host/package-paths.ts';

/** Returns one module with all its dependencies. `options` extend the package's compile settings. */
export async function bundled(options: BuildOptions): Promise<string> {
  const { outputFiles } = await build({
    absWorkingDir: inPackage('.'),
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    logLevel: 'silent',
    // CommonJS dependencies need `require` for Node's built-in modules.
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
    // This matches tsconfig.json.
    tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } },
    ...options,
  });
  return outputFiles?.[0]?.text ?? '';
}
