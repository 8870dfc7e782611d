/** The examples that `--help` and the command reference show, by command name. */

export type Example = [command: string, description: string];

export const EXAMPLES: Readonly<Record<string, readonly Example[]>> = {
  init: [
    ['orrery init', 'Ask what you have, or set up the Compose project in this folder'],
    ['orrery init cache --template class', 'Create a project with the files of the tutorial for a class'],
    ['orrery init --async', 'Add a scenario and a test for a class on an async node'],
    ['orrery init --test vitest', 'Add a TypeScript scenario and a Vitest test'],
    ['orrery init --from compose.yaml', 'Write a scenario that runs the services of a Compose file'],
  ],
  open: [['orrery open shop.yaml --browser', 'Edit and run a design in the browser']],
  playground: [['orrery playground public --from designs', 'Publish a folder of designs as a static site']],
  list: [['orrery list rate limit', 'Find the scenarios about rate limiting']],
  run: [
    ['orrery run split-brain', 'Run a bundled scenario'],
    ['orrery run shop.yaml -p web.instances=3', 'Override a field of a design'],
    ['orrery run -r list -r html', 'Run the project and write HTML reports'],
  ],
  replay: [['orrery replay last -r html', 'Write an HTML report of the latest failure']],
  logs: [
    ['orrery logs last --machine worker --from 5s --to 6s', 'Show one second of one machine'],
    ['orrery logs last --grep "commit|fault"', 'Show the lines that match'],
  ],
  export: [
    ['orrery export split-brain --format perfetto', 'Print a trace for ui.perfetto.dev'],
    ['orrery export retry-storm --format otlp --to 5s --file spans.json', 'Write spans for Jaeger'],
  ],
  explain: [['orrery explain shop.yaml > shop.ts', 'Continue a design in TypeScript']],
  import: [
    ['orrery import compose.yaml > shop.yaml', 'Start a design from a Compose file'],
    ['orrery import k8s/ > shop.yaml', 'Start a design from a folder of manifests'],
    ['orrery import - < rendered.yaml', 'Read stdin, such as the output of helm template'],
  ],
  search: [
    ['orrery search compose.yaml', 'Search the services of a Compose project for bugs'],
    ['orrery search shop.yaml --time 2m', 'Inject faults for two minutes'],
    ['orrery search shop.yaml --seed 1 --shard 1/4', 'Run the first of four shards'],
    ['orrery search lease.ts --tolerances', 'Measure how much bad timing it tolerates'],
    ['orrery search store.ts --order pct', 'Search message orders for race conditions'],
  ],
  worker: [['orrery worker --jobs 8', 'Offer 8 threads to the broker at ORRERY_FLEET_URL']],
  merge: [['orrery merge shards/*/*.search.json', 'Combine the results of all shards']],
  sweep: [['orrery sweep shop.yaml -g web.instances=1..4:1', 'Measure one to four instances']],
  compare: [
    ['orrery compare old.yaml new.yaml', 'Compare two designs'],
    ['orrery compare old.yaml new.yaml --metric ok', 'Compare only their success rates'],
  ],
  capacity: [
    ['orrery capacity url-shortener', 'Use the design’s client group and SLOs'],
    ["orrery capacity shop.yaml --load users.rate --slo 'ok >= 0.999'", 'Find the highest rate with 99.9% success'],
  ],
  'weak-points': [['orrery weak-points shop.yaml --no-pairs', 'Fail each component on its own']],
  learn: [
    ['orrery learn traces.json -o shop.yaml', 'Learn a design, and replay it at the recorded load'],
    ['orrery learn traces/ --into shop.yaml -o shop.yaml', 'Fill the numbers into an existing design'],
  ],
  predict: [
    ['orrery predict shop.yaml --load 2x -r table -r html', 'Predict twice the load, and write an HTML report'],
    ['orrery predict shop.yaml --slower db=3x -p web.instances=2', 'Slow the database down, with two instances'],
  ],
  journey: [['orrery journey v1.yaml v2.yaml v3.yaml', 'Compare three stages of one system']],
  estimate: [['orrery estimate --users 300M --writes 2 --size 140B', 'Estimate write rate and storage']],
  'check-history': [['orrery check-history history.edn -m register', 'Check a Jepsen history for linearizability']],
  go: [['orrery go build ./cmd/server -o server.wasm', 'Build a service, to run it on machines without Go']],
  maelstrom: [
    ['orrery maelstrom test -w echo --bin echo.js', 'Test a JavaScript node once'],
    ['orrery maelstrom test -w broadcast --bin . --nemesis partition --schedules 50', 'Search a Go node for failures'],
  ],
  completion: [['orrery completion bash >> ~/.bashrc', 'Install completion for Bash']],
};
