import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from '@jest/globals';
import { packageRoot } from '../../../src/util/package-root.js';
import { type DockerEngine, startDockerEngine } from '../docker/engine.js';
import { describeNodeImage, downloadsLayer } from './substitutes.js';

export const MEDIC_IMAGE = 'medic:0.1.0';

/** Medic's image, shared by the tests of one file because a build is slow. */
export interface MedicImage {
  build(engine: DockerEngine): Promise<void>;
  /** Returns the image as a tar file. If no test has built the image yet, this starts a Docker engine and builds it. */
  getTar(): Promise<string>;
}

export function withMedicImage(): MedicImage {
  let folder: string | undefined;
  let tar: string | undefined;
  afterAll(() => {
    if (folder) rmSync(folder, { recursive: true });
  });
  const buildAndSave = async (engine: DockerEngine) => {
    await buildMedicImage(engine);
    folder ??= mkdtempSync(join(tmpdir(), 'medic-image-'));
    await engine.docker('save', `--output=${join(folder, 'medic.tar')}`, MEDIC_IMAGE);
    tar = join(folder, 'medic.tar');
    return tar;
  };
  return {
    build: async (engine) => void (await buildAndSave(engine)),
    async getTar() {
      if (tar) return tar;
      const engine = await startDockerEngine();
      return buildAndSave(engine).finally(engine.stop);
    },
  };
}

/**
 * Builds deploy/Dockerfile from this checkout without network access, using a locally built substitute for the base
 * image.
 */
async function buildMedicImage(engine: DockerEngine): Promise<void> {
  const base = await describeNodeImage();
  const builder = { name: 'localhost/builder:1', layers: [...base.layers, await downloadsLayer()] };
  await Promise.all([engine.loadImage(base), engine.loadImage(builder)]);
  const options = ['--network=none', `--build-arg=BUILD_IMAGE=${builder.name}`, `--tag=${MEDIC_IMAGE}`];
  await engine.host.run('docker', ['build', '--file=deploy/Dockerfile', ...options, '.'], {
    cwd: packageRoot(),
    // Use BuildKit, because Docker's classic builder ignores Dockerfile.dockerignore.
    env: { DOCKER_BUILDKIT: '1' },
    timeoutMs: 600_000,
  });
}
