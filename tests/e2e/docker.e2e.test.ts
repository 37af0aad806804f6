import { afterAll, beforeAll, describe, it } from '@jest/globals';
import { BACKGROUND_TIMEOUT_MS, runInBackground } from '../support/background.js';
import { type DockerEngine, startDockerEngine } from '../support/docker/engine.js';
import { describeIsolated } from '../support/isolated-host/describe.js';
import { describeContainerHost, describeListedContainer } from './docker/container-host.js';
import { repairComposeRedis } from './docker/redis.js';
import { describeComposeTikv } from './docker/tikv.js';

describeIsolated('on a real Docker engine', () => {
  let engine: DockerEngine;
  beforeAll(async () => {
    engine = await startDockerEngine();
  }, 900_000);
  afterAll(() => engine?.stop(), 120_000);

  describeListedContainer(() => engine);
  describe('with Redis', () => {
    const waitForRepair = runInBackground(() => repairComposeRedis(engine));
    describeContainerHost(() => engine);
    it(
      'a Compose project is found by its name, and a killed replica is started again',
      waitForRepair,
      BACKGROUND_TIMEOUT_MS,
    );
  });
  describeComposeTikv(() => engine);
});
