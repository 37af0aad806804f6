import { afterAll, beforeAll } from '@jest/globals';
import { type DockerEngine, startDockerEngine } from '../support/docker/engine.js';
import { describeIsolated } from '../support/isolated-host/describe.js';
import { describeContainerHost } from './docker/container-host.js';
import { describeComposeRedis } from './docker/redis.js';
import { describeComposeTikv } from './docker/tikv.js';

describeIsolated('on a real Docker engine', () => {
  let engine: DockerEngine;
  beforeAll(async () => {
    engine = await startDockerEngine();
  }, 900_000);
  afterAll(() => engine?.stop(), 120_000);

  describeContainerHost(() => engine);
  describeComposeRedis(() => engine);
  describeComposeTikv(() => engine);
});
