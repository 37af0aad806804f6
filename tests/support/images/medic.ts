import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from '@jest/globals';
import { packageRoot } from '../../../src/util/package-root.js';
import { type DockerEngine, startDockerEngine } from '../docker/engine.js';
import { describeNodeImage, downloadsLayer } from './substitutes.js';

export const MEDIC_IMAGE = 'medic:0.6.0';

/** The tar file in which `.ci/run` saves this checkout's image ahead of the tests. It is missing if that build failed. */
export const PREBUILT_IMAGE = process.env.MEDIC_TEST_IMAGE;

/** Medic's image, shared by the tests of one file because a build is slow. */
export interface MedicImage {
  /** Loads the image into this Docker engine. If the image has not been built yet, builds it on this engine instead. */
  addTo(engine: DockerEngine): Promise<void>;
  /** Returns the image as a tar file. If no test has built the image yet, this starts a Docker engine and builds it. */
  getTar(): Promise<string>;
}

export function withMedicImage(): MedicImage {
  let folder: string | undefined;
  let tar = PREBUILT_IMAGE && existsSync(PREBUILT_IMAGE) ? PREBUILT_IMAGE : undefined;
  afterAll(() => {
    if (folder) rmSync(folder, { recursive: true });
  });
  const buildAndSave = async (engine: DockerEngine) => {
    folder ??= mkdtempSync(join(tmpdir(), 'medic-image-'));
    await buildMedicImage(engine, join(folder, 'medic.tar'));
    tar = join(folder, 'medic.tar');
    return tar;
  };
  return {
    addTo: async (engine) => void (await (tar ? engine.loadImage(tar) : buildAndSave(engine))),
    async getTar() {
      if (tar) return tar;
      const engine = await startDockerEngine();
      return buildAndSave(engine).finally(engine.stop);
    },
  };
}

/**
 * Builds deploy/Dockerfile from this checkout without network access, using a locally built substitute for the base
 * image. Saves the result as `tar`, which Docker creates only once it is complete.
 */
export async function buildMedicImage(engine: DockerEngine, tar: string, timeoutMs = 600_000): Promise<void> {
  const base = await describeNodeImage();
  const builder = { name: 'localhost/builder:1', layers: [...base.layers, await downloadsLayer()] };
  await Promise.all([engine.loadImage(base), engine.loadImage(builder)]);
  const options = ['--network=none', `--build-arg=BUILD_IMAGE=${builder.name}`, `--tag=${MEDIC_IMAGE}`];
  await engine.host.run('docker', ['build', '--file=deploy/Dockerfile', ...options, '.'], {
    cwd: packageRoot(),
    // Use BuildKit, because Docker's classic builder ignores Dockerfile.dockerignore.
    env: { DOCKER_BUILDKIT: '1' },
    timeoutMs,
  });
  await engine.docker('save', `--output=${tar}`, MEDIC_IMAGE);
}
