/** Starts a worker thread with a ScriptLoader. It is built as CommonJS, which spares the thread Node's ES module loader. */
import { ScriptLoader } from './script-loader.ts';

const [build = '', command = '', entry = ''] = process.argv.splice(2);
new ScriptLoader(build, command).start(entry);
