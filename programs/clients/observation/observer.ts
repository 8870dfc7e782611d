/** Watches the Node programs of a run in which a load looks for their routes and fields. Other runs have no hooks. */
import type { World } from '../../../sim/internal.ts';
import { addedFeatures } from '../../node/runtime/added-features.ts';
import type { Feature, FileHook, Thread } from '../../node/runtime/thread.ts';
import { ifPossible } from './base/hooks.ts';
import { Observation } from './base/observation.ts';
import { ThreadWatch, type Adapter } from './base/thread-watch.ts';
import { betterAuth } from './frameworks/better-auth.ts';
import { express } from './frameworks/express.ts';
import { fastify } from './frameworks/fastify.ts';
import { graphql } from './frameworks/graphql.ts';
import { hono } from './frameworks/hono.ts';
import { koa } from './frameworks/koa.ts';
import { nest } from './frameworks/nest.ts';
import { classValidator } from './validators/class-validator.ts';
import { expressValidator } from './validators/express-validator.ts';
import { joi } from './validators/joi.ts';
import { multer } from './validators/multer.ts';
import { yup } from './validators/yup.ts';
import { zod } from './validators/zod.ts';

const FRAMEWORKS: readonly Adapter[] = [express, fastify, graphql, hono, koa, nest];
const VALIDATORS: readonly Adapter[] = [classValidator, expressValidator, joi, multer, yup, zod];

const observers = new WeakMap<World, Observer>();

export class Observer {
  /** Whether a program has loaded one of the frameworks. */
  hasFramework = false;
  private readonly world: World;
  private readonly pending = new Set<Observation>();

  private constructor(world: World) {
    this.world = world;
    addedFeatures.set(world, (thread) => this.featureFor(thread));
  }

  /** The first call must come before the programs start. */
  static of(world: World): Observer {
    if (!observers.has(world)) observers.set(world, new Observer(world));
    return observers.get(world) as Observer;
  }

  begin(method: string, url: URL, isProbe = false): Observation {
    const observation = new Observation(method, url, isProbe, () => this.world.now);
    this.pending.add(observation);
    // A request that still lacks a field may crash a program, which must not end the exploration of a search.
    if (!isProbe && this.world.sequences === 'explore')
      observation.onArrival = (machine) => (this.world.named(machine).restartsAtOnce = () => !observation.isOver);
    return observation;
  }

  end(observation: Observation): void {
    observation.isOver = true;
    this.pending.delete(observation);
  }

  private featureFor(thread: Thread): Feature {
    const watch = new ThreadWatch(thread);
    const hooksOf = (adapter: Adapter): FileHook[] =>
      adapter(watch).map(({ file, loaded }) => ({
        file,
        loaded: (exports) => {
          this.hasFramework ||= FRAMEWORKS.includes(adapter);
          return ifPossible(() => loaded(exports));
        },
      }));
    return {
      files: [...FRAMEWORKS, ...VALIDATORS, betterAuth].flatMap(hooksOf),
      install: () => watch.install(this.pending),
    };
  }
}
