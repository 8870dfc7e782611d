/** Runs the task of `world.experiment` in place of a session load's usual requests, and then ends the run. */
import { matchesRoute } from '../../sim/run/session-summary.ts';
import type { Context, Micros } from '../../sim/index.ts';
import type { ExperimentReport, ExperimentTask, Oracle } from '../../sim/world/clients/experiment.ts';
import type { RequestSequence } from '../../sim/world/clients/request-sequence.ts';
import { isWriteStep, routeOf } from '../clients/sessions/step-resources.ts';
import type { Thread } from '../node/runtime/thread.ts';
import { secretsOf } from '../secrets/run-secrets.ts';
import { ExploringEngine } from '../clients/exploration/exploring-engine.ts';
import { nameOf } from '../clients/exploration/sequences.ts';
import { serviceStatesIn } from '../clients/load/service-state.ts';
import { Keys } from '../clients/openapi/keys.ts';
import { discoveredBy } from '../clients/sessions/learning.ts';
import { SECOND } from '../clients/sessions/session.ts';
import { startTask, type Task } from '../clients/sessions/task.ts';
import { writeRoutesOf } from '../clients/sessions/writes.ts';
import { gateOf } from '../calls/gate.ts';
import type { Gate } from '../calls/gate-types.ts';
import { Batch } from './batch.ts';
import { searchCaches } from './cache-search.ts';
import { searchFaults } from './fault-search.ts';
import { Lab } from './lab.ts';
import { hasUnknownWrites, incidentalRoutesOf, operationsOf } from './operations.ts';
import type { Case, Habits, Job } from './plan.ts';
import { prove, referenceFor, type Proof, type ProofPlan, type Reference } from './proof.ts';
import { RaceSearch } from './race-search.ts';
import { batchesOf, repeats, routesOf } from './schedule.ts';
import { scriptOf } from './scripts.ts';
import { Survey } from './survey.ts';

export interface ExperimentSettings {
  readonly oracles: readonly Oracle[];
  readonly ignore: readonly string[];
}

/** What the task of a run has produced. */
export interface ExperimentRun {
  settings: ExperimentSettings;
  report?: ExperimentReport;
  proof?: Proof | undefined;
  reference?: Reference | undefined;
}

interface Plan {
  readonly sequences?: readonly RequestSequence[];
  readonly habits?: Habits;
  readonly jobs?: readonly Job[];
  readonly case?: Case;
  readonly proofs?: readonly { readonly case: Case }[];
}

const NO_HABITS: Habits = { idle: [], volatile: [], read: [], notCaches: [], quiet: {}, timers: {} };
const START_UP: Micros = 300 * SECOND;
/** Workers and consumers may be ready later than the service that the load calls. */
const WARM_UP: Micros = 5 * SECOND;
const EXPLORATION: Micros = 50 * SECOND;

const runs = new WeakMap<object, ExperimentRun>();

export function experimentRunOf(world: object): ExperimentRun {
  if (!runs.has(world)) runs.set(world, { settings: { oracles: [], ignore: [] } });
  return runs.get(world) as ExperimentRun;
}

export class ExperimentEngine extends ExploringEngine {
  private hasStarted = false;
  private writes: readonly string[] | undefined;
  private incidental: readonly string[] = [];

  override start(thread: Thread, ctx: Context<unknown>): void {
    const { shared } = this;
    shared.until = shared.requestsLeft = Infinity;
    super.start(thread, ctx);
    if (this.isFirst) startTask(this.awaitStart());
  }

  protected override experimentReport(): ExperimentReport | undefined {
    return experimentRunOf(this.shared.world).report;
  }

  protected override planAudit(): void {}

  protected override *run(): Task {
    const { world } = this.shared;
    const { stage, plan: given } = world.experiment as ExperimentTask;
    const plan = secretsOf(world).registry.unmask(given) as Plan;
    const run = experimentRunOf(world);
    if (run.settings.oracles.length === 0 && stage === 'survey') return this.end();
    const services = yield* this.readyServices();
    this.hasStarted = true;
    const lab = new Lab(services, gateOf(world) as Gate, plan.habits ?? NO_HABITS);
    const batch = new Batch(lab, run.settings.ignore);
    for (const { shared } of services) shared.knowledge.keys = new Keys([]);
    yield* lab.sleep(WARM_UP);
    if (stage === 'survey') return yield* this.survey(batch, services, plan);
    yield* lab.settle(SECOND);
    const races = new RaceSearch(batch);
    for (const job of plan.jobs ?? []) {
      const routes = routesOf(job);
      if (yield* batch.attempt(routes.join(' with ') || job.x.route, () => runJob(job, batch, races)))
        for (const route of routes) batch.tested.add(route);
    }
    const one = plan.case as Case;
    if (stage === 'proof') run.proof = (yield* batch.attempt('the proof', () => prove(batch, one)))?.value;
    if (stage === 'reference')
      run.reference = (yield* batch.attempt('the proof', () => referenceFor(batch, plan as ProofPlan)))?.value;
    this.end(batch);
  }

  private *survey(batch: Batch, services: readonly ExploringEngine[], { sequences, proofs }: Plan): Task {
    const { world } = this.shared;
    const { lab } = batch;
    for (const [service, state] of serviceStatesIn(world))
      if (state === undefined) batch.skip('unsaved-state', service, 'its state cannot be saved', true);
    if (lab.stores.length === 0) {
      const reason = "no service holds their data, and a program's memory and files cannot be restored";
      batch.skip('no-data-store', 'all writes', reason);
      return this.end(batch);
    }
    const explore = (): ReturnType<typeof this.explore> => lab.aside(this.explore(services, world.now + EXPLORATION));
    const found = sequences ?? (yield* batch.attempt('the services', explore))?.value ?? [];
    const operations = operationsOf(
      services,
      found.filter((one) => !('rejection' in one)),
    );
    const logins = services
      .flatMap(({ shared }) => shared.settings.loginSteps ?? [])
      .filter(isWriteStep)
      .map((step) => routeOf(step));
    const unreached = services
      .flatMap((service) => [...writeRoutesOf(service.shared)].map((one) => nameOf(one, service, this)))
      .filter((route) => !logins.includes(route) && !operations.some((one) => matchesRoute(one.route, route)));
    for (const route of unreached)
      batch.skip('no-successful-request', route, 'the exploration found no request that succeeds');
    const survey = new Survey(batch);
    yield* survey.run(operations);
    const writes = [
      ...operations.filter(({ step }) => isWriteStep(step)),
      ...survey.writes.map((one) => one.operation),
    ];
    this.writes = [...new Set([...writes.map(({ route }) => route), ...unreached])];
    const cases = proofs?.map((one) => one.case);
    const batches = batchesOf(batch, survey, experimentRunOf(world).settings.oracles, cases);
    if (cases === undefined) {
      const incidental = incidentalRoutesOf(services, writes);
      const hasOthers = this.writes.some((route) => !incidental.includes(route));
      const mayHaveOthers = !hasOthers && incidental.length > 0 && services.some(hasUnknownWrites);
      if (mayHaveOthers) batch.skip('no-successful-request', 'all other writes', 'their routes are unknown');
      if (hasOthers || mayHaveOthers) this.incidental = incidental;
      return this.end(batch, batches);
    }
    const routes = (this.writes = [...new Set(cases.flatMap(({ script }) => script.routes))]);
    const jobs = batches.flatMap(({ task }) => (task.plan as Plan).jobs ?? []);
    const reason =
      'the experiment of its repro does not apply any more; if the fix has removed that code, delete the repro';
    for (const { script } of cases.filter((one) => !jobs.some((job) => repeats(job, one))))
      batch.skip('stale-repro', script.routes[0] as string, reason);
    this.end(
      batch,
      batches,
      batch.untested.filter(({ subject, isData }) => isData || routes.includes(subject)),
    );
  }

  private *awaitStart(): Task {
    yield* this.shared.transport.sleep(this.load.workload.from + START_UP);
    if (this.hasStarted) return;
    const reason = this.shared.problem ?? 'the service did not start';
    this.end(undefined, [], [{ code: 'not-started', subject: 'all writes', reason }]);
  }

  private end(batch?: Batch, batches: ReturnType<typeof batchesOf> = [], untested = batch?.untested ?? []): void {
    const { world } = this.shared;
    const discovered = discoveredBy(this.members);
    const complete = (task: ExperimentTask): ExperimentTask => ({ ...task, plan: { ...task.plan, ...discovered } });
    experimentRunOf(world).report = {
      batches: batches.map((one) => ({ ...one, task: complete(one.task) })),
      executions: batch?.lab.executions ?? 0,
      ...(batch && { interleavings: batch.interleavings }),
      ...(this.writes && { writes: this.writes }),
      ...(this.incidental.length > 0 && { incidental: this.incidental }),
      tested: [...(batch?.tested ?? [])],
      untested,
      suspects: batch?.suspects.map((one) => ({ ...one, proof: complete(one.proof) })) ?? [],
    };
    world.queue.isClosed = true;
  }
}

function runJob(job: Job, batch: Batch, races: RaceSearch): Task {
  if (job.kind === 'pair') return races.pair(job.x, job.y);
  if (job.kind === 'cache') return searchCaches(batch, job);
  if (job.kind === 'same' || job.kind === 'twice') return races[job.kind](job.x);
  return searchFaults(batch, scriptOf(job.x), job.kind === 'kills');
}
